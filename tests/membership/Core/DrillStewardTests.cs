using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>The leader drives a drill.</summary>
public sealed class DrillStewardTests
{
    private ReplicatedFencing _cluster = WithDevices(RestartMutations.None);

    private FenceDrill Drill => _cluster.State.Drills.All.Last();

    [Fact]
    public void Only_the_chosen_level_is_used_and_the_drill_passes()
    {
        RunToAttempt(level: 2);
        Assert.Equal(["pdu"], _cluster.Last.Devices);

        _cluster.Finish(ReplicatedFencing.Off);
        RunUntil(() => Drill.Phase == DrillPhase.DrillRejoining);
        _cluster.Rejoin(3, nonce: 7);

        Assert.Equal(DrillResult.DrillPassed, Drill.Result);
    }

    [Fact]
    public void After_the_chosen_level_has_failed_the_next_one_fences_the_node()
    {
        RunToAttempt(level: 1);
        _cluster.Finish(ReplicatedFencing.Unreachable);
        RunUntil(() => Drill.Result == DrillResult.DrillFailed);
        Assert.Equal([1, 2], _cluster.Operation.Attempts.Select(attempt => attempt.Level));
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(true, AttemptAction.SwitchOn, RestartMutations.None)]
    [InlineData(false, AttemptAction.SwitchOff, RestartMutations.None)]
    [InlineData(true, AttemptAction.SwitchOff, RestartMutations.LeaveDrilledOff)]
    public void A_silent_target_that_no_level_proves_off_is_switched_on_without_evidence(
        bool isSilent, AttemptAction next, RestartMutations mutant)
    {
        _cluster = WithDevices(mutant);
        RunToAttempt(level: 1);
        if (isSilent)
        {
            _cluster.Driver.Log.Silent.Add(new NodeId(3));
        }

        _cluster.Finish(ReplicatedFencing.Unreachable with { Failure = AttemptFailures.OffWhileRunning });
        RunUntil(() => Drill.Result == DrillResult.DrillFailed);
        _cluster.Finish(ReplicatedFencing.Unreachable);
        RunUntil(() => _cluster.Last.Number == 3);
        Assert.Equal((1, next), (_cluster.Last.Level, _cluster.Last.Action));

        _cluster.Finish(ReplicatedFencing.Off with { Evidence = Evidence.None });
        RunUntil(() => _cluster.Last.Number == 4);
        Assert.Equal((NodeLifeState.Down, AttemptAction.SwitchOff), (_cluster.Driver.StateOf(3), _cluster.Last.Action));
    }

    [Fact]
    public void The_check_does_not_pass_while_another_node_is_silent()
    {
        RunToAttempt(level: 1);
        _cluster.Finish(ReplicatedFencing.Off);

        _cluster.Driver.Run(TimeSpan.FromSeconds(3));

        Assert.Equal((DrillResult.DrillFailed, DrillPhase.DrillChecking), (Drill.Result, Drill.Phase));
        Assert.StartsWith("n2 fell silent", Drill.Cause, StringComparison.Ordinal);
    }

    [Fact]
    public void A_new_leader_gives_the_phase_its_whole_timeout_again()
    {
        RunToAttempt(level: 1);
        _cluster.Finish(ReplicatedFencing.Off);
        RunUntil(() => Drill.Phase == DrillPhase.DrillRejoining);
        _cluster.Run(2);

        _cluster.Driver.Log.Lead(_cluster.Driver.Now, term: 2);
        _cluster.Run(2);
        Assert.Equal(DrillResult.DrillRunning, Drill.Result);

        _cluster.Run(1.5);
        Assert.Equal("n3 has not rejoined after 3000 ms", Drill.Cause);
    }

    [Fact]
    public void An_operation_that_is_held_back_for_the_quorum_ends_the_drill()
    {
        _cluster.Driver.Log.Silent.Add(new NodeId(2));
        _cluster.Driver.Commit(new Command { DrillOpen = DrillBench.Request() });
        RunUntil(() => Drill.Result == DrillResult.DrillFailed);

        Assert.StartsWith("fencing n3 would now cost the quorum", Drill.Cause, StringComparison.Ordinal);
        Assert.Empty(_cluster.Operation.Attempts);
    }

    [Fact]
    public void A_level_that_never_reports_times_out()
    {
        RunToAttempt(level: 1);
        RunUntil(() => Drill.Result == DrillResult.DrillFailed);

        Assert.Equal(DrillPhase.DrillFencing, Drill.Phase);
        Assert.StartsWith("level 1 has given no result", Drill.Cause, StringComparison.Ordinal);
    }

    private static ReplicatedFencing WithDevices(RestartMutations mutant)
    {
        ReplicatedFencing cluster = new(work: mutant);
        cluster.Put(StateDriver.Device("bmc", "n3"));
        cluster.Put(DrillBench.Pdu());
        return cluster;
    }

    private void RunToAttempt(int level)
    {
        _cluster.Driver.Commit(new Command { DrillOpen = DrillBench.Request(level) });
        RunUntil(() => _cluster.State.OpenOperations.Any(operation => operation.Running is not null));
    }

    private void RunUntil(Func<bool> holds)
    {
        for (int i = 0; i < 2000 && !holds(); i++)
        {
            _cluster.Run(0.1);
        }

        Assert.True(holds(), Drill.ToString());
    }
}
