using Cluster.Consensus;
using Cluster.Membership.Protocol;
using Google.Protobuf;

namespace Cluster.Membership.Tests;

/// <summary>A cluster is founded anew from a copy of its state: whatever may have happened since, nothing is given away that somebody may hold, and no number is used twice.</summary>
public sealed class RefoundingTests
{
    private static readonly Founding s_next = Founding.Of(1, 77);
    private readonly StateDriver _driver = new();

    public RefoundingTests() => _driver.AllJoinAtNewestLevel();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_former_voter_is_powered_on_after_its_fence_only_if_it_is_an_initial_member_again(bool isInitialMember)
    {
        _driver.Refound(Plan() with { Voters = isInitialMember ? [new(1), new(3)] : [new(1)], Survivor = new(1) });
        _driver.Join(1, nonce: 91);
        _driver.Apply(new Command { NodeDown = new NodeDown { Node = 3, Incarnation = _driver.Life(3), FenceKind = FenceKind.Reboot } });
        FenceOperation operation = Assert.Single(_driver.State.OpenOperations);
        _driver.Start(operation.Id.Value, 1, 1);
        _driver.End(operation.Id.Value, 1, true, Evidence.ObservedOff);

        Assert.Equal(isInitialMember ? FencePhase.SwitchingOn : FencePhase.Closed, operation.Phase);
        Assert.True(_driver.Join(3, nonce: 93, boot: "b2").Accepted);
        Assert.False(_driver.Node(3).IsLeftOff);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_node_that_was_the_last_of_a_shutdown_is_fenced_like_any_other(bool wasLate)
    {
        foreach (uint node in (uint[])[1, 2])
        {
            _driver.Apply(new Command { NodeLeave = new NodeLeave { Node = node, Incarnation = _driver.Life(node), MarksStranded = true } });
        }

        _driver.Join(1, nonce: 81);
        if (wasLate)
        {
            _driver.Down(3);
        }

        Assert.True(_driver.Node(3).IsStranded);
        Survive(1);
        _driver.Join(1, nonce: 91);
        _driver.Down(3);

        Assert.Equal("n3", Assert.Single(_driver.State.OpenOperations).NodeName);
    }

    [Fact]
    public void What_a_lost_node_held_is_given_away_only_when_it_and_all_others_that_may_have_been_there_are_proven_stopped()
    {
        ulong lost = _driver.JoinGroup(3, 33).Id;
        RefoundedState begun = Survive(1);
        Assert.Equal(["n2", "n3"], begun.Unproven);
        Assert.True(_driver.Join(1, nonce: 91).Accepted);
        Assert.True(_driver.JoinGroup(1, 11).Accepted);
        _driver.Down(2);
        _driver.Down(3);
        Assert.Equal(GroupPhase.Stopped, Group("locks").Phase);

        // n2 was not in the group when the copy was made, but may have come later.
        Assert.True(_driver.Confirm(3).Accepted);
        Assert.Equal(GroupPhase.Stopped, Group("locks").Phase);
        Assert.True(_driver.Confirm(2).Accepted);
        Assert.Equal(GroupPhase.Starting, Group("locks").Phase);
        Assert.True(Group("locks").Generation.Value > Founding.GenerationsLeftOut);
        Assert.DoesNotContain(Group("locks").Members, member => member.Member.Id.Value == lost);
    }

    [Fact]
    public void A_group_that_the_copy_does_not_know_waits_too_and_has_greater_tokens_than_it_can_have_had()
    {
        Survive(1);
        _driver.Join(1, nonce: 91);
        Assert.True(_driver.JoinGroup(1, 11, group: "later").Accepted);
        _driver.Down(2);
        _driver.Down(3);
        _driver.Confirm(2);
        Assert.Equal(GroupPhase.Stopped, Group("later").Phase);

        _driver.Confirm(3);
        Assert.Equal((GroupPhase.Starting, Founding.GenerationsLeftOut + 1), (Group("later").Phase, Group("later").Generation.Value));
        Assert.True(_driver.JoinGroup(1, 12, group: "last").Accepted);
        Assert.Equal(GroupPhase.Starting, Group("last").Phase);
    }

    [Fact]
    public void Neither_another_boot_nor_the_end_of_known_processes_proves_that_a_node_holds_nothing()
    {
        ulong member = _driver.JoinGroup(3, 33).Id;
        Survive(1);
        _driver.Join(1, nonce: 91);

        // It may have booted and joined again after the copy was made.
        Assert.Equal(OutcomeCode.NotProvenStopped, _driver.Join(3, nonce: 93, boot: "b2", member).Code);
        Assert.Equal(OutcomeCode.NotProvenStopped, _driver.Join(2, nonce: 92, boot: "b2").Code);
        _driver.Down(3);
        _driver.Confirm(3);
        Assert.True(_driver.Join(3, nonce: 93, boot: "b2").Accepted);
    }

    [Fact]
    public void Where_the_copy_knows_no_group_a_node_that_may_run_joins_only_when_it_is_proven_stopped()
    {
        Survive(1);
        Assert.True(_driver.Join(1, nonce: 91).Accepted);

        // Its lock manager of before may run on: that came after the copy.
        Assert.Equal(OutcomeCode.NotProvenStopped, _driver.Join(2, nonce: 92).Code);
        Assert.Equal(OutcomeCode.NotProvenStopped, _driver.Join(2, nonce: 92, boot: "b2").Code);
        _driver.Down(2);
        Assert.Equal(OutcomeCode.NotProvenStopped, _driver.Join(2, nonce: 92, boot: "b2").Code);
        Assert.True(_driver.JoinGroup(1, 11).Accepted);
        Assert.Equal(GroupPhase.Stopped, Group("locks").Phase);
        _driver.Confirm(2);
        Assert.True(_driver.Join(2, nonce: 92).Accepted);

        // Its next life is known, and proves its end as any other.
        Assert.True(_driver.Join(2, nonce: 93).Accepted);
    }

    [Fact]
    public void A_lost_arbiter_can_be_confirmed_and_blocks_no_group_for_ever()
    {
        _driver.JoinGroup(1, 11);
        Assert.True(_driver.Configure(new NodeConfigure { Node = 3, Arbiter = true }).Accepted);
        Survive(1);
        _driver.Join(1, nonce: 91, boot: "b2");
        _driver.JoinGroup(1, 12);
        _driver.Down(2);
        _driver.Down(3);
        Assert.Equal(NodeLifeState.Down, _driver.Node(3).State);
        Assert.NotNull(_driver.State.OpenOperation(new NodeId(3), _driver.Node(3).Incarnation));
        Assert.True(_driver.Confirm(2).Accepted);
        Assert.Equal(GroupPhase.Stopped, Group("locks").Phase);
        Assert.True(_driver.Confirm(3).Accepted);
        Assert.Equal(GroupPhase.Starting, Group("locks").Phase);

        // Of its next life it is known that it holds nothing.
        Assert.True(_driver.Join(3, nonce: 93).Accepted);
        _driver.Down(3);
        Assert.Equal(NodeLifeState.Fenced, _driver.Node(3).State);
    }

    [Fact]
    public void The_survivors_own_processes_are_proven_ended_as_after_any_restart()
    {
        ulong member = _driver.JoinGroup(1, 11).Id;
        Survive(1);
        Assert.Equal(OutcomeCode.NotProvenStopped, _driver.Join(1, nonce: 91).Code);
        Assert.True(_driver.Join(1, nonce: 91, boot: "b1", member).Accepted);
    }

    [Fact]
    public void All_that_is_numbered_goes_on_above_what_can_have_been_numbered_before()
    {
        ulong epoch = _driver.State.Epoch.Value;
        EventPosition last = _driver.State.Events.Last;
        Survive(1);
        Assert.True(_driver.State.Epoch.Value > epoch && _driver.State.Events.Last > last);
        ulong life = _driver.Join(1, nonce: 91).Id;
        Assert.True(life > 1UL << Founding.IndexBits);
        Assert.True(_driver.Fence(2).Id > life);
        Assert.Equal(s_next, _driver.State.Founding);
        Assert.Equal([new NodeId(1)], _driver.State.Voters);
    }

    [Fact]
    public void A_node_that_had_left_counts_too_but_is_not_switched_off_for_what_it_may_have_done()
    {
        _driver.Leave(3);
        Survive(1);
        Assert.True(_driver.Node(3) is { State: NodeLifeState.Up, IsMaintained: true });
        _driver.Join(1, nonce: 91);
        _driver.JoinGroup(1, 11);
        _driver.Down(2);
        _driver.Down(3);
        Assert.Null(_driver.State.OpenOperation(new NodeId(3), _driver.Node(3).Incarnation));
        Assert.NotNull(_driver.State.OpenOperation(new NodeId(2), _driver.Node(2).Incarnation));
        _driver.Confirm(2);
        Assert.Equal(GroupPhase.Stopped, Group("locks").Phase);
        _driver.Confirm(3);
        Assert.Equal(GroupPhase.Starting, Group("locks").Phase);
    }

    [Fact]
    public void An_operation_that_was_switching_a_fenced_node_on_again_does_not_stand_in_the_way_of_its_next_life()
    {
        _driver.Down(3);
        FenceOperation operation = Assert.Single(_driver.State.OpenOperations);
        _driver.Start(operation.Id.Value, 1, 2);
        _driver.End(operation.Id.Value, 1, succeeded: true, Evidence.ObservedOff);
        Assert.Equal(FencePhase.SwitchingOn, operation.Phase);
        Survive(1);
        Assert.Empty(_driver.State.OpenOperations);
        _driver.Join(1, nonce: 91);
        _driver.Down(3);
        _driver.Confirm(3);
        Assert.True(_driver.Join(3, nonce: 93).Accepted);
    }

    [Fact]
    public void Whom_an_operator_vouches_for_holds_nothing_any_more_and_may_join_at_once()
    {
        _driver.JoinGroup(1, 11);
        _driver.JoinGroup(3, 33);
        RefoundedState begun = _driver.Refound(Plan() with { Stopped = [new(1), new(2), new(3)] });
        Assert.Empty(begun.Unproven);
        Assert.All(_driver.State.Nodes, node => Assert.True(node is { State: NodeLifeState.Fenced, Evidence: Evidence.ConfirmedByHuman, ConfirmedBy: "ann" }));
        Assert.Equal(GroupPhase.Empty, Group("locks").Phase);
        _driver.Join(2, nonce: 92);
        _driver.JoinGroup(2, 22);
        Assert.Equal(GroupPhase.Starting, Group("locks").Phase);
    }

    [Fact]
    public void A_word_is_not_enough_where_a_group_demands_more()
    {
        _driver.JoinGroup(3, 33, Evidence.ObservedOff);
        RefoundedState begun = _driver.Refound(Plan() with { Stopped = [new(1), new(2), new(3)] });
        Assert.Equal(["n1", "n2", "n3"], begun.Unproven);
        Assert.Equal(GroupPhase.Stopped, Group("locks").Phase);
    }

    [Fact]
    public void Equal_copies_and_plans_give_equal_states_and_other_plans_others()
    {
        _driver.JoinGroup(3, 33);
        byte[] copy = _driver.State.Save();
        Assert.Equal(Refounding.Begin(copy, Plan()).Bytes, Refounding.Begin(copy, Plan()).Bytes);
        Assert.NotEqual(Refounding.Begin(copy, Plan()).Bytes, Refounding.Begin(copy, Plan() with { Founding = Founding.Of(1, 78) }).Bytes);
    }

    [Fact]
    public void Whatever_happened_after_the_copy_its_holders_are_waited_for_and_its_numbers_are_left_out()
    {
        int refounded = 0;
        for (ulong seed = 1; seed <= 60; seed++)
        {
            ClusterState truth = new([new(new(1), "n1"), new(new(2), "n2"), new(new(3), "n3")]);
            CommandHistory history = new(seed);
            Go(truth, history, 250);
            byte[] copy = truth.Save();
            if (truth.FeatureLevel < FeatureLevels.Fencing)
            {
                continue;
            }

            Go(truth, history, 150);
            RefoundedState begun = Refounding.Begin(copy, Plan() with { Voters = [new(1)], Survivor = new(1) });
            ClusterState state = new([]);
            state.Restore(begun.Bytes, begun.Index, begun.Configuration);
            refounded++;

            Assert.True(begun.Index > truth.AppliedIndex && state.Epoch.Value > truth.Epoch.Value);
            Assert.All(truth.Groups, group => Assert.True((state.FindGroup(group.Name)?.Generation ?? state.Founding.Forgotten) > group.Generation));
            foreach (NodeRecord node in state.Nodes.Where(node => node.Id != new NodeId(1)))
            {
                Assert.True(node.State is NodeLifeState.Up or NodeLifeState.Down, $"seed {seed}: {node.Name} may run, and is {node.State}");
                Assert.All(state.Groups, group => Assert.Contains(group.Departed, departed => !departed.Clean && departed.Member.Node == node.Id && departed.Member.Incarnation == node.Incarnation));
            }
        }

        Assert.True(refounded > 20, $"only {refounded} histories came to a level from which a cluster can be founded anew");
    }

    private static void Go(ClusterState state, CommandHistory history, int commands)
    {
        for (int at = 0; at < commands; at++)
        {
            state.Apply(new LogEntry(state.AppliedIndex.Next, new Term(1), EntryKind.Command, history.Next(state).ToByteArray()), []);
        }
    }

    [Fact]
    public void When_tokens_would_come_to_an_end_nothing_begins()
    {
        _driver.JoinGroup(3, 33);
        var refusal = Assert.Throws<InvalidOperationException>(() => Refounding.Begin(_driver.State.Save(), Plan() with { Founding = Founding.Of(256, 1) }));
        Assert.Contains("tokens end", refusal.Message, StringComparison.Ordinal);
    }

    private static RefoundingPlan Plan() => new() { Founding = s_next, Voters = [new(1), new(2), new(3)], Who = "ann", AtUnixMs = 5 };

    private RefoundedState Survive(uint node) => _driver.Refound(Plan() with { Voters = [new(node)], Survivor = new(node) });

    private GroupRecord Group(string name) => _driver.State.FindGroup(name)!;
}
