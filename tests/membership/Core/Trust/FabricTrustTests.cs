using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests.Trust;

/// <summary>A fabric device unfences running members, and its cut counts only for an incarnation that it unfenced.</summary>
public sealed class FabricTrustTests
{
    private static readonly AttemptOutcome s_unfenced = new(true, Evidence.None, "", "", "san", TimeSpan.Zero);
    private readonly TrustRig _rig = new();

    [Fact]
    public void Adding_the_device_unfences_a_running_member_and_then_its_cut_counts()
    {
        _rig.Put(San("n3"));
        Assert.True(_rig.Target.AwaitsUnfencing);
        Assert.False(_rig.State.FindNode("n2")!.AwaitsUnfencing);

        Unfence(_rig);
        FenceOperation operation = Assert.Single(_rig.State.Operations);
        Assert.Equal(("cluster", false, "unfenced"), (operation.Requester, operation.IsAskedFor, operation.Result));
        _rig.Die();

        Assert.True(_rig.Attempt(Cut(wasSeenOn: false)).Succeeded);
        Assert.Equal(Evidence.FabricCut, _rig.Target.Evidence);
    }

    [Fact]
    public void Every_running_target_gets_an_operation_of_its_own()
    {
        _rig.Put(San("n1", "n2", "n3"));
        _rig.Run(0.1);

        Assert.Equal(["n1", "n2", "n3"], _rig.State.Operations.Select(operation => operation.NodeName));
        Assert.All(_rig.State.Operations, operation => Assert.Equal(FenceKind.On, operation.Kind));
    }

