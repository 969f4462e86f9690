using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>The leader drives a drill.</summary>
public sealed class DrillStewardTests
{
    private readonly ReplicatedFencing _cluster = new();

    public DrillStewardTests()
    {
        _cluster.Put(StateDriver.Device("bmc", "n3"));
        _cluster.Put(DrillBench.Pdu());
    }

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
    public void An_operation_that_is_held_back_times_out()
    {
        _cluster.Driver.Log.Silent.Add(new NodeId(2));
        _cluster.Driver.Commit(new Command { DrillOpen = DrillBench.Request() });
        RunUntil(() => Drill.Result == DrillResult.DrillFailed);

        Assert.Equal(DrillPhase.DrillFencing, Drill.Phase);
        Assert.StartsWith("level 1 has given no result", Drill.Cause, StringComparison.Ordinal);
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
