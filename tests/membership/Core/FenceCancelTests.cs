using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>An operator withdraws the fence of node 3, which holds locks.</summary>
public sealed class FenceCancelTests
{
    private readonly StateDriver _driver = new();
    private readonly ulong _member;
    private readonly ulong _id;

    public FenceCancelTests()
    {
        _driver.AllJoinAtNewestLevel();
        _driver.JoinGroup(1, 11);
        _member = _driver.JoinGroup(3, 33).Id;
        _id = _driver.Fence(3, kind: FenceKind.Reboot).Id;
    }

    private FenceOperation Operation => _driver.State.FindOperation(new OperationId(_id))!;

    [Fact]
    public void A_node_that_is_still_up_keeps_its_incarnation()
    {
        ulong incarnation = _driver.Life(3);

        Assert.True(_driver.Cancel(_id).Accepted);
        Assert.Equal(_driver.State.Save(), _driver.Copy().Save());
        Assert.True(_driver.Settle(_id).Accepted);

        Assert.Equal(("cancelled", "ann", "wrong node"), (Operation.Result, Operation.CancelledBy, Operation.CancelReason));
        Assert.Equal((NodeLifeState.Up, incarnation), (_driver.Node(3).State, _driver.Life(3)));
        Assert.True(_driver.Cancel(_id).Accepted);
    }

    [Fact]
    public void It_frees_nothing_until_the_node_shows_that_its_holders_have_ended()
    {
        _driver.Down(3);
        _driver.Cancel(_id);
        _driver.Settle(_id);

        Assert.Equal((NodeLifeState.Down, Evidence.None), (_driver.Node(3).State, _driver.Node(3).Evidence));
        Assert.Equal(GroupPhase.Stopped, _driver.State.FindGroup("locks")!.Phase);
        Assert.Equal(OutcomeCode.NotProvenStopped, _driver.Join(3, nonce: 31).Code);
        Assert.True(_driver.Join(3, nonce: 31, "b1", _member).Accepted);
        Assert.Equal(GroupPhase.Starting, _driver.State.FindGroup("locks")!.Phase);
    }

    [Fact]
    public void An_attempt_under_way_is_waited_for_and_none_follows()
    {
        _driver.Down(3);
        _driver.Start(_id, 1, executor: 1);

        Assert.True(_driver.Cancel(_id).Accepted);
        Assert.Equal(OutcomeCode.Stale, _driver.Settle(_id, attempts: 1).Code);
        _driver.End(_id, 1, succeeded: false, failure: "timed-out");

        Assert.False(_driver.Start(_id, 2, executor: 1).Accepted);
        Assert.False(_driver.Join(3, nonce: 31, "b1", _member).Accepted);
        Assert.Equal(OutcomeCode.Stale, _driver.Settle(_id, attempts: 0).Code);
        Assert.True(_driver.Settle(_id, attempts: 1).Accepted);
    }

    [Fact]
    public void An_attempt_that_succeeds_voids_it_and_the_node_is_switched_on()
    {
        _driver.Down(3);
        _driver.Start(_id, 1, executor: 1);
        _driver.Cancel(_id);

        _driver.End(_id, 1, succeeded: true, Evidence.ObservedOff);

        Assert.Equal((FencePhase.SwitchingOn, false), (Operation.Phase, Operation.IsCancelled));
        Assert.Contains("n3 is already fenced", _driver.Cancel(_id).Detail, StringComparison.Ordinal);
        Assert.True(_driver.Start(_id, 2, executor: 1, AttemptAction.SwitchOn).Accepted);
    }

    [Fact]
    public void A_later_request_voids_it()
    {
        _driver.Cancel(_id);

        Assert.Equal(_id, _driver.Fence(3, kind: FenceKind.Reboot).Id);

        Assert.Equal(OutcomeCode.Stale, _driver.Settle(_id).Code);
    }

    [Fact]
    public void It_does_not_strand_a_node_that_only_a_fence_can_bring_back()
    {
        _driver.JoinGroup(3, 34, Evidence.ObservedOff, "strict");
        Assert.True(_driver.Cancel(_id).Accepted);
        _driver.Down(3);

        _driver.Settle(_id);

        Assert.Equal((FencePhase.SeekingEvidence, false), (Operation.Phase, Operation.IsCancelled));
        Assert.Contains("group strict requires observed-off", _driver.Cancel(_id).Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void An_operation_that_has_ended_does_not_answer_for_a_newer_one()
    {
        Assert.True(_driver.Join(3, nonce: 31, boot: "b2").Accepted);
        Assert.True(_driver.Cancel(_id).Accepted);
        ulong newer = _driver.Fence(3).Id;

        Assert.Contains($"operation {newer} is open", _driver.Cancel(_id).Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void The_fence_of_a_failed_node_is_not_cancelled()
    {
        _driver.Down(2);

        ulong own = _driver.State.OpenOperation(new NodeId(2), _driver.Node(2).Incarnation)!.Id.Value;

        Assert.Equal(OutcomeCode.WrongState, _driver.Cancel(own).Code);
    }
}
