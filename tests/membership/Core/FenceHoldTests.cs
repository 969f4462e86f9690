using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

public class FenceHoldTests
{
    private readonly StateDriver _driver = new();

    public FenceHoldTests() => _driver.AllJoinAtNewestLevel();

    private FenceOperation Operation => _driver.State.Operations.Last();

    [Fact]
    public void What_is_held_back_does_not_begin_until_it_is_released()
    {
        _driver.Down(3);
        ulong id = Operation.Id.Value;
        Assert.True(_driver.Hold(id, HoldCause.Quorum).Accepted);
        Assert.Equal($"operation {id} is held back (quorum): so it is", _driver.Start(id, 1, 1).Detail);
        Assert.Equal(OutcomeCode.Stale, _driver.Hold(id, HoldCause.Window).Code);

        Assert.True(_driver.Hold(id, HoldCause.Quorum, released: true).Accepted);
        Assert.True(_driver.Start(id, 1, 1).Accepted);
    }

    [Fact]
    public void It_says_so_once_and_says_when_it_goes_on()
    {
        _driver.Down(3);
        ulong id = Operation.Id.Value;
        _driver.TakeEvents();
        _driver.Hold(id, HoldCause.Window);
        _driver.Hold(id, HoldCause.Window);
        _driver.Override(id);

        Assert.Equal([$"held f{id} window", $"released f{id} ann"], _driver.TakeEvents());
        Assert.Equal(("ann", "go on", HoldCause.None), (Operation.OverriddenBy, Operation.OverrideReason, Operation.Hold));
    }

    [Fact]
    public void An_operator_gives_a_name_and_a_reason_for_something_that_is_held_back()
    {
        _driver.Down(3);
        ulong id = Operation.Id.Value;
        Assert.Equal((true, ""), (_driver.Override(id).Accepted, Operation.OverriddenBy));
        _driver.Hold(id, HoldCause.Window);

        Assert.Equal(OutcomeCode.Malformed, _driver.Override(id, reason: "").Code);
        Assert.Equal(OutcomeCode.Malformed, _driver.Override(id, who: "").Code);
        Assert.Equal(OutcomeCode.NotFound, _driver.Override(id + 1).Code);
    }

    [Fact]
    public void Nobody_lets_the_majority_be_switched_off()
    {
        _driver.Down(3);
        _driver.Hold(Operation.Id.Value, HoldCause.TwoNode);

        CommandOutcome outcome = _driver.Override(Operation.Id.Value);

        Assert.Equal(OutcomeCode.WouldLoseQuorum, outcome.Code);
        Assert.Contains("bring another voter back first, or stop the node by hand and confirm it", outcome.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void No_more_operations_than_the_window_allows_begin()
    {
        _driver.Set(new FencingSettings { WindowMax = 1 });
        _driver.Down(2);
        ulong first = Operation.Id.Value;
        _driver.Down(3);
        ulong second = Operation.Id.Value;
        CommandOutcome began = _driver.Start(first, 1, 1);
        Assert.Equal([began.Index], _driver.State.FencesInWindow);

        Assert.Contains("operations have begun within the window", _driver.Start(second, 1, 1).Detail, StringComparison.Ordinal);
        _driver.End(first, 1, false, failure: "unreachable");
        Assert.True(_driver.Start(first, 2, 1).Accepted);
        Assert.Single(_driver.State.FencesInWindow);

        Assert.True(_driver.Apply(new Command { FenceWindowPassed = new FenceWindowPassed { Through = began.Index } }).Accepted);
        Assert.True(_driver.Start(second, 1, 1).Accepted);
    }

    [Fact]
    public void What_an_operator_asks_for_the_window_neither_counts_nor_holds_back()
    {
        _driver.Set(new FencingSettings { WindowMax = 1 });
        _driver.Down(2);
        ulong first = Operation.Id.Value;
        _driver.Fence(2, kind: FenceKind.Reboot);
        Assert.True(_driver.Start(first, 1, 1).Accepted);
        Assert.Empty(_driver.State.FencesInWindow);

        _driver.Down(3);
        Assert.True(_driver.Start(Operation.Id.Value, 1, 1).Accepted);
        Assert.Single(_driver.State.FencesInWindow);
    }

    [Fact]
    public void A_word_for_one_operation_is_none_for_the_next()
    {
        _driver.Set(new FencingSettings { WindowMax = 1 });
        _driver.Down(2);
        _driver.Start(Operation.Id.Value, 1, 1);
        _driver.Down(3);
        ulong second = Operation.Id.Value;
        _driver.Hold(second, HoldCause.Window);
        _driver.Override(second);
        Assert.True(_driver.Start(second, 1, 1).Accepted);
        _driver.End(second, 1, true, Evidence.ObservedOff);
        _driver.Join(3, nonce: 33, boot: "b3");
        _driver.Down(3);

        Assert.False(_driver.Start(Operation.Id.Value, 1, 1).Accepted);
    }

    [Fact]
    public void All_of_it_survives_in_a_saved_state()
    {
        _driver.Set(new FencingSettings { WindowMax = 1 });
        _driver.Down(2);
        _driver.Start(Operation.Id.Value, 1, 1);
        _driver.Down(3);
        _driver.Hold(Operation.Id.Value, HoldCause.Window);

        ClusterState copy = _driver.Copy();

        Assert.Equal((HoldCause.Window, "so it is"), (copy.Operations.Last().Hold, copy.Operations.Last().HoldDetail));
        Assert.Equal(_driver.State.FencesInWindow, copy.FencesInWindow);
    }

    [Fact]
    public void A_recent_success_answers_a_request_that_looks_so_far_back_in_the_log()
    {
        _driver.Fence(3);
        ulong id = Operation.Id.Value;
        _driver.Down(3);
        _driver.Start(id, 1, 1);
        ulong ended = _driver.End(id, 1, true, Evidence.ObservedOff).Index;
        Assert.Equal(ended, Operation.ClosedIndex.Value);

        Assert.Equal(id, Tolerant(3, ended).Id);
        Assert.Equal(OutcomeCode.WrongState, Tolerant(3, ended + 1).Code);
        Assert.Equal(OutcomeCode.WrongState, Tolerant(3, ended, FenceKind.Reboot).Code);
        _driver.Join(3, nonce: 33, boot: "b3");
        Assert.NotEqual(id, Tolerant(3, ended).Id);
    }

    [Fact]
    public void A_humans_word_is_recorded_with_who_whence_and_note()
    {
        _driver.Down(3);
        _driver.Apply(new Command { FenceConfirm = new FenceConfirm { Node = 3, Who = "ann", Whence = "10.0.0.9", Note = "pulled the plug" } });

        Assert.Equal(("ann", "10.0.0.9"), (_driver.Node(3).ConfirmedBy, _driver.Node(3).ConfirmedFrom));
        ClusterEvent told = Enumerable.Range(0, _driver.State.Events.Count).Select(at => _driver.State.Events[at])
            .Single(each => each.KindCase == ClusterEvent.KindOneofCase.NodeFenced);
        Assert.Equal(("ann", "10.0.0.9", "pulled the plug"), (told.NodeFenced.Who, told.NodeFenced.Whence, told.NodeFenced.Note));
    }

    private CommandOutcome Tolerant(uint node, ulong since, FenceKind kind = FenceKind.Off) => _driver.Apply(new Command
    {
        FenceOpen = new FenceOpen { Node = node, Kind = kind, Reason = "again", Requester = "op", TolerateSinceIndex = since },
    });
}
