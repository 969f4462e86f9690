using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>Two voters, n1 (this node) and n2; n3 has left. The one that proves the other off goes on alone.</summary>
public sealed class TwoNodeTests
{
    internal static readonly QuorumPolicy Two = new() { TwoNode = true, TwoNodeDelay = TimeSpan.FromSeconds(5) };
    internal static readonly AttemptOutcome Off = new(true, Evidence.ObservedOff, "", "it is off", "bmc", TimeSpan.FromSeconds(1));

    [Fact]
    public void The_silent_peer_is_proven_off_and_then_this_node_goes_on_alone_and_records_it()
    {
        NodeDriver driver = Pair(Two);
        Incarnation life = driver.Node.State.FindNode("n2")!.Incarnation;
        driver.Commit(new Command
        {
            GroupJoin = new GroupJoin { Group = "g", Node = 2, Incarnation = life.Value, RequiredEvidence = Evidence.ObservedOff, Nonce = 1 },
        });
        Lose(driver);
        driver.Run(2 * driver.Timing.LeaseBound);

        FenceOrder order = Assert.Single(driver.Orders);
        Assert.Equal((default(OperationId), 1U, "n2", 1, AttemptAction.SwitchOff), (order.Operation, order.Attempt, order.Target, order.Level, order.Action));
        Assert.Empty(driver.Log.WentAlone);
        Assert.Contains("proof that n2 is off: attempt 1 is in progress", driver.Node.WaitsFor(driver.Node.State.FindGroup("g")!, driver.Now));

        driver.Node.AttemptFinished(default, 1, Off, driver.Now);
        driver.Run(TimeSpan.FromSeconds(0.5));

        Assert.Equal([new NodeId(2)], driver.Log.WentAlone);
        Assert.True(driver.Node.IsQuorate(driver.Now));
        FenceOperation operation = Assert.Single(driver.Node.State.Operations);
        FenceAttempt attempt = operation.Attempts[0];
        Assert.Equal((life, Evidence.ObservedOff), (operation.Incarnation, operation.Evidence));
        Assert.Equal((new NodeId(1), true, "it is off", "bmc", 1000L), (attempt.Executor, attempt.Succeeded, attempt.Detail, attempt.Device, attempt.TookMs));
        Assert.True(Assert.Single(driver.Proposed, command => command.FenceAttemptStart?.Action == AttemptAction.SwitchOff).FenceAttemptStart.IntentWasLocal);
        Assert.Equal((NodeLifeState.Fenced, GroupPhase.Empty), (driver.StateOf(2), driver.Node.State.FindGroup("g")!.Phase));

        // What was done once is not done again; what remains is to switch it on.
        Assert.Equal([AttemptAction.SwitchOff, AttemptAction.SwitchOn], driver.Orders.Select(each => each.Action));
        Assert.Equal("", driver.Node.StandoffState(driver.Now));
    }

    [Fact]
    public void The_agent_is_not_called_before_the_intent_is_on_disk()
    {
        NodeDriver driver = Pair(Two);
        driver.Log.IsSyncing = false;
        Lose(driver);
        driver.Run(TimeSpan.FromSeconds(3));
        Assert.Equal(new Standoff(new NodeId(2), 1), Assert.Single(driver.Log.Noted));
        Assert.Empty(driver.Orders);

        driver.Log.Sync();
        driver.Run(TimeSpan.FromSeconds(0.1));

        Assert.Single(driver.Orders);
    }

    [Fact]
    public void While_a_lease_of_the_peer_may_last_nothing_is_begun()
    {
        NodeDriver driver = Pair(Two);
        Lose(driver);
        driver.Run(driver.Timing.LeaseBound - TimeSpan.FromMilliseconds(20));

        Assert.Empty(driver.Log.Noted);
    }

