using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>Empty groups are forgotten, and their generations still grow (S6).</summary>
public sealed class ForgottenGroupTests
{
    private StateDriver _driver = NewDriver();
    private int _names;

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 1)]
    public void A_group_that_returns_continues_its_generations(bool isMutant, ulong next)
    {
        _driver.State.ForgettingMutations = isMutant ? ForgettingMutations.DropGenerationWithGroup : default;
        Assert.Equal(1ul, UseAndForget("locks"));
        Assert.Empty(_driver.State.Groups);
        Assert.Equal(next, UseAndForget("locks"));
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(false, "failed held used")]
    [InlineData(true, "used")]
    public void A_group_with_a_member_a_holder_or_an_unfenced_node_is_kept(bool isMutant, string kept)
    {
        _driver.State.ForgettingMutations = isMutant ? ForgettingMutations.ForgetAwaitingGroup : default;
        _driver.JoinGroup(1, 11, group: "used");
        ulong member = _driver.JoinGroup(2, 22, group: "held").Id;
        _driver.Apply(new Command { GroupLeave = new GroupLeave { Group = "held", Member = member, Holders = { 77 } } });
        _driver.JoinGroup(3, 33, group: "failed");
        _driver.Down(3);
        Use("empty");

        Forget("used", "held", "failed", "empty", "empty", "unknown");

        Assert.Equal(kept, string.Join(' ', _driver.State.Groups.Select(group => group.Name)));
    }

    [Fact]
    public void Below_the_level_nothing_is_forgotten()
    {
        _driver = new StateDriver();
        _driver.AllJoin();
        _driver.Apply(new Command { FeatureRaise = new FeatureRaise { Level = FeatureLevels.Tolerance - 1 } });
        Use("locks");
        Assert.Equal(OutcomeCode.Malformed, Forget("locks").Code);
    }

    [Fact]
    public void First_use_does_not_take_the_name_of_another_programs_forgotten_group()
    {
        UseAndForget("locks");
        Command join = Join("locks", _driver.Life(1));
        (join.GroupJoin.Kind, join.GroupJoin.RequiresKind) = ("lockd", true);

        Assert.Equal(OutcomeCode.Conflict, _driver.Apply(join).Code);
        Assert.Empty(_driver.State.Groups);
    }

    [Fact]
    public void Many_names_take_bounded_space_and_a_busy_one_costs_the_others_no_generations()
    {
        ulong busy = Enumerable.Range(0, 100).Max(_ => UseAndForget("busy"));
        ulong first = UseAndForget("first");
        Overflow();
        Overflow();

        byte[] bytes = _driver.Copy().Save();
        Assert.InRange(SavedState.Parser.ParseFrom(bytes).ForgottenGroups.Count, 1, ForgottenGroups.MaxTombstones);
        _driver.State.Restore(bytes, _driver.State.AppliedIndex);
        Assert.InRange(UseAndForget("first"), first + 1, first + 2);
        Assert.Equal(busy + 1, UseAndForget("busy"));
    }

    [Fact]
    public void A_restore_leaves_out_generations_above_the_floor_for_every_name()
    {
        Use("listed");
        Overflow();
        Overflow();
        ulong floor = UseAndForget("forgotten") - 1;
        Assert.Equal(2ul, floor);

        NodeId[] all = [new(1), new(2), new(3)];
        _driver.Refound(new() { Founding = Founding.Of(1, 7), Voters = all, Stopped = all, Who = "ann", AtUnixMs = 5 });
        _driver.Join(1, nonce: 91);

        ulong next = floor + Founding.GenerationsLeftOut + 1;
        Assert.Equal((next, next, next + 1), (Use("listed"), Use("unknown"), Use("forgotten")));
    }

    [Fact]
    public void The_leader_forgets_a_burst_at_once_and_the_rest_when_it_has_stayed_empty()
    {
        NodeDriver leader = new();
        leader.Join(2);
        leader.Join(3);
        Run(TimeSpan.FromSeconds(1));
        for (int at = 0; at < EmptyGroupWatch.MaxListed + 100; at++)
        {
            JoinAndLeave($"g{at}");
        }

        Run(EmptyGroupWatch.ListedFor / 2);
        Assert.Equal(EmptyGroupWatch.MaxListed, leader.Node.State.Groups.Count);
        string again = leader.Node.State.Groups.First().Name;
        JoinAndLeave(again);
        Run(EmptyGroupWatch.ListedFor * 0.75);
        Assert.Equal(again, Assert.Single(leader.Node.State.Groups).Name);
        Run(EmptyGroupWatch.ListedFor / 2);
        Assert.Empty(leader.Node.State.Groups);

        void Run(TimeSpan span) => leader.Run(span, () => leader.Hear(2, 3));

        void JoinAndLeave(string group)
        {
            leader.Commit(Join(group, leader.Node.Incarnation.Value));
            leader.Commit(Leave(leader.Node.State.FindGroup(group)!));
        }
    }

    private static StateDriver NewDriver()
    {
        StateDriver driver = new();
        driver.AllJoinAtNewestLevel();
        return driver;
    }

    private static Command Join(string group, ulong incarnation) => new()
    {
        GroupJoin = new() { Group = group, Node = 1, Incarnation = incarnation, RequiredEvidence = Evidence.ConfirmedByHuman },
    };

    private static Command Leave(GroupRecord group) =>
        new() { GroupLeave = new GroupLeave { Group = group.Name, Member = group.Members.Single().Member.Id.Value } };

    private CommandOutcome Forget(params string[] groups) =>
        _driver.Apply(new Command { GroupForget = new GroupForget { Groups = { groups } } });

    /// <returns>The generation that the member had.</returns>
    private ulong Use(string name)
    {
        _driver.Apply(Join(name, _driver.Life(1)));
        GroupRecord group = _driver.State.FindGroup(name)!;
        _driver.Apply(Leave(group));
        return group.Generation.Value;
    }

    private ulong UseAndForget(string name)
    {
        ulong generation = Use(name);
        Assert.True(Forget(name).Accepted);
        return generation;
    }

    private void Overflow()
    {
        for (int at = 0; at <= ForgottenGroups.MaxTombstones; at++)
        {
            UseAndForget($"job-{_names++}");
        }
    }
}
