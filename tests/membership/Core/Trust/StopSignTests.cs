using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests.Trust;

/// <summary>What readings of a suspect node do to its fence operation and to the trust in its devices.</summary>
public sealed class StopSignTests
{
    private readonly TrustRig _rig = new(tolerance: TimeSpan.FromSeconds(6));

    public StopSignTests()
    {
        _rig.PutAt(1, "dump", isEarned: false);
        _rig.PutAt(2, "bmc", delayMs: 8000);
        _rig.Suspect();
    }

    [Fact]
    public void The_operation_begins_at_once_at_the_level_that_read_off()
    {
        _rig.Reply(2, DeviceReading.Off);

        FenceOrder order = Assert.Single(_rig.Driver.Orders);
        Assert.Equal((2, 0U, false), (order.Level, _rig.Last.DelayMs, order.Sign!.IsCrash));
        Assert.Contains("bmc reported it off", _rig.Target.DownReason, StringComparison.Ordinal);
        _rig.Finish(order, TrustRig.Off(new DeviceUse(_rig.Bmc)));
        Assert.Equal(Evidence.ObservedOff, _rig.Target.Evidence);
    }

    [Fact]
    public void The_skipped_levels_follow_a_failure()
    {
        _rig.Reply(2, DeviceReading.Off);

        _rig.EndElsewhere(new FenceAttemptEnd { Failure = "unreachable", Device = "bmc" });
        _rig.Run(0.02);

        Assert.Equal([2, 1], _rig.State.Operations.Last().Attempts.Select(attempt => attempt.Level));
    }

    [Theory]
    [InlineData(AttemptFailures.Unreported, true)]
    [InlineData(AttemptFailures.OffWhileRunning, false)]
    public void A_crash_notice_outlasts_a_snapshot_and_a_lost_executor_but_no_failure(string failure, bool isKept)
    {
        _rig.Reply(1, DeviceReading.Crashed);
        Assert.True(_rig.NextOrder().Sign!.IsCrash);

        _rig.EndElsewhere(new FenceAttemptEnd { Failure = failure });

        ClusterState restored = _rig.Driver.Elsewhere().State;
        Assert.Equal(isKept, StopSigns.For(restored.Operations.Last(), restored) is not null);
    }

    [Theory]
    [InlineData(0U, 0U, true)]
    [InlineData(1U, 0U, false)]
    [InlineData(0U, 1U, false)]
    public void Only_a_current_sign_is_recorded_and_its_reporter_fences(uint olderSuspicion, uint olderDevice, bool isRecorded)
    {
        StopSign sign = new()
        {
            Node = 3,
            Incarnation = _rig.Target.Incarnation.Value,
            SuspectIndex = _rig.Target.SuspectIndex - olderSuspicion,
            Level = 2,
            Reporter = 2,
            Devices = { new SignDevice { Name = "bmc", Version = _rig.Bmc.Version - olderDevice } },
        };

        _rig.Driver.Commit(new Command { StopSign = sign });
        _rig.Run(0.02);

        Assert.Equal(isRecorded ? 2U : null, _rig.State.Operations.LastOrDefault()?.Running?.Executor.Value);
    }

    [Theory]
    [InlineData(true, DeviceStanding.StandingDisproved)]
    [InlineData(false, DeviceStanding.StandingSeenOn)]
    public void A_return_after_off_disproves_the_device_unless_it_was_a_late_message(bool runs, DeviceStanding expected)
    {
        _rig.Node.PowerAnswered(_rig.Driver.PowerQuestions[^1].Id, [new(_rig.Bmc, DeviceReading.Off)], _rig.Driver.Now);
        _rig.Driver.Hear(3);
        if (runs)
        {
            _rig.Resume();
        }

        _rig.Run(1);

        Assert.Equal((NodeLifeState.Up, expected), (_rig.Target.State, _rig.Recorded(_rig.Bmc)));
        Assert.Null(_rig.Target.StopSign);
    }

    [Fact]
    public void Probes_that_read_a_suspect_node_as_off_cost_no_trust()
    {
        for (int second = 0; second < 4; second++)
        {
            ReadingStart reading = _rig.Probe(_rig.Bmc, isOn: false);
            _rig.Run(1);
            Assert.True(_rig.Node.IsSettled(reading));
        }

        Assert.Equal((true, null), (_rig.Target.IsSuspect, _rig.Doubt(_rig.Bmc)));
    }

    [Fact]
    public void A_probe_that_reads_a_suspect_node_as_on_earns_trust_for_that_incarnation_only()
    {
        _rig.PutAt(3, "pdu");
        Assert.Null(_rig.Doubt(_rig.KeyOf("pdu")));

        _rig.Down();
        _rig.Reboot();

        Assert.Equal(AttemptFailures.Unproven, _rig.Doubt(_rig.KeyOf("pdu")));
    }
}