    [Fact]
    public void The_side_that_is_not_favoured_waits_for_its_turn()
    {
        NodeDriver driver = Pair(Two with { TwoNodeFavoured = new NodeId(2) });
        Lose(driver);
        driver.Run(driver.Timing.LeaseBound + TimeSpan.FromSeconds(4.8));
        Assert.Empty(driver.Log.Noted);
        Assert.Contains("the other node is favoured and may fence first", driver.Node.StandoffState(driver.Now), StringComparison.Ordinal);

        driver.Run(TimeSpan.FromSeconds(0.4));

        Assert.Single(driver.Orders);
    }

    [Theory]
    [InlineData("", "1", "10", 1U, true)]
    [InlineData("weight", "10", "5", 2U, true)]
    [InlineData("weight", "5", "10", 1U, false)]
    [InlineData("weight", "5", "5", 2U, false)]
    [InlineData("weight", "much", "1", 1U, false)]
    public void The_side_that_counts_more_has_the_first_turn_and_of_equals_the_favoured_one(string label, string own, string peers, uint favoured, bool isFirst)
    {
        QuorumPolicy policy = Two with { TwoNodePriority = label, TwoNodeFavoured = new NodeId(favoured) };
        NodeDriver driver = Pair(policy);
        Weigh(driver, 1, own);
        Weigh(driver, 2, peers);
        (NodeRecord one, NodeRecord other) = (driver.Node.State.FindNode("n1")!, driver.Node.State.FindNode("n2")!);
        Assert.Equal((isFirst, !isFirst), (FirstTurn.IsOf(one, other, policy), FirstTurn.IsOf(other, one, policy)));
        Lose(driver);
        driver.Run(2 * driver.Timing.LeaseBound);
        Assert.Equal(isFirst ? 1 : 0, driver.Orders.Count);

        driver.Run(policy.TwoNodeDelay);
        Assert.Equal("n2", driver.Orders[0].Target);
    }