    [Fact]
    public void A_cut_is_no_evidence_for_an_incarnation_that_was_not_unfenced()
    {
        _rig.Die();
        _rig.Put(San("n3"));
        _rig.Attempt(ReplicatedFencing.Unreachable);

        FenceAttempt attempt = _rig.Attempt(Cut(wasSeenOn: true));

        Assert.Equal(("unproven", NodeLifeState.Down), (attempt.Failure, _rig.Target.State));
        Assert.Contains("It has not unfenced this incarnation of n3", attempt.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void A_new_incarnation_must_be_unfenced_again()
    {
        _rig.Put(San("n3"));
        Unfence(_rig);
        _rig.Die();
        _rig.Attempt(Cut(wasSeenOn: false));

        _rig.Reboot();

        Assert.Equal("unproven", _rig.Doubt(_rig.KeyOf("san")));
        Unfence(_rig);
    }

    [Fact]
    public void A_longer_timeout_and_a_further_target_leave_a_running_member_unfenced()
    {
        _rig.Put(San("n3"));
        Unfence(_rig);

        _rig.Put(Slower(San("n3", "n4")));
        _rig.Run(1.5);

        Assert.False(_rig.Target.AwaitsUnfencing);
        Assert.Single(_rig.State.Operations);
        _rig.Die();
        Assert.True(_rig.Attempt(Cut(wasSeenOn: false)).Succeeded);
    }

    [Fact]
    public void At_level_12_even_a_longer_timeout_unfences_a_running_member_again()
    {
        TrustRig rig = new(FeatureLevels.Tolerance);
        rig.Put(San("n3"));
        Unfence(rig);

        rig.Put(Slower(San("n3")));

        Assert.Equal("unproven", rig.Doubt(rig.KeyOf("san")));
        Unfence(rig);
    }

    [Theory]
    [InlineData("n3", true)]
    [InlineData("n4", false)]
    public void A_device_that_comes_back_into_use_unfences_again(string target, bool isDisabled)
    {
        _rig.Put(San("n3"));
        Unfence(_rig);
        FenceDeviceConfig unused = San(target);
        unused.Disabled = isDisabled;
        _rig.Put(unused);

        _rig.Put(San("n3"));

        Assert.True(_rig.Target.AwaitsUnfencing);
        Unfence(_rig);
    }

    [Fact]
    public void Any_change_unfences_a_running_member_that_has_read_off()
    {
        _rig.Put(San("n3"));
        Unfence(_rig);
        _rig.Probe(_rig.KeyOf("san"), isOn: false);
        _rig.Run(2);

        _rig.Put(Slower(San("n3")));

        Assert.True(_rig.Target.AwaitsUnfencing);
    }

    [Fact]
    public void A_changed_parameter_unfences_a_running_member_again()
    {
        _rig.Put(San("n3"));
        Unfence(_rig);
        FenceDeviceConfig changed = San("n3");
        changed.Parameters.Add(new DeviceParameter { Name = "devices", Value = "/dev/sdc" });

        _rig.Put(changed);

        Assert.Equal("unproven", _rig.Doubt(_rig.KeyOf("san")));
        Unfence(_rig);
    }

    [Fact]
    public void A_longer_timeout_keeps_the_evidence_for_a_node_that_is_down()
    {
        _rig.Put(San("n3"));
        Unfence(_rig);
        _rig.Die();

        _rig.Put(Slower(San("n3")));

        Assert.Null(_rig.Doubt(_rig.KeyOf("san")));
    }

    [Fact]
    public void An_unfencing_that_began_before_a_change_is_repeated()
    {
        _rig.Put(San("n3"));
        FenceOrder early = _rig.NextOrder();
        _rig.Put(Slower(San("n3")));

        _rig.Finish(early, s_unfenced);

        Assert.Equal((true, "unproven"), (_rig.Target.AwaitsUnfencing, _rig.Doubt(_rig.KeyOf("san"))));
        Unfence(_rig);
    }

    [Fact]
    public void A_failed_unfencing_earns_nothing()
    {
        _rig.Put(San("n3"));

        _rig.Attempt(ReplicatedFencing.Unreachable);

        Assert.Equal((true, "unproven"), (_rig.Target.AwaitsUnfencing, _rig.Doubt(_rig.KeyOf("san"))));
    }

    [Fact]
    public void A_topology_that_brings_the_device_into_use_unfences()
    {
        _rig.Put(StateDriver.Device("bmc", "n3"));
        FenceDeviceConfig san = San();
        san.Targets.Pattern = "db[0-9]";
        _rig.Put(san);
        Assert.False(_rig.Target.AwaitsUnfencing);

        Arrange(StateDriver.Level(1, "n3", "bmc"), StateDriver.Level(2, "n3", "san"));

        Unfence(_rig);
    }

    [Fact]
    public void The_raise_to_level_11_unfences_running_members()
    {
        TrustRig rig = new(FeatureLevels.Renewal);
        rig.Put(San("n3"));
        rig.Run(1.5);
        Assert.Equal((false, 0), (rig.Target.AwaitsUnfencing, rig.State.Operations.Count));

        rig.Upgrade();

        Unfence(rig);
    }

    [Fact]
    public void Off_for_a_member_that_is_not_unfenced_yet_breaks_nothing()
    {
        _rig.Put(San("n3"));

        _rig.Probe(_rig.KeyOf("san"), isOn: false);
        _rig.Run(0.4);

        Assert.Equal(DeviceStanding.StandingUnseen, _rig.Recorded(_rig.KeyOf("san")));
    }

    [Theory]
    [InlineData(FeatureLevels.Tolerance, "powered-on")]
    [InlineData(FeatureLevels.Fabrics, "fenced")]
    public void A_reboot_that_only_cut_a_node_off_closes_as_fenced_from_level_13(uint level, string outcome)
    {
        StateDriver driver = new();
        for (uint node = 1; node <= 3; node++)
        {
            driver.Join(node);
        }

        Assert.True(driver.Apply(new Command { FeatureRaise = new FeatureRaise { Level = level } }).Accepted);
        driver.Down(3);
        ulong operation = Assert.Single(driver.State.OpenOperations).Id.Value;
        driver.Start(operation, 1, 1);
        driver.End(operation, 1, true, Evidence.FabricCut);

        driver.Start(operation, 2, 1, AttemptAction.SwitchOn);
        driver.End(operation, 2, true);

        Assert.Contains($"closed f{operation} {outcome}", driver.TakeEvents());
    }

    private static FenceDeviceConfig San(params string[] targets)
    {
        FenceDeviceConfig san = StateDriver.Device("san", targets);
        san.UnfencesAtJoin = true;
        return san;
    }

    private static FenceDeviceConfig Slower(FenceDeviceConfig device)
    {
        device.OffTimeoutMs = 9000;
        return device;
    }

    private static void Unfence(TrustRig rig)
    {
        FenceOrder order = rig.NextOrder();
        Assert.Equal(("n3", AttemptAction.SwitchOn, "san"), (order.Target, order.Action, Assert.Single(order.Devices)));
        rig.Finish(order, s_unfenced);
        Assert.Equal((false, null), (rig.Target.AwaitsUnfencing, rig.Doubt(rig.KeyOf("san"))));
    }

    private AttemptOutcome Cut(bool wasSeenOn) =>
        TrustRig.Off(new DeviceUse(_rig.KeyOf("san")) { WasSeenOn = wasSeenOn }) with { Evidence = Evidence.FabricCut };

    private void Arrange(params TopologyLevel[] levels) =>
        _rig.Driver.Commit(new Command { TopologyConfigure = new TopologyConfigure { Who = "ann", Levels = { levels } } });
}
