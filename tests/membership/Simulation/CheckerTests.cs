using Cluster.Consensus;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Checkers;
using Cluster.Simulation.Holders;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;
using Google.Protobuf;

namespace Cluster.Simulation.Tests;

/// <summary>Each checker is shown a broken promise, by hand, and must see it.</summary>
public sealed class CheckerTests
{
    private readonly StoryWorld _story = new(3);
    private readonly World _world;

    public CheckerTests()
    {
        _story.UntilReady();
        _world = _story.World;
    }

    private Machine One => _world.Machines[0];

    private Daemon Daemon => One.Daemon!;

    [Fact]
    public void S1_an_event_that_differs_from_what_another_node_showed_is_caught()
    {
        OneTruthChecker checker = new(_world);
        checker.Observe(Daemon, Up(1, 1));
        checker.Observe(Daemon, Up(2, 2));
        checker.Observe(_world.Machines[1].Daemon!, Up(1, 1));

        Broken("S1", () => checker.Observe(_world.Machines[1].Daemon!, Up(3, 2)));
    }

    [Fact]
    public void S1_an_event_out_of_order_is_caught()
    {
        OneTruthChecker checker = new(_world);
        checker.Observe(Daemon, Up(2, 2));

        Broken("S1", () => checker.Observe(Daemon, Up(1, 1)));
    }

    [Fact]
    public void S2_a_node_that_is_declared_down_while_it_holds_its_lease_is_caught()
    {
        LeaseChecker checker = new(_world, _world.Checks.Facts);

        Broken("S2", () => checker.EventSeen(Daemon, Down(1, Daemon.Core.Incarnation.Value), first: true));
    }

    [Fact]
    public void S2_a_grant_on_behalf_of_a_life_that_is_down_is_caught()
    {
        ToyLockHolder holder = One.Holders[0];
        One.PowerOff("test");
        LeaseChecker checker = new(_world, _world.Checks.Facts);
        checker.EventSeen(_world.Machines[1].Daemon!, Down(1, holder.Incarnation.Value), first: true);

        Broken("S2", () => checker.Granted(holder, 0, 1));
    }

    [Fact]
    public void S3_a_start_without_a_member_that_lives_is_caught()
    {
        FenceBeforeRecoverChecker checker = new(_world, _world.Checks.Facts);
        ToyLockHolder holder = One.Holders[0];
        GroupStartEvent start = new() { Group = holder.Group, Generation = 9 };
        start.Departed.Add(new GroupMemberInfo { Member = holder.Id.Value, Endpoint = holder.Endpoint, Node = 1 });

        Broken("S3", () => checker.EventSeen(Daemon, new ClusterEvent { Index = 99, Ordinal = 1, GroupStart = start }, first: true));
    }

    [Fact]
    public void S4_a_node_that_counts_as_fenced_though_nobody_observed_it_is_caught()
    {
        IntentChecker checker = new(_world, _world.Checks.Facts);
        NodeFencedEvent fenced = new() { Node = 1, Name = "n1", Incarnation = Daemon.Core.Incarnation.Value, Evidence = Evidence.ObservedOff };

        Broken("S4", () => checker.EventSeen(Daemon, new ClusterEvent { Index = 99, Ordinal = 1, NodeFenced = fenced }, first: true));
    }

    [Fact]
    public void S4_an_action_without_a_committed_attempt_is_caught()
    {
        IntentChecker checker = new(_world, _world.Checks.Facts);
        Membership.FenceOrder order = new(new Membership.OperationId(7), 1, "n1", 1, AttemptAction.SwitchOff, TimeSpan.FromSeconds(1));

        Broken("S4", () => checker.PowerActing(order, Daemon, One));
    }

    [Fact]
    public void L3_one_of_two_that_has_the_other_switched_off_though_it_speaks_again_is_caught()
    {
        StaleOrderChecker checker = new(_world);
        Machine leader = _story.Leader;
        Daemon follower = _story.Follower.Daemon!;
        Membership.FenceOrder order = new(default, 1, leader.Name, 1, AttemptAction.SwitchOff, TimeSpan.FromSeconds(1));
        checker.Ordered(order, follower);
        checker.Asking(order, follower, leader);

        _world.RunUntil(_world.Now + SimTime.Seconds(1));

        Broken("L3", () => checker.Asking(order, follower, leader));
    }

    [Fact]
    public void S5_a_life_that_comes_back_is_caught()
    {
        DeadStaysDeadChecker checker = new(_world);
        checker.EventSeen(Daemon, Up(1, 5), first: true);
        checker.EventSeen(Daemon, Down(1, 5), first: true);

        Broken("S5", () => checker.EventSeen(Daemon, Up(1, 5), first: true));
    }

