using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>An agent that lets a node in late would undo a cut by which others were given what that node held (S3).</summary>
public sealed class LateUnfencingTests
{
    private static readonly AttemptOutcome s_letIn = new(true, Evidence.None, "", "", "san", TimeSpan.Zero);
    private readonly ReplicatedFencing _fencing = new();

    public LateUnfencingTests()
    {
        FenceDeviceConfig san = StateDriver.Device("san", "n3");
        san.UnfencesAtJoin = true;
        _fencing.Down(3);
        Confirm();
        _fencing.Put(san);
    }

    [Theory]
    [InlineData(AttemptFailures.Unreported)]
    [InlineData(AttemptFailures.TimedOut)]
    [InlineData(AttemptFailures.PlugInFault)]
    [InlineData("unreachable")]
    [InlineData("device")]
    [InlineData("authentication")]
    public void No_cut_begins_while_any_attempt_to_let_the_node_in_may_still_act_though_a_later_one_has_done_it(string failure)
    {
        _fencing.Rejoin(3, 31);
        _fencing.Run(0.1);
        _fencing.Finish(s_letIn with { Succeeded = false, Failure = failure });
        _fencing.Run(1.5);
        Assert.Equal(2U, _fencing.Last.Number);

        AssertCutWaits(least: 39);
    }

    [Fact]
    public void An_attempt_that_a_node_did_not_wait_for_when_it_joined_may_still_act_too()
    {
        _fencing.Driver.Commit(new Command { FenceOpen = new FenceOpen { Node = 3, Kind = FenceKind.On, Reason = "repaired", Requester = "ann" } });
        _fencing.Run(0.1);
        Assert.Equal(AttemptAction.SwitchOn, _fencing.Last.Action);
        _fencing.Rejoin(3, 31);
        _fencing.Run(0.1);

        AssertCutWaits(least: 41);
    }

    [Fact]
    public void What_was_in_doubt_long_ago_keeps_no_cut_waiting()
    {
        _fencing.Rejoin(3, 31);
        _fencing.Run(0.1);
        _fencing.Finish(s_letIn with { Succeeded = false, Failure = AttemptFailures.TimedOut, Took = TimeSpan.FromSeconds(20) });
        _fencing.Run(1.5);
        _fencing.Finish(s_letIn);
        _fencing.Run(25);

        // Whoever leads by then.
        _fencing.Driver.Log.Lead(_fencing.Driver.Now, term: 2);
        _fencing.Run(1);
        _fencing.Down(3);
        _fencing.Run(0.1);

        Assert.Equal(AttemptAction.SwitchOff, _fencing.Last.Action);
    }

    /// <summary>The attempt under way lets n3 in; then n3 goes down.</summary>
    private void AssertCutWaits(double least)
    {
        _fencing.Finish(s_letIn);
        Assert.Equal("unfenced", _fencing.Operation.Result);
        _fencing.Down(3);
        _fencing.Run(least);
        Assert.Empty(_fencing.Operation.Attempts);

        _fencing.Run(48 - least);
        Assert.Equal(AttemptAction.SwitchOff, _fencing.Last.Action);
    }

    private void Confirm()
    {
        _fencing.Driver.Commit(new Command { FenceConfirm = new FenceConfirm { Node = 3, Who = "ann" } });
        Assert.Equal(NodeLifeState.Fenced, _fencing.Driver.StateOf(3));
    }
}
