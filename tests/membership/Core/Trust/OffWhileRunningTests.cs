using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests.Trust;

/// <summary>A device that reports "off" for a node that still answers: in a probe, or after an order.</summary>
public sealed class OffWhileRunningTests
{
    private readonly TrustRig _rig = TrustRig.WithBmc();

    public OffWhileRunningTests() => _rig.Probe(_rig.Bmc, isOn: true);

    private AttemptOutcome Off => TrustRig.Off(new DeviceUse(_rig.Bmc) { WasSeenOn = true });

    private TargetReadiness Ready => _rig.State.ReadinessOf(_rig.Target.Id);

    [Fact]
    public void Off_for_a_node_that_answers_breaks_the_device_until_a_probe_reads_on()
    {
        ReportHealthyPaths();

        ReadingStart reading = _rig.Probe(_rig.Bmc, isOn: false);
        Assert.False(_rig.Node.IsSettled(reading));
        _rig.Run(0.4);

        Assert.True(_rig.Node.IsSettled(reading));
        Assert.Equal(("off-while-running", Readiness.NotReady), (_rig.Doubt(_rig.Bmc), Ready.Readiness));
        Assert.Contains("bmc, which reported n3 off while it was running", Ready.Because, StringComparison.Ordinal);
        Assert.Equal(Readiness.NotReady, _rig.Driver.Events.Last().ReadinessChanged.Readiness);

        _rig.Probe(_rig.Bmc, isOn: true);

        Assert.Equal((null, Readiness.Ready), (_rig.Doubt(_rig.Bmc), Ready.Readiness));
    }

    [Fact]
    public void A_reading_of_on_without_a_lease_does_not_end_it()
    {
        _rig.Probe(_rig.Bmc, isOn: false);
        _rig.Run(0.4);
        _rig.Die();

        _rig.SeeOn(_rig.Begin(_rig.Bmc));

        Assert.Equal("off-while-running", _rig.Attempt(Off).Failure);
        Assert.Equal(NodeLifeState.Down, _rig.Target.State);
    }

    [Theory]
    [InlineData(FeatureLevels.Renewal)]
    [InlineData(FeatureLevels.EarnedEvidence)]
    public void A_reading_of_on_that_began_before_the_doubt_does_not_end_it(uint level)
    {
        TrustRig rig = TrustRig.WithBmc(level);
        rig.Probe(rig.Bmc, isOn: true);
        ReadingStart slow = rig.Begin(rig.Bmc);
        rig.Probe(rig.Bmc, isOn: false);
        rig.Run(0.4);

        rig.Probed(slow, isOn: true);

        Assert.Equal("off-while-running", rig.Doubt(rig.Bmc));
        rig.Probe(rig.Bmc, isOn: true);
        Assert.Null(rig.Doubt(rig.Bmc));
    }

    [Theory]
    [InlineData(0.0)]
    [InlineData(0.2)]
    public void Off_for_a_node_that_has_just_lost_its_power_breaks_nothing(double runsOnSeconds)
    {
        ReadingStart reading = _rig.Probe(_rig.Bmc, isOn: false);
        _rig.Run(runsOnSeconds);
        _rig.Silence();
        _rig.Run(1);

        Assert.True(_rig.Node.IsSettled(reading));
        Assert.True(_rig.Attempt(TrustRig.Off(new DeviceUse(_rig.Bmc))).Succeeded);
    }

    [Fact]
    public void A_target_that_answers_after_off_fails_the_attempt_and_disproves_the_device()
    {
        _rig.Down();

        FenceAttempt attempt = _rig.Attempt(Off);
        Assert.False(attempt.Ended);
        _rig.Run(0.9);

        Assert.Equal((false, Evidence.None, "off-while-running"), (attempt.Succeeded, attempt.Evidence, attempt.Failure));
        Assert.Contains("n3 still answers", attempt.Detail, StringComparison.Ordinal);
        Assert.Equal((NodeLifeState.Down, DeviceStanding.StandingDisproved), (_rig.Target.State, _rig.Recorded(_rig.Bmc)));
    }

    [Fact]
    public void A_disproof_outlasts_probes_and_ends_when_the_device_is_configured_again()
    {
        _rig.Down();
        _rig.Attempt(Off);
        _rig.Run(0.9);
        _rig.Reboot();

        _rig.Probe(_rig.Bmc, isOn: true);
        Assert.Equal("off-while-running", _rig.Doubt(_rig.Bmc));

        _rig.Put(StateDriver.Device("bmc", "n3"));
        Assert.Equal("unproven", _rig.Doubt(_rig.Bmc));
        _rig.Probe(_rig.Bmc, isOn: true);
        Assert.Null(_rig.Doubt(_rig.Bmc));
    }