    [Fact]
    public void S6_a_token_that_does_not_grow_is_caught()
    {
        TokenChecker checker = new(_world);
        checker.Granted(One.Holders[0], 0, 8);
        checker.Granted(One.Holders[0], 1, 8);

        Broken("S6", () => checker.Granted(One.Holders[0], 0, 8));
    }

    [Fact]
    public void S7_a_vote_and_an_acknowledgement_ahead_of_the_disk_are_caught()
    {
        DurabilityChecker checker = new(_world);
        Term term = One.Disk.SyncedLog.HardState.Term;
        LogIndex beyond = One.Disk.SyncedLog.LastIndex.Next;

        Broken("S7", () => checker.Sending(Daemon, RaftMessage.VoteResponse(new NodeId(1), new NodeId(2), term.Next, granted: true)));
        Broken("S7", () => checker.Sending(Daemon, RaftMessage.AppendResponse(new NodeId(1), new NodeId(2), term, beyond)));
    }

    [Fact]
    public void S7_an_entry_that_no_majority_has_on_disk_is_caught()
    {
        CommittedLogChecker checker = new(_world);

        Daemon leader = _world.Machines.Select(machine => machine.Daemon!).First(daemon => daemon.Leads);
        checker.Observe(leader, new LogEntry(new LogIndex(1), new Term(99), EntryKind.Barrier, default));

        Broken("S7", () => checker.Written(leader));
    }

    [Fact]
    public void S8_a_second_holder_is_caught()
    {
        ToyLockHolder? holder = null;
        _story.Until("somebody holds a lock", () => (holder = _world.Machines.SelectMany(machine => machine.Holders).FirstOrDefault(h => h.Holds(0))) is not null);
        ToyLockHolder other = _world.Machines.SelectMany(machine => machine.Holders).First(h => h != holder && h.Group == holder!.Group);

        Broken("S8", () => new ExclusionChecker(_world, _world.Checks.Facts).Granted(other, 0, 1));
    }

