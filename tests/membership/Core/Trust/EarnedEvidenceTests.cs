using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests.Trust;

/// <summary>S9: a device's "off" counts only after it has reported the node as on.</summary>
public sealed class EarnedEvidenceTests
{
    private readonly TrustRig _rig = TrustRig.WithBmc();

    [Theory]
    [InlineData(Evidence.ObservedOff)]
    [InlineData(Evidence.FabricCut)]
    public void A_device_that_was_never_seen_on_gives_no_evidence(Evidence claimed)
    {
        _rig.Die();

        FenceAttempt attempt = _rig.Attempt(TrustRig.Off(new DeviceUse(_rig.Bmc)) with { Evidence = claimed });

        Assert.Equal((false, Evidence.None, "unproven"), (attempt.Succeeded, attempt.Evidence, attempt.Failure));
        Assert.StartsWith("bmc: It has never reported n3 as on", attempt.Detail, StringComparison.Ordinal);
        Assert.Contains("clusterctl confirm n3", attempt.Detail, StringComparison.Ordinal);
        Assert.Equal(NodeLifeState.Down, _rig.Target.State);
    }

    [Fact]
    public void A_probe_of_a_member_earns_evidence_for_this_and_later_incarnations()
    {
        ReadingStart reading = _rig.Probe(_rig.Bmc, isOn: true);
        Assert.True(_rig.Node.IsSettled(reading));

        for (int incarnation = 0; incarnation < 2; incarnation++)
        {
            _rig.Die();
            _rig.Attempt(TrustRig.Off(new DeviceUse(_rig.Bmc)));
            Assert.Equal((NodeLifeState.Fenced, Evidence.ObservedOff), (_rig.Target.State, _rig.Target.Evidence));
            _rig.Reboot();
        }
    }

    [Fact]
    public void A_probe_of_a_node_that_is_down_earns_nothing()
    {
        _rig.Die();

        _rig.Probe(_rig.Bmc, isOn: true);

        Assert.Equal("unproven", _rig.Doubt(_rig.Bmc));
    }

    [Fact]
    public void A_probe_that_ends_after_the_lease_counts_for_that_incarnation_only()
    {
        ReadingStart reading = _rig.Begin(_rig.Bmc);
        _rig.Die();

        _rig.Probed(reading, isOn: true);

        Assert.Null(_rig.Doubt(_rig.Bmc));
        _rig.Reboot();
        Assert.Equal("unproven", _rig.Doubt(_rig.Bmc));
    }

