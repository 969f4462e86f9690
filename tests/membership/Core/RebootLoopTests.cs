using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

public sealed class RebootLoopTests
{
    private static readonly AttemptOutcome s_on = ReplicatedFencing.Off with { Evidence = Evidence.None };

    private readonly ReplicatedFencing _fencing = new();
    private ulong _nonce = 30;

    public RebootLoopTests()
    {
        _fencing.Put(StateDriver.Device("bmc-2", "n2"));
        _fencing.Put(StateDriver.Device("bmc-3", "n3"));
    }

    private (int Fences, bool IsLoop, bool IsLeftOff) Standing => StandingIn(_fencing.State);

    [Fact]
    public void The_fourth_failure_is_fenced_and_left_off_however_long_the_boots_take_and_whichever_node_leads()
    {
        _fencing.Change(new FencingSettings { WindowMs = 1_000, StableAfterMs = 3_000 });
        for (ulong term = 2; term < 5; term++)
        {
            Fail();
            _fencing.Driver.Log.Lead(_fencing.Driver.Now, term);
            _fencing.Run(6);
            Boot();
        }

        Assert.Equal((3, false, false), Standing);
        Fail();
        _fencing.Run(6);

        Assert.Equal((4, true, true), Standing);
        Assert.Equal((NodeLifeState.Fenced, "fenced"), (_fencing.Driver.StateOf(3), _fencing.Operation.Result));
        Assert.Equal(AttemptAction.SwitchOff, Assert.Single(_fencing.Operation.Attempts).Action);
        Assert.EndsWith("left off after 4 fences in a row", _fencing.Operation.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_stable_period_starts_a_new_count_also_across_a_change_of_leader()
    {
        _fencing.Change(new FencingSettings { StableAfterMs = 10_000 });
        Loop(3);
        _fencing.Run(9);
        Assert.Equal(3, Standing.Fences);

        _fencing.Driver.Log.Lead(_fencing.Driver.Now, term: 2);
        _fencing.Run(4);

        Assert.Equal(default, Standing);
    }

    [Fact]
    public void A_late_report_of_a_former_incarnation_as_stable_changes_nothing()
    {
        NodeStable stable = new() { Node = 3, Incarnation = _fencing.State.FindNode("n3")!.Incarnation.Value };
        Loop(1);
        _fencing.Driver.Commit(new Command { NodeStable = stable });

        Assert.Equal(1, Standing.Fences);
    }

    [Fact]
    public void The_power_button_starts_a_new_count()
    {
        Loop(4);

        Assert.Equal(default, Standing);
    }

    [Fact]
    public void An_operators_power_on_starts_a_new_count_once_it_has_succeeded()
    {
        Loop(3);
        Fail();
        Request(FenceKind.On, "ann");
        _fencing.Run(0.2);
        Assert.True(Standing.IsLeftOff);

        _fencing.Finish(s_on);

        Assert.Equal(default, Standing);
    }

    [Theory]
    [InlineData("ann", 3, "powered-on")]
    [InlineData(FenceOperation.ByCluster, 4, "fenced")]
    public void A_requested_reboot_counts_only_if_the_cluster_requested_it(string requester, int fences, string result)
    {
        Loop(3);
        Request(FenceKind.Reboot, requester);
        Fail();

        Assert.Equal((fences, result), (Standing.Fences, _fencing.Operation.Result));
    }

    [Fact]
    public void An_operator_who_joins_the_last_operation_gets_the_reboot()
    {
        Loop(3);
        _fencing.Down(3, FenceKind.Reboot);
        Request(FenceKind.Reboot, "ann");
        _fencing.Finish(ReplicatedFencing.Off);

        Assert.Equal(FencePhase.SwitchingOn, _fencing.Operation.Phase);
    }

    [Theory]
    [InlineData(Evidence.SelfFenced)]
    [InlineData(Evidence.FabricCut)]
    public void A_loop_that_the_device_cannot_end_stays_reported_and_is_bound_by_the_window(Evidence evidence)
    {
        _fencing.Change(new FencingSettings { WindowMax = 5 });
        Loop(5, evidence);
        Assert.Equal((5, true, false), Standing);

        _fencing.Down(3, FenceKind.Reboot);
        _fencing.Run(0.5);

        Assert.Equal(HoldCause.Window, _fencing.Operation.Hold);
    }

    [Fact]
    public void A_node_that_keeps_booting_by_itself_before_it_is_fenced_is_reported()
    {
        for (int round = 0; round < 4; round++)
        {
            _fencing.Down(3, FenceKind.Reboot);
            _fencing.Finish(ReplicatedFencing.Unreachable);
            Boot();
        }

        Assert.Equal((4, true, false), Standing);
    }

    [Fact]
    public void A_node_whose_vote_is_needed_is_rebooted()
    {
        Loop(3);
        _fencing.Down(2);
        _fencing.Finish(ReplicatedFencing.Off);

        // The daemon of n2 votes again, but has not joined.
        _fencing.Driver.Log.Silent.Remove(new NodeId(2));
        _fencing.Run(0.5);
        Fail();

        Assert.Equal((4, true, false), Standing);
        Assert.Equal("powered-on", _fencing.Operation.Result);
    }

    [Theory]
    [InlineData(2u)]
    [InlineData(3u)]
    public void Repeats_hold_back_neither_another_node_nor_the_fence_that_ends_the_loop(uint next)
    {
        _fencing.Change(new FencingSettings { WindowMax = 3 });
        Loop(3);
        _fencing.Down(next, FenceKind.Reboot);
        _fencing.Run(0.5);

        Assert.Equal((HoldCause.None, 1), (_fencing.Operation.Hold, _fencing.Operation.Attempts.Count));
    }

    [Fact]
    public void A_snapshot_keeps_the_count_and_the_shares_of_the_window()
    {
        Loop(3);
        Fail();

        ClusterState copy = new StateDriver().State;
        copy.Restore(_fencing.State.Save(), _fencing.State.AppliedIndex);

        Assert.Equal((4, true, true), StandingIn(copy));
        Assert.Equal((1, 4), (copy.FencesAgainst(new NodeId(2)), copy.FencesAgainst(new NodeId(3))));
    }

    private static (int, bool, bool) StandingIn(ClusterState state)
    {
        NodeRecord node = state.FindNode("n3")!;
        return (node.FencesInARow, node.IsInRebootLoop, node.IsLeftOff);
    }

    private void Loop(int rounds, Evidence evidence = Evidence.ObservedOff)
    {
        for (int round = 0; round < rounds; round++)
        {
            Fail(evidence);
            Boot();
        }
    }

    /// <summary>n3 fails, and its device carries out every order.</summary>
    private void Fail(Evidence evidence = Evidence.ObservedOff)
    {
        _fencing.Down(3, FenceKind.Reboot);
        _fencing.Run(0.1);
        _fencing.Finish(ReplicatedFencing.Off with { Evidence = evidence });
        _fencing.Run(0.1);
        if (_fencing.Operation.Running is not null)
        {
            _fencing.Finish(s_on);
        }
    }

    private void Boot()
    {
        _fencing.Rejoin(3, ++_nonce);
        _fencing.Run(0.2);
        Assert.Equal(NodeLifeState.Up, _fencing.Driver.StateOf(3));
    }

    private void Request(FenceKind kind, string requester) => _fencing.Driver.Commit(
        new Command { FenceOpen = new FenceOpen { Node = 3, Kind = kind, Reason = "test", Requester = requester } });
}
