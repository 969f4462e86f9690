using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>The leader's part in the cancellation of an operator's fence of n3. An attempt may take 20 s.</summary>
public sealed class CancelWatchTests
{
    private readonly ReplicatedFencing _fencing = new();
    private readonly FenceOperation _operation;

    public CancelWatchTests()
    {
        FenceOpen open = new() { Node = 3, Kind = FenceKind.Off, Reason = "test", Requester = "ann" };
        _fencing.Driver.Commit(new() { FenceOpen = open });
        _operation = _fencing.Operation;
    }

    [Fact]
    public void A_node_whose_lease_has_not_ended_stays_up()
    {
        Cancel();
        _fencing.Run(10);

        Assert.Equal(("cancelled", NodeLifeState.Up), (_fencing.Operation.Result, _fencing.Driver.StateOf(3)));
    }

    [Theory]
    [InlineData("authentication", 0, 0)]
    [InlineData("unreachable", 20, 20)]
    [InlineData("device", 5, 20)]
    [InlineData("still-on", 20, 20)]
    [InlineData("timed-out", 20, 20)]
    public void It_closes_only_when_no_order_can_still_take_effect(string failure, int took, int doubt)
    {
        BeginAttempt();
        Cancel();
        _fencing.Run(3);
        _fencing.Finish(ReplicatedFencing.Unreachable with { Failure = failure, Took = TimeSpan.FromSeconds(took) });

        _fencing.Run(Math.Max(doubt - 1, 0));
        Assert.Equal("", _operation.Result);

        _fencing.Run(1.5);
        Assert.Equal(("cancelled", 1), (_operation.Result, _operation.Attempts.Count));
    }

    [Fact]
    public void An_attempt_that_is_never_reported_is_ended_and_not_repeated()
    {
        BeginAttempt();
        Cancel();

        _fencing.Run(45);

        Assert.Equal(("cancelled", "unknown"), (_operation.Result, Assert.Single(_operation.Attempts).Failure));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_node_that_stays_away_is_fenced_as_a_failed_one(bool isSilent)
    {
        BeginAttempt();
        if (isSilent)
        {
            _fencing.Driver.Log.Silent.Add(new NodeId(3));
        }

        Cancel();
        _fencing.Finish(ReplicatedFencing.Unreachable with { Failure = "authentication" });
        _fencing.Run(isSilent ? 0.3 : 85);
        Assert.Empty(_fencing.State.OpenOperations);

        _fencing.Run(7);

        FenceOperation next = Assert.Single(_fencing.State.OpenOperations);
        Assert.Equal((FenceCause.Silence, false, 1), (next.Cause, next.IsAskedFor, next.Attempts.Count));
    }

    private void BeginAttempt()
    {
        _fencing.Run(2);
        Assert.NotNull(_operation.Running);
    }

    private void Cancel() =>
        _fencing.Driver.Commit(new() { FenceCancel = new() { Operation = _operation.Id.Value, Who = "ann" } });
}