    [Fact]
    public void A_node_that_has_just_booted_waits_for_its_peer()
    {
        NodeDriver driver = Pair(Two);
        driver.Log.IsInStep = false;
        Lose(driver);
        driver.Run(TimeSpan.FromMinutes(1));

        Assert.Empty(driver.Log.Noted);
        Assert.Contains("has not connected to it since it started", driver.Node.StandoffState(driver.Now), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, 0UL, false)]
    [InlineData(1, 42UL, true)]
    [InlineData(1, 43UL, false)]
    [InlineData(3, 0UL, true)]
    public void A_node_of_a_cluster_that_is_not_assembled_waits_too_unless_both_have_committed_an_attempt_on_the_other(int executor, ulong process, bool acts)
    {
        NodeDriver driver = Pair(Two);
        Elsewhere elsewhere = driver.Elsewhere();
        elsewhere.Join(2);
        elsewhere.Apply(new Command { ClusterAssemble = new ClusterAssemble { Who = "ann", Incarnations = { elsewhere.Life(2) } } });
        elsewhere.Down(1);
        if (executor > 0)
        {
            elsewhere.Down(2);
            ulong life = executor == 3 ? elsewhere.Join(3).Value : 0;
            ulong operation = elsewhere.State.OpenOperations.First(open => open.Node == new NodeId(2)).Id.Value;
            elsewhere.Apply(new Command
            {
                FenceAttemptStart = new FenceAttemptStart
                {
                    Operation = operation, Attempt = 1, Executor = (uint)executor, ExecutorIncarnation = life, ExecutorNonce = process, Level = 1, Action = AttemptAction.SwitchOff,
                },
            });
        }

        // It becomes a member only now.
        elsewhere.Join(1);
        Lose(driver);
        driver.Restore(elsewhere);
        Assert.False(driver.Node.State.IsAssembled(driver.Node.Incarnation));
        driver.Run(TimeSpan.FromMinutes(1));

        Assert.False(driver.Node.State.IsAssembled(driver.Node.Incarnation));
        Assert.Equal(acts, driver.Log.Noted.Count > 0);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_peer_that_is_heard_before_the_agent_was_called_is_spared(bool byEngine)
    {
        NodeDriver driver = Pair(Two);
        driver.Log.IsSyncing = false;
        Lose(driver);
        driver.Run(TimeSpan.FromSeconds(2));
        Assert.Single(driver.Log.Noted);

        if (byEngine)
        {
            driver.Node.Receive(RaftMessage.PreVoteResponse(new NodeId(2), new NodeId(1), new Term(1), false), driver.Now);
        }
        else
        {
            driver.Receive(new Ping(new NodeId(2), new NodeId(1), new NodeId(2), 1));
        }

        driver.Log.Sync();
        driver.Run(TimeSpan.FromSeconds(0.2));

        Assert.True(driver.Log.Noted[^1].IsNone);
        Assert.Empty(driver.Orders);
    }

    [Fact]
    public void A_node_that_was_stalled_itself_begins_to_count_anew()
    {
        NodeDriver driver = Pair(Two);
        Lose(driver);
        driver.Stall(TimeSpan.FromSeconds(30));
        driver.Run(driver.Timing.LeaseBound - TimeSpan.FromMilliseconds(20));

        Assert.Empty(driver.Log.Noted);
    }

    [Fact]
    public void After_a_failure_it_is_tried_again_under_a_new_number()
    {
        NodeDriver driver = Pair(Two);
        Lose(driver);
        driver.Run(TimeSpan.FromSeconds(2));
        driver.Node.AttemptFinished(default, 1, new AttemptOutcome(false, Evidence.None, "unreachable", "no answer", "bmc", default), driver.Now);
        driver.Run(TimeSpan.FromSeconds(0.5));
        Assert.Single(driver.Orders);
        Assert.Contains("attempt 1 failed: no answer", driver.Node.StandoffState(driver.Now), StringComparison.Ordinal);

        driver.Run(TimeSpan.FromSeconds(1));

        Assert.Equal([1U, 2U], driver.Orders.Select(order => order.Attempt));
        driver.Node.AttemptFinished(default, 1, Off, driver.Now);
        driver.Run(TimeSpan.FromSeconds(0.1));
        Assert.Empty(driver.Log.WentAlone);
    }

    [Fact]
    public void An_attempt_that_is_never_reported_counts_as_failed()
    {
        NodeDriver driver = Pair(Two);
        Lose(driver);
        driver.Run(TimeSpan.FromSeconds(30));

        Assert.Equal([1U, 2U], driver.Orders.Select(order => order.Attempt));
    }

    [Theory]
    [InlineData(Evidence.FabricCut)]
    [InlineData(Evidence.LeaseExpired)]
    [InlineData(Evidence.None)]
    public void What_does_not_prove_it_stopped_is_not_enough(Evidence evidence)
    {
        NodeDriver driver = Pair(Two);
        Lose(driver);
        driver.Run(TimeSpan.FromSeconds(2));

        driver.Node.AttemptFinished(default, 1, Off with { Evidence = evidence }, driver.Now);
        driver.Run(TimeSpan.FromSeconds(0.3));

        Assert.Empty(driver.Log.WentAlone);
    }

    [Fact]
    public void A_peer_that_spoke_between_the_intent_and_its_end_is_proven_off_once_more()
    {
        NodeDriver driver = Pair(Two);
        Lose(driver);
        driver.Run(TimeSpan.FromSeconds(2));
        driver.Receive(new Ping(new NodeId(2), new NodeId(1), new NodeId(2), 1));
        driver.Log.RefusesAlone = "it was heard";

        driver.Node.AttemptFinished(default, 1, Off, driver.Now);
        driver.Run(TimeSpan.FromSeconds(2));
        Assert.Equal([1U, 2U], driver.Orders.Select(order => order.Attempt));

        driver.Log.RefusesAlone = "";
        driver.Node.AttemptFinished(default, 2, Off, driver.Now);
        driver.Run(TimeSpan.FromSeconds(0.3));
        Assert.Single(driver.Log.WentAlone);
        Assert.Equal(NodeLifeState.Fenced, driver.StateOf(2));
    }

    [Fact]
    public void Patience_that_was_promised_is_kept_and_then_it_goes_on()
    {
        NodeDriver driver = Pair(Two);
        Lose(driver);
        driver.Run(TimeSpan.FromSeconds(2));
        driver.Log.RefusesAlone = "not yet";
        driver.Node.AttemptFinished(default, 1, Off, driver.Now);
        driver.Run(TimeSpan.FromSeconds(1));
        Assert.Contains("continuing without n2, which is proven off (not yet)", driver.Node.StandoffState(driver.Now), StringComparison.Ordinal);

        driver.Log.RefusesAlone = "";
        driver.Run(TimeSpan.FromSeconds(0.1));

        Assert.Single(driver.Log.WentAlone);
    }

    [Fact]
    public void The_peer_that_comes_back_learns_and_then_votes_again()
    {
        NodeDriver driver = Pair(Two);
        Lose(driver);
        driver.Run(TimeSpan.FromSeconds(2));
        driver.Node.AttemptFinished(default, 1, Off, driver.Now);
        driver.Run(TimeSpan.FromSeconds(0.3));
        Assert.Equal("voters 1, learners 2 3", driver.Log.Configuration.ToString());

        driver.Commit(new Command { NodeJoin = new NodeJoin { Node = 2, Name = "n2", Nonce = 999, BootId = "again", FeatureLevel = FeatureLevels.Understood } });
        driver.Log.Silent.Remove(new NodeId(2));
        driver.Run(TimeSpan.FromSeconds(0.3), () => driver.Hear(2));

        Assert.Equal("voters 1 2, learners 3", driver.Log.Configuration.ToString());
        Assert.True(driver.Node.State.IsAssembled(driver.Node.State.FindNode("n2")!.Incarnation));
    }

    [Theory]
    [InlineData("off")]
    [InlineData("maintenance")]
    [InlineData("quorum")]
    [InlineData("three")]
    public void Otherwise_nothing_is_done(string why)
    {
        NodeDriver driver = Pair(why == "off" ? Two with { TwoNode = false, WaitForAll = true } : Two);
        if (why == "maintenance")
        {
            driver.Commit(new Command { RequiredLevel = 3, NodeConfigure = new NodeConfigure { Node = 2, Maintenance = true, Who = "ann" } });
        }

        if (why == "three")
        {
            driver.Log.Configure(new ClusterConfiguration([new(1), new(2), new(3)]));
        }

        if (why == "quorum")
        {
            driver.Run(TimeSpan.FromSeconds(0.3), () => driver.Hear(2));
        }
        else
        {
            Lose(driver);
            driver.Run(TimeSpan.FromSeconds(20));
        }

        Assert.Empty(driver.Log.Noted);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_peer_whose_vote_is_the_majority_by_itself_is_not_switched_off_as_this_node_could_not_go_on_without_it(bool isChanging)
    {
        NodeDriver driver = Pair(Two);
        SortedDictionary<NodeId, int> heavy = new() { [new(1)] = 1, [new(2)] = 3 };
        Lose(driver);
        driver.Log.Configure(
            isChanging ? new ClusterConfiguration([new(1), new(2)], [new(1), new(2)], [new(3)], outgoingVotes: heavy)
                : new ClusterConfiguration([new(1), new(2)], learners: [new(3)], votes: heavy));
        driver.Run(TimeSpan.FromSeconds(20));
        Assert.Empty(driver.Log.Noted);
        Assert.Contains("it has a majority of the votes by itself", driver.Node.StandoffState(driver.Now), StringComparison.Ordinal);
        Assert.Contains("n2 has a majority of the votes by itself", driver.Confirm(2, Incarnation.None), StringComparison.Ordinal);

        driver.Log.Configure(new ClusterConfiguration([new(1), new(2)], learners: [new(3)]));
        driver.Run(TimeSpan.FromSeconds(1));

        Assert.Single(driver.Orders);
    }

    [Fact]
    public void A_leader_has_the_peer_that_can_t_join_switched_off_only_once_the_peers_vote_is_no_majority_by_itself()
    {
        NodeDriver driver = Pair(Two);
        driver.Commit(new Command { RequiredLevel = 3, NodeConfigure = new NodeConfigure { Node = 2, Votes = 3, Who = "ann" } });
        driver.Run(TimeSpan.FromSeconds(0.5), () => driver.Hear(2));
        Assert.Equal(3, driver.Log.Configuration.VotesOf(new NodeId(2)));
        driver.Commit(new Command
        {
            NodeDown = new NodeDown { Node = 2, Incarnation = driver.Node.State.FindNode("n2")!.Incarnation.Value, Reason = "gone", FenceKind = FenceKind.Reboot },
        });
        driver.Run(TimeSpan.FromSeconds(0.5));
        Assert.Empty(driver.Orders);

        // It votes for this one all the same: what its vote counts can be changed.
        driver.Commit(new Command { RequiredLevel = 3, NodeConfigure = new NodeConfigure { Node = 2, Votes = 1, Who = "ann" } });
        driver.Run(TimeSpan.FromSeconds(0.5));

        Assert.Equal(1, driver.Log.Configuration.VotesOf(new NodeId(2)));
        Assert.Equal("n2", Assert.Single(driver.Orders).Target);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_peer_in_maintenance_is_proven_off_if_an_operator_asked_for_it_before_it_fell_silent(bool isAskedFor)
    {
        NodeDriver driver = Pair(Two);
        driver.Commit(new Command { RequiredLevel = 3, NodeConfigure = new NodeConfigure { Node = 2, Maintenance = true, Who = "ann" } });
        if (isAskedFor)
        {
            driver.Commit(new Command { FenceOpen = new FenceOpen { Node = 2, Kind = FenceKind.Off, Reason = "sick", Requester = "ann" } });
        }

        Lose(driver);
        driver.Run(TimeSpan.FromSeconds(5));

        Assert.Equal(isAskedFor ? 1 : 0, driver.Orders.Count(order => order.Operation == default));
    }

    [Fact]
    public void A_peer_that_went_into_maintenance_while_it_was_being_switched_off_is_still_proven_off()
    {
        NodeDriver driver = Pair(Two);
        ulong incarnation = driver.Node.State.FindNode("n2")!.Incarnation.Value;
        driver.Commit(new Command { NodeDown = new NodeDown { Node = 2, Incarnation = incarnation, Reason = "silent" } });
        driver.Commit(new Command { RequiredLevel = 3, NodeConfigure = new NodeConfigure { Node = 2, Maintenance = true, Who = "ann" } });
        driver.Run(TimeSpan.FromSeconds(0.3), () => driver.Hear(2));
        Assert.NotNull(driver.Node.State.OpenOperations.Single().Running);

        Lose(driver);
        driver.Run(TimeSpan.FromSeconds(5));

        Assert.Equal(1, driver.Orders.Count(order => order.Operation == default));
    }

    [Fact]
    public void What_a_former_life_noted_is_withdrawn_when_the_two_have_met()
    {
        NodeDriver driver = Pair(Two);
        driver.Log.NoteStandoff(new Standoff(new NodeId(2), 7), driver.Now);

        driver.Run(TimeSpan.FromSeconds(0.2), () => driver.Hear(2));
        Assert.True(driver.Log.Noted[^1].IsNone);

        driver.Log.NoteStandoff(new Standoff(new NodeId(2), 7), driver.Now);
        Lose(driver);
        driver.Run(TimeSpan.FromSeconds(2));
        Assert.Equal(8U, Assert.Single(driver.Orders).Attempt);
    }

    internal static void Lose(NodeDriver driver)
    {
        driver.Log.Silent.Add(new NodeId(2));
        driver.Log.Follow(NodeId.None, driver.Log.Status.Term.Value);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_peer_whose_daemon_votes_but_can_t_join_before_it_is_fenced_is_switched_off_only_in_this_mode(bool twoNode)
    {
        NodeDriver driver = Pair(Two with { TwoNode = twoNode });
        driver.Commit(new Command
        {
            NodeDown = new NodeDown { Node = 2, Incarnation = driver.Node.State.FindNode("n2")!.Incarnation.Value, Reason = "gone", FenceKind = FenceKind.Reboot },
        });
        driver.Run(TimeSpan.FromSeconds(0.5));

        Assert.Equal(twoNode ? 1 : 0, driver.Orders.Count(order => order.Target == "n2" && order.Operation != default));
    }

    [Fact]
    public void A_peer_that_this_daemon_has_never_heard_is_not_switched_off_when_a_third_that_led_goes()
    {
        NodeDriver driver = Third(heard: [3]);
        Lose(driver);
        driver.Run(TimeSpan.FromMinutes(1));
        Assert.Empty(driver.Log.Noted);
        Assert.Contains("has not connected to it since it started", driver.Node.StandoffState(driver.Now), StringComparison.Ordinal);

        driver.Receive(new Ping(new NodeId(2), new NodeId(1), new NodeId(2), 1));
        driver.Run(2 * driver.Timing.LeaseBound);

        Assert.Single(driver.Orders);
    }

    [Fact]
    public void The_silence_of_a_peer_counts_from_when_the_two_became_a_pair()
    {
        NodeDriver driver = Third(heard: [2, 3]);
        Lose(driver);
        driver.Run(driver.Timing.LeaseBound - TimeSpan.FromMilliseconds(20));
        Assert.Empty(driver.Log.Noted);

        driver.Run(TimeSpan.FromSeconds(0.1));

        Assert.Single(driver.Log.Noted);
    }

    /// <summary>n3 led for a long time, in which n1 heard nobody else, and has just given up its vote.</summary>
    private static NodeDriver Third(uint[] heard)
    {
        var driver = new NodeDriver(quorum: Two);
        driver.Join(2);
        driver.Join(3);
        driver.Run(TimeSpan.FromSeconds(0.3), () => driver.Hear(heard));
        Assert.True(driver.Node.State.IsAssembled(driver.Node.Incarnation));
        driver.Log.Follow(new NodeId(3), term: 2);
        driver.Run(TimeSpan.FromSeconds(30));
        driver.Log.Configure(new ClusterConfiguration([new(1), new(2)], learners: [new(3)]));
        return driver;
    }

    internal static void Weigh(NodeDriver driver, uint node, string weight)
    {
        NodeConfigure change = new() { Node = node, SetLabels = true, Who = "ann" };
        change.Labels.Add(new Label { Key = "weight", Value = weight });
        driver.Commit(new Command { NodeConfigure = change });
    }

    internal static NodeDriver Pair(QuorumPolicy policy)
    {
        var driver = new NodeDriver(quorum: policy);
        driver.Join(2);
        driver.Join(3);
        driver.Run(TimeSpan.FromSeconds(0.3), () => driver.Hear(2, 3));
        driver.Log.Silent.Add(new NodeId(3));
        driver.Commit(new Command { NodeLeave = new NodeLeave { Node = 3, Incarnation = driver.Node.State.FindNode("n3")!.Incarnation.Value } });
        if (!policy.TwoNode)
        {
            driver.Log.Configure(new ClusterConfiguration([new(1), new(2)], learners: [new(3)]));
        }

        driver.Run(TimeSpan.FromSeconds(0.3), () => driver.Hear(2));
        Assert.Equal("voters 1 2, learners 3", driver.Log.Configuration.ToString());
        Assert.True(driver.Node.State.IsAssembled(driver.Node.Incarnation));
        return driver;
    }
}