    [Fact]
    public void Below_level_11_a_target_that_answers_fails_the_attempt_too()
    {
        TrustRig rig = TrustRig.WithBmc(FeatureLevels.Renewal);
        rig.Down();

        FenceAttempt attempt = rig.Attempt(TrustRig.Off(new DeviceUse(rig.Bmc) { WasSeenOn = true }));
        rig.Run(0.9);

        Assert.Equal(("off-while-running", "off-while-running"), (attempt.Failure, rig.Doubt(rig.Bmc)));
        Assert.Empty(rig.Target.DeviceTrust);
    }

    [Fact]
    public void A_target_that_answers_after_self_fencing_fails_the_attempt_and_blames_no_device()
    {
        _rig.Down();

        FenceAttempt attempt = _rig.Attempt(Off with { Evidence = Evidence.SelfFenced });
        _rig.Run(0.9);

        Assert.Equal(("off-while-running", null), (attempt.Failure, _rig.Doubt(_rig.Bmc)));
    }

    [Fact]
    public void A_target_that_is_only_cut_off_may_go_on_answering()
    {
        _rig.Down();

        Assert.True(_rig.Attempt(Off with { Evidence = Evidence.FabricCut }).Succeeded);
    }

    [Fact]
    public void A_target_that_was_heard_is_fenced_after_a_lease_of_silence()
    {
        _rig.Down();
        FenceOrder order = _rig.NextOrder();
        _rig.Run(0.2);
        _rig.Silence();

        _rig.Finish(order, Off);
        _rig.Run(0.6);
        Assert.Equal(NodeLifeState.Down, _rig.Target.State);
        _rig.Run(0.2);

        Assert.Equal((NodeLifeState.Fenced, Evidence.ObservedOff), (_rig.Target.State, _rig.Target.Evidence));
    }

    [Fact]
    public void Late_answers_to_pings_from_before_the_off_are_no_sign_of_life()
    {
        _rig.Down();
        FenceOrder order = _rig.NextOrder();
        _rig.Silence();
        _rig.Run(0.2);
        Ping before = _rig.Driver.Sent.OfType<Ping>().Last();

        FenceAttempt attempt = _rig.Finish(order, Off);
        for (int late = 0; late < 2; late++)
        {
            _rig.Run(0.5);
            _rig.Answer(before, "b3");
        }

        _rig.Run(0.8);

        Assert.Equal((true, null), (attempt.Succeeded, _rig.Doubt(_rig.Bmc)));
    }

    [Theory]
    [InlineData("another boot", true)]
    [InlineData("", false)]
    public void Only_an_answer_that_names_another_boot_is_ignored(string boot, bool isFenced)
    {
        _rig.Down();
        _rig.AnsweringBoot = boot;

        FenceAttempt attempt = _rig.Attempt(Off);
        _rig.Run(0.9);

        Assert.Equal((true, isFenced), (attempt.Ended, attempt.Succeeded));
    }

    [Fact]
    public void A_silent_target_costs_no_wait()
    {
        _rig.Die();

        _rig.Attempt(Off);

        Assert.Equal(NodeLifeState.Fenced, _rig.Target.State);
    }

    [Fact]
    public void A_target_that_only_the_executor_hears_is_listened_to()
    {
        _rig.Die();
        FenceOrder order = _rig.NextOrder();
        _rig.AnsweringBoot = "b3";
        _rig.Run(0.2);

        FenceAttempt attempt = _rig.Finish(order, Off);
        _rig.Run(0.9);

        Assert.Equal("off-while-running", attempt.Failure);
    }

    [Fact]
    public void A_pong_names_the_boot_of_its_machine()
    {
        _rig.Driver.Receive(new Ping(new(2), new(1), new(2), 7));

        Assert.Equal("boot-1", Assert.Single(_rig.Driver.Sent.OfType<Pong>()).BootId);
    }

    private void ReportHealthyPaths()
    {
        foreach (NodeRecord reporter in _rig.State.Nodes.Take(2).ToArray())
        {
            PathState path = new() { Device = "bmc", DeviceVersion = _rig.Bmc.Version, Target = "n3" };
            path.Verdict = PathVerdict.PathSound;
            PathReport report = new() { Node = reporter.Id.Value, Incarnation = reporter.Incarnation.Value, Paths = { path } };
            _rig.Driver.Commit(new Command { PathReport = report });
        }

        Assert.Equal(Readiness.Ready, Ready.Readiness);
    }
}