    [Fact]
    public void Every_device_of_a_level_must_have_earned_it()
    {
        _rig.Put(StateDriver.Device("pdu", "n3"));
        _rig.Probe(_rig.Bmc, isOn: true);
        _rig.Die();

        FenceAttempt attempt = _rig.Attempt(TrustRig.Off(new DeviceUse(_rig.Bmc), new DeviceUse(_rig.KeyOf("pdu"))));

        Assert.Equal("unproven", attempt.Failure);
        Assert.StartsWith("pdu: ", attempt.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void What_was_seen_of_one_node_says_nothing_of_another()
    {
        _rig.Put(StateDriver.Device("bmc", "n2", "n3"));

        _rig.Probe(_rig.Bmc, isOn: true);

        Assert.Equal("unproven", _rig.Node.DistrustOf(_rig.Bmc, "n2")?.Failure);
    }

    [Fact]
    public void A_reading_of_on_in_the_same_attempt_is_enough()
    {
        _rig.Die();

        _rig.Attempt(TrustRig.Off(new DeviceUse(_rig.Bmc) { WasSeenOn = true }));

        Assert.Equal(NodeLifeState.Fenced, _rig.Target.State);
    }

    [Fact]
    public void A_reading_in_an_earlier_attempt_counts_for_that_incarnation_only()
    {
        _rig.Die();
        FenceOrder first = _rig.NextOrder();
        _rig.SeeOn(_rig.Begin(_rig.Bmc));
        _rig.Finish(first, ReplicatedFencing.Unreachable);

        Assert.True(_rig.Attempt(TrustRig.Off(new DeviceUse(_rig.Bmc))).Succeeded);

        _rig.Reboot();
        _rig.Die();
        Assert.Equal("unproven", _rig.Attempt(TrustRig.Off(new DeviceUse(_rig.Bmc))).Failure);
    }

    [Fact]
    public void A_reading_by_another_executor_counts_too()
    {
        TrustRig other = TrustRig.WithBmc();
        other.Die();
        other.SeeOn(other.Begin(other.Bmc));
        DeviceReport report = Assert.Single(other.Driver.Proposed, command => command.DeviceReport is not null).DeviceReport;
        _rig.Die();

        _rig.Driver.Commit(new Command { Proposer = 2, DeviceReport = report });

        Assert.True(_rig.Attempt(TrustRig.Off(new DeviceUse(_rig.Bmc))).Succeeded);
    }

    [Fact]
    public void Self_fencing_rests_on_time_and_needs_no_reading()
    {
        _rig.Die();

        _rig.Attempt(TrustRig.Off(new DeviceUse(_rig.Bmc)) with { Evidence = Evidence.SelfFenced });

        Assert.Equal(Evidence.SelfFenced, _rig.Target.Evidence);
    }

    [Fact]
    public void What_was_earned_survives_a_saved_state()
    {
        DeviceKey ofFile = new("pdu", IsOfFile: true, 0xA1);
        _rig.Probe(_rig.Bmc, isOn: true);
        _rig.Probe(ofFile, isOn: true);
        NodeDriver restarted = new(leads: false);

        restarted.Restore(_rig.Driver.Elsewhere());

        Assert.Null(restarted.Node.DistrustOf(_rig.Bmc, "n3"));
        Assert.Null(restarted.Node.DistrustOf(ofFile, "n3"));
        Assert.NotNull(restarted.Node.DistrustOf(_rig.Bmc, "n2"));
    }

    [Theory]
    [InlineData("pdu", 0xA1, true)]
    [InlineData("pdu", 0xA2, false)]
    [InlineData("other", 0xA1, false)]
    public void A_device_of_a_file_is_known_by_name_and_hash(string name, ulong hash, bool isEvidence)
    {
        TrustRig rig = new();
        rig.Probe(new DeviceKey("pdu", IsOfFile: true, 0xA1), isOn: true);
        rig.Die();

        Assert.Equal(isEvidence, rig.Attempt(TrustRig.Off(new DeviceUse(new DeviceKey(name, IsOfFile: true, hash)))).Succeeded);
    }

    [Fact]
    public void A_device_of_a_file_earns_nothing_for_its_namesake_in_the_state()
    {
        _rig.Probe(_rig.Bmc with { IsOfFile = true }, isOn: true);

        Assert.Equal("unproven", _rig.Doubt(_rig.Bmc));
    }

    [Fact]
    public void Probes_that_find_the_same_do_not_grow_the_log()
    {
        for (int probe = 0; probe < 5; probe++)
        {
            _rig.Probe(_rig.Bmc, isOn: true);
        }

        for (int probe = 0; probe < 5; probe++)
        {
            _rig.Probe(_rig.Bmc, isOn: false);
            _rig.Run(0.5);
        }

        Assert.Equal(2, _rig.Driver.Proposed.Count(command => command.DeviceReport is not null));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Below_level_11_the_executor_applies_the_rule_and_the_state_records_nothing(bool isProbed)
    {
        TrustRig rig = TrustRig.WithBmc(FeatureLevels.Renewal);
        if (isProbed)
        {
            Assert.True(rig.Node.IsSettled(rig.Probe(rig.Bmc, isOn: true)));
        }

        rig.Die();

        Assert.Equal(isProbed ? "" : "unproven", rig.Attempt(TrustRig.Off(new DeviceUse(rig.Bmc))).Failure);
        Assert.DoesNotContain(rig.Driver.Proposed, command => command.DeviceReport is not null);
        Assert.Empty(rig.Target.DeviceTrust);
    }

    [Fact]
    public void Readings_from_below_level_11_are_recorded_after_the_raise()
    {
        TrustRig rig = TrustRig.WithBmc(FeatureLevels.Renewal);
        rig.Probe(rig.Bmc, isOn: true);
        Assert.Empty(rig.Target.DeviceTrust);

        rig.Upgrade();

        Assert.Equal(DeviceStanding.StandingSeenOn, rig.Recorded(rig.Bmc));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void One_of_two_without_quorum_goes_on_alone_only_with_earned_evidence(bool isSeenOn)
    {
        DeviceKey device = new("bmc", IsOfFile: true, 0xA1);
        NodeDriver driver = TwoNodeTests.Pair(TwoNodeTests.Two);
        TwoNodeTests.Lose(driver);
        driver.Run(2 * driver.Timing.LeaseBound);
        FenceOrder order = Assert.Single(driver.Orders);
        if (isSeenOn)
        {
            driver.Node.DeviceSeenOn(driver.Node.BeginReading(device, "n2")!, driver.Now);
            driver.Settle();
        }

        Assert.Empty(driver.Node.State.FindNode("n2")!.DeviceTrust);
        driver.Node.AttemptFinished(order.Operation, order.Attempt, TrustRig.Off(new DeviceUse(device)), driver.Now);
        driver.Run(TimeSpan.FromSeconds(0.3));

        Assert.Equal(isSeenOn ? 1 : 0, driver.Log.WentAlone.Count);
        Assert.Equal(isSeenOn ? NodeLifeState.Fenced : NodeLifeState.Up, driver.StateOf(2));
        string status = driver.Node.StandoffState(driver.Now);
        Assert.Equal(!isSeenOn, status.Contains("never reported n2 as on", StringComparison.Ordinal));
    }
}