    [Fact]
    public void A_read_that_does_not_show_what_others_were_told_is_caught()
    {
        ReadChecker checker = new(_world);
        checker.Answered(Daemon, checker.Told);
        checker.Acknowledged(Daemon.Core.State.AppliedIndex.Next);

        Broken("linearizability", () => checker.Answered(Daemon, checker.Told));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_node_that_is_added_with_a_token_after_it_was_revoked_is_caught_though_all_is_committed_at_once(bool isRevokedBefore)
    {
        ulong seed = 1;
        while (new SeedPlan(seed).Fleet.Spares == 0)
        {
            seed++;
        }

        JoinTokenChecker checker = new(new World(new SeedPlan(seed), Mutant.None, lines: 0));
        Command revoke = new() { TokenRevoke = new TokenRevoke { Id = "t", Who = "ann" } };
        Command add = new() { AtUnixMs = 5, NodeAdd = new NodeAdd { Name = "n4", Token = "t" } };
        Commit(1, new Command { TokenIssue = new TokenIssue { Id = "t", ExpiresAtUnixMs = 9, Uses = 1, Who = "ann" } });
        Commit(2, isRevokedBefore ? revoke : add);
        Commit(3, isRevokedBefore ? add : revoke);
        ClusterEvent added = new() { Index = isRevokedBefore ? 3UL : 2UL, Ordinal = 1, NodeAdded = new NodeAddedEvent { Node = 4, Name = "n4" } };

        if (isRevokedBefore)
        {
            Broken("join tokens", () => checker.EventSeen(Daemon, added, first: true));
        }
        else
        {
            checker.EventSeen(Daemon, added, first: true);
        }

        void Commit(ulong index, Command command) =>
            checker.Committed(Daemon, new LogEntry(new LogIndex(index), new Term(1), EntryKind.Command, command.ToByteArray()), first: true);
    }

    [Theory]
    [InlineData(1, 2, true)]
    [InlineData(1, 16, true)]
    [InlineData(1, 26, false)]
    [InlineData(15, 16, false)]
    [InlineData(25, 26, false)]
    public void A_second_operation_that_begins_is_caught_where_the_level_stands_before_the_first_and_the_settings_before_it_though_all_is_committed_at_once(
        ulong raisedAt, ulong setAt, bool isCaught)
    {
        One.PowerOff("test");
        Daemon at = _world.Machines[1].Daemon!;
        Membership.FenceOperation? operation = null;
        _story.Until("n1 is being fenced", () => (operation = at.Core.State.Operations.FirstOrDefault(o => o.Attempts.Count > 0)) is not null);
        FenceLog fences = new(_ => { });
        FenceOpenedEvent opened = new() { Operation = operation!.Id.Value, Node = 1, Requester = operation.Requester };
        fences.Observe(new ClusterEvent { FenceOpened = opened }, _world.Now);
        GovernorChecker checker = new(_world, fences);
        Command raise = new() { FeatureRaise = new FeatureRaise { Level = Membership.FeatureLevels.Fencing } };
        Settings settings = new() { Fencing = new FencingSettings { WindowMs = 60_000, WindowMax = 1 } };
        FenceAttemptStartedEvent started = new() { Operation = operation!.Id.Value, Attempt = 1, Node = 1, Name = "n1", Action = AttemptAction.SwitchOff };
        ClusterEvent[] events =
        [
            new() { Index = 10, Ordinal = 1, FenceAttemptStarted = started },
            new() { Index = 20, Ordinal = 1, FenceAttemptStarted = started },
            new() { Index = setAt, Ordinal = 1, SettingsChanged = new SettingsChangedEvent { Version = 1, Settings = settings } },
        ];

        checker.Committed(at, new LogEntry(new LogIndex(raisedAt), new Term(1), EntryKind.Command, raise.ToByteArray()), first: true);
        if (isCaught)
        {
            Broken("governor", ShowAll);
        }
        else
        {
            ShowAll();
        }

        void ShowAll()
        {
            foreach (ClusterEvent shown in events.OrderBy(shown => shown.Index))
            {
                checker.EventSeen(at, shown, first: true);
            }
        }
    }

    [Theory]
    [InlineData("unreachable", false, 1, true)]
    [InlineData("unreachable", true, 1, false)]
    [InlineData("unreachable", false, -1, false)]
    [InlineData("unknown", false, 1, false)]
    public void An_attempt_beyond_as_many_as_may_fail_is_caught_unless_an_operator_let_it_go_on_or_the_executor_was_lost(
        string failure, bool isReleased, long proposedMsAfterFailure, bool isCaught)
    {
        GovernorChecker checker = new(_world, new FenceLog(_ => { }));
        Command raise = new() { FeatureRaise = new FeatureRaise { Level = Membership.FeatureLevels.Fencing } };
        checker.Committed(Daemon, new LogEntry(new LogIndex(5), new Term(1), EntryKind.Command, raise.ToByteArray()), first: true);
        Settings settings = new() { Fencing = new FencingSettings { AttemptsMax = 1 } };
        Show(new ClusterEvent { Index = 6, SettingsChanged = new SettingsChangedEvent { Version = 1, Settings = settings } });
        Show(new ClusterEvent { Index = 7, FenceAttemptEnded = new FenceAttemptEndedEvent { Operation = 3, Attempt = 1, Action = AttemptAction.SwitchOff, Failure = failure } });
        if (isReleased)
        {
            Show(new ClusterEvent { Index = 8, FenceReleased = new FenceReleasedEvent { Operation = 3, Who = "ann", Reason = "mended" } });
        }

        ClusterEvent next = new()
        {
            Index = 9,
            AtUnixMs = Machines.Daemon.WallClockMs(_world.Now) + proposedMsAfterFailure,
            FenceAttemptStarted = new FenceAttemptStartedEvent { Operation = 3, Attempt = 2, Action = AttemptAction.SwitchOff },
        };
        if (isCaught)
        {
            Broken("governor", () => Show(next));
        }
        else
        {
            Show(next);
        }

        void Show(ClusterEvent clusterEvent) => checker.EventSeen(Daemon, clusterEvent, first: true);
    }

    [Fact]
    public void L3_a_healthy_node_that_is_declared_down_is_caught()
    {
        ulong seed = 1;
        while (new SeedPlan(seed).Class != SeedClass.Stalls)
        {
            seed++;
        }

        World world = new(new SeedPlan(seed), Mutant.None, lines: 0);
        StallChecker checker = new(world);

        Broken("L3", () => checker.EventSeen(Daemon, Down(1, 5), first: true));
    }

    [Fact]
    public void L1_a_cluster_without_a_majority_is_caught()
    {
        CutEverything();

        ViolationException violation = Assert.Throws<ViolationException>(() => new Worlds.Recovery(_world).Run());

        Assert.Equal("L1", violation.Rule);
    }

    private void CutEverything()
    {
        foreach (Machine from in _world.Machines)
        {
            foreach (Machine to in _world.Machines)
            {
                _world.Network.Cut(from.Number, to.Number);
            }
        }

        _world.RunUntil(_world.Now + SimTime.Seconds(2));
    }

    private static void Broken(string rule, Action act) => Assert.Equal(rule, Assert.Throws<ViolationException>(act).Rule);

    private static ClusterEvent Up(ulong index, ulong incarnation) => new()
    {
        Index = index,
        Ordinal = 1,
        NodeUp = new NodeUpEvent { Node = 1, Name = "n1", Incarnation = incarnation },
    };

    private static ClusterEvent Down(uint node, ulong incarnation) => new()
    {
        Index = 1_000_000,
        Ordinal = 1,
        NodeDown = new NodeDownEvent { Node = node, Name = $"n{node}", Incarnation = incarnation },
    };
}
