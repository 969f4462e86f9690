using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>Who votes, in the state and by the leader's care.</summary>
public sealed class VoterTests
{
    [Fact]
    public void Before_any_change_all_founders_vote_once_each()
    {
        ClusterState state = new StateDriver().State;

        Assert.Equal([new NodeId(1), new NodeId(2), new NodeId(3)], state.Voters);
        Assert.Equal((3, 2, 1), (state.VotesTotal, state.VotesNeeded, state.VotesOf(new NodeId(2))));
    }

    [Fact]
    public void A_committed_configuration_is_told_with_the_time_of_the_event_before_it()
    {
        var driver = new StateDriver().AtMembershipLevel();
        driver.AtUnixMs = 77;
        driver.AllJoin();

        List<ClusterEvent> events = driver.Configure(new ClusterConfiguration(
            [new(1), new(2)], [new(1), new(2), new(3)], learnersNext: [new(3)], votes: new SortedDictionary<NodeId, int> { [new(1)] = 4, [new(2)] = 1 }));

        Assert.Equal((5, 3, 4, 0), (driver.State.VotesTotal, driver.State.VotesNeeded, driver.State.VotesOf(new(1)), driver.State.VotesOf(new(3))));
        ClusterEvent changed = Assert.Single(events);
        Assert.Equal(77, changed.AtUnixMs);
        Assert.Equal(
            "{ \"voters\": [ 1, 2 ], \"votes\": [ 4, 1 ], \"outgoing\": [ 1, 2, 3 ], \"outgoingVotes\": [ 1, 1, 1 ] }", changed.VotersChanged.ToString());
    }

    [Fact]
    public void Before_the_level_nobody_is_told()
    {
        var driver = new StateDriver();

        Assert.Empty(driver.Configure(new ClusterConfiguration([new(1), new(2)], learners: [new(3)])));
        Assert.Equal(2, driver.State.VotesTotal);
    }

    [Fact]
    public void A_restored_state_knows_who_votes()
    {
        var driver = new StateDriver().AtMembershipLevel();
        driver.Configure(new ClusterConfiguration([new(1), new(2)], learners: [new(3)], votes: new SortedDictionary<NodeId, int> { [new(1)] = 2, [new(2)] = 1 }));

        ClusterState copy = driver.Copy();

        Assert.Equal((driver.State.Configuration, 3), (copy.Configuration, copy.VotesTotal));
        Assert.Equal(driver.State.Save(), copy.Save());
    }

    [Fact]
    public void A_state_of_an_older_build_knows_nothing_of_voters_so_the_engines_word_counts()
    {
        var driver = new StateDriver();
        driver.AllJoin();
        ClusterConfiguration inForce = new([new(1), new(2)], learners: [new(3)]);
        ClusterState copy = new([new(new(1), "n1"), new(new(2), "n2"), new(new(3), "n3")]);

        copy.Restore(driver.State.Save(), driver.State.AppliedIndex, inForce);

        Assert.Equal(inForce, copy.Configuration);
    }

    [Fact]
    public void Nobody_is_fenced_by_request_whose_vote_is_needed()
    {
        var driver = new StateDriver().AtMembershipLevel();
        driver.AllJoin();
        driver.Configure(new ClusterConfiguration([new(1), new(2)], learners: [new(3)]));

        CommandOutcome outcome = driver.Fence(2);

        Assert.Equal(OutcomeCode.WouldLoseQuorum, outcome.Code);
        Assert.Contains("fewer than 2 of 2 votes", outcome.Detail, StringComparison.Ordinal);
        Assert.True(driver.Fence(3).Accepted);
    }

    [Fact]
    public void Two_suspect_voters_of_three_can_be_fenced_one_at_a_time()
    {
        var driver = new StateDriver();
        driver.AllJoinAtNewestLevel();
        for (uint node = 1; node <= 2; node++)
        {
            driver.Apply(new Command { NodeSuspect = new() { Node = node, Incarnation = driver.Life(node) } });
        }

        Assert.Equal(OutcomeCode.WouldLoseQuorum, driver.Fence(3).Code);
        Assert.True(driver.Fence(1).Accepted);
        Assert.Equal(OutcomeCode.WouldLoseQuorum, driver.Fence(2).Code);
    }

    [Fact]
    public void Of_three_voters_one_can_leave_and_no_second_one_while_the_first_is_away()
    {
        var driver = new StateDriver().AtMembershipLevel();
        driver.AllJoin();
        Assert.False(driver.State.WouldLeaveNoQuorum(driver.Node(2)));

        driver.Down(1);
        Assert.True(driver.State.WouldLeaveNoQuorum(driver.Node(2)));

        // Drained, it would give up its vote: two would be left, of which one is away.
        driver.Configure(new NodeConfigure { Node = 2, Who = "ann", Draining = true });
        Assert.True(driver.State.WouldLeaveNoQuorum(driver.Node(2)));
    }

    [Theory]
    [InlineData(FeatureLevels.KeepQuorum, true, OutcomeCode.WouldLoseQuorum)]
    [InlineData(FeatureLevels.KeepQuorum, false, OutcomeCode.Accepted)]
    [InlineData(FeatureLevels.KeepQuorum - 1, true, OutcomeCode.Accepted)]
    public void A_second_farewell_of_three_is_refused_if_it_asks_for_that_and_all_builds_understand_it(uint level, bool keepQuorum, OutcomeCode expected)
    {
        var driver = new StateDriver();
        driver.AllJoin();
        Assert.True(driver.Apply(new Command { FeatureRaise = new FeatureRaise { Level = level } }).Accepted);
        CommandOutcome Leave(uint node) => driver.Apply(new Command { NodeLeave = new NodeLeave { Node = node, Incarnation = driver.Life(node), KeepQuorum = keepQuorum } });

        Assert.True(Leave(3).Accepted);
        Assert.Equal(expected, Leave(2).Code);
        Assert.Equal(expected == OutcomeCode.Accepted ? NodeLifeState.Left : NodeLifeState.Up, driver.Node(2).State);
    }

    [Theory]
    [InlineData(FeatureLevels.Intent, false)]
    [InlineData(FeatureLevels.Tolerance, true)]
    public void A_second_drained_node_of_three_may_leave_while_the_first_still_has_its_vote(uint level, bool isRefused)
    {
        var driver = new StateDriver();
        driver.AllJoin();
        Assert.True(driver.Apply(new Command { FeatureRaise = new FeatureRaise { Level = level } }).Accepted);
        driver.Configure(new NodeConfigure { Node = 3, Draining = true });
        driver.Leave(3);
        Assert.True(driver.State.WouldLeaveNoQuorum(driver.Node(2)));

        driver.Configure(new NodeConfigure { Node = 2, Draining = true });

        Assert.Equal(isRefused, driver.State.WouldLeaveNoQuorum(driver.Node(2)));
    }

    [Fact]
    public void Who_is_drained_leaves_its_last_partner_a_majority_and_the_last_one_leaves_nobody()
    {
        var driver = new StateDriver().AtMembershipLevel();
        driver.AllJoin();
        driver.Leave(3);
        driver.Configure(new ClusterConfiguration([new(1), new(2)], learners: [new(3)]));
        Assert.True(driver.State.WouldLeaveNoQuorum(driver.Node(2)));

        driver.Configure(new NodeConfigure { Node = 2, Who = "ann", Draining = true });
        Assert.False(driver.State.WouldLeaveNoQuorum(driver.Node(2)));

        driver.Leave(2);
        Assert.False(driver.State.WouldLeaveNoQuorum(driver.Node(1)));
    }

    [Fact]
    public void The_only_voter_is_not_removed()
    {
        var driver = new StateDriver().AtMembershipLevel();
        driver.AllJoin();
        driver.Leave(1);
        driver.Configure(new ClusterConfiguration([new(1)], learners: [new(2), new(3)]));

        Assert.Contains("no other node votes", driver.Remove(1).Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void Nobody_is_removed_without_whose_vote_the_others_are_no_majority()
    {
        var driver = new StateDriver().AtMembershipLevel();
        driver.AllJoin();
        driver.Leave(1);
        Dictionary<NodeId, int> votes = new() { [new(1)] = 2, [new(2)] = 1, [new(3)] = 1 };
        driver.Configure(new ClusterConfiguration(votes.Keys, votes: new SortedDictionary<NodeId, int>(votes)));

        Assert.Contains("(2 of 4) the other nodes have no majority", driver.Remove(1).Detail, StringComparison.Ordinal);

        driver.Configure(new ClusterConfiguration([new(1), new(2), new(3)]));
        Assert.True(driver.Remove(1).Accepted);

        // The vote of node 1 may be gone by now.
        driver.Leave(2);
        Assert.Equal(OutcomeCode.WrongState, driver.Remove(2).Code);
        driver.Configure(new ClusterConfiguration([new(2), new(3)], learners: [new(1)]));
        Assert.Equal(OutcomeCode.WrongState, driver.Remove(2).Code);
        driver.Configure(new ClusterConfiguration([new(3)], learners: [new(2)]));
        Assert.True(driver.Remove(2).Accepted);
    }

    [Fact]
    public void The_leader_brings_an_added_node_in_step_by_step()
    {
        NodeDriver driver = Led();
        driver.Commit(new Command { RequiredLevel = 3, NodeAdd = new NodeAdd { Node = 4, Name = "n4", Who = "ann", Addresses = { "h:1" } } });
        driver.Log.Silent.Add(new NodeId(4));
        driver.Run(TimeSpan.FromSeconds(0.3));
        Assert.Equal("voters 1 2 3, learners 4", driver.Log.Configuration.ToString());

        driver.Join(4);
        driver.Log.Silent.Clear();
        driver.Run(TimeSpan.FromSeconds(0.3));

        Assert.Equal([new(1), new(2), new(3), new(4)], driver.Node.State.Voters);
        Assert.Equal(["Add #4", "Promote #4"], driver.Log.Changes.Select(change => change.ToString()));
    }

    [Fact]
    public void A_voter_that_lost_its_log_is_brought_in_anew_and_the_leader_says_so_meanwhile()
    {
        NodeDriver driver = Led();
        driver.Log.WithoutLog.Add(new NodeId(3));
        driver.Log.Silent.Add(new NodeId(3));
        Assert.Equal(["n3"], driver.Node.VotersWithoutLog);
        driver.Run(TimeSpan.FromSeconds(0.3));
        Assert.Equal("voters 1 2, learners 3", driver.Log.Configuration.ToString());

        driver.Log.WithoutLog.Clear();
        driver.Log.Silent.Clear();
        driver.Run(TimeSpan.FromSeconds(0.3));
        Assert.Equal(["Demote #3", "Promote #3"], driver.Log.Changes.Select(change => change.ToString()));
    }

    [Fact]
    public void A_node_with_an_empty_log_says_what_it_waits_for()
    {
        NodeDriver driver = Led();
        Assert.Equal("", driver.Node.WaitsToTakePart);
        driver.Log.FoundingWait = new FoundingWait(IsClusterThere: false, [new(2), new(3)]);
        Assert.EndsWith("nothing heard from n2, n3", driver.Node.WaitsToTakePart, StringComparison.Ordinal);
        driver.Log.FoundingWait = new FoundingWait(IsClusterThere: true, []);
        Assert.Contains("the cluster already exists", driver.Node.WaitsToTakePart, StringComparison.Ordinal);
    }

    [Fact]
    public void A_change_waits_until_the_one_before_is_done()
    {
        NodeDriver driver = Led();
        driver.Commit(new Command { RequiredLevel = 3, NodeAdd = new NodeAdd { Node = 4, Name = "n4", Who = "ann", Addresses = { "h:1" } } });
        driver.Log.Configuration = new ClusterConfiguration([new(1), new(2)], [new(1), new(2), new(3)], learnersNext: [new(3)]);
        driver.Run(TimeSpan.FromSeconds(0.3));

        Assert.Empty(driver.Log.Changes);
    }

    [Fact]
    public void What_the_engine_refuses_is_said_and_tried_again()
    {
        NodeDriver driver = Led();
        driver.Log.RefusesChanges = "not now";
        driver.Commit(new Command { RequiredLevel = 3, NodeAdd = new NodeAdd { Node = 4, Name = "n4", Who = "ann", Addresses = { "h:1" } } });
        driver.Run(TimeSpan.FromSeconds(0.3));
        Assert.Equal("not now", driver.Node.VotersHeldUp);

        driver.Log.RefusesChanges = "";
        driver.Run(TimeSpan.FromSeconds(1.5));

        Assert.Equal("", driver.Node.VotersHeldUp);
        Assert.True(driver.Log.Configuration.IsMember(new NodeId(4)));
    }

    [Fact]
    public void Before_the_level_nobody_comes_or_goes()
    {
        var driver = new NodeDriver(new MembershipTiming { StartupGrace = TimeSpan.FromMinutes(10) });
        driver.Commit(new Command { NodeJoin = new NodeJoin { Node = 2, Name = "n2", Nonce = 7, FeatureLevel = 1 } });
        driver.Log.Configuration = new ClusterConfiguration([new(1)]);
        driver.Run(TimeSpan.FromSeconds(1));

        Assert.Empty(driver.Log.Changes);
    }

    [Fact]
    public void A_fenced_voter_is_away_only_when_it_did_not_answer_for_the_whole_window()
    {
        NodeDriver driver = Led(new QuorumPolicy { VotersWanted = 3, LastManStandingWindow = TimeSpan.FromSeconds(3) });
        driver.Commit(new Command { RequiredLevel = 3, NodeAdd = new NodeAdd { Node = 4, Name = "n4", Who = "ann", Addresses = { "h:1" } } });
        driver.Join(4);
        driver.Commit(new Command { NodeDown = new NodeDown { Node = 3, Incarnation = driver.Node.State.FindNode("n3")!.Incarnation.Value, Reason = "r" } });
        driver.Commit(new Command { FenceConfirm = new FenceConfirm { Node = 3, Who = "ann" } });
        driver.Log.Silent.Add(new NodeId(3));
        driver.Run(TimeSpan.FromSeconds(2), () => driver.Hear(2, 4));
        driver.Log.Silent.Clear();
        driver.Run(TimeSpan.FromSeconds(0.5), () => driver.Hear(2, 4));
        driver.Log.Silent.Add(new NodeId(3));
        driver.Run(TimeSpan.FromSeconds(2.5), () => driver.Hear(2, 4));
        Assert.True(driver.Log.Configuration.IsVoter(new NodeId(3)));

        driver.Run(TimeSpan.FromSeconds(1.5), () => driver.Hear(2, 4));

        Assert.Equal("voters 1 2 4, learners 3", driver.Log.Configuration.ToString());
    }

    [Fact]
    public void A_vote_that_is_about_to_be_switched_off_is_not_counted_on_though_it_still_answers()
    {
        NodeDriver driver = Led();
        driver.Log.Silent.UnionWith([new NodeId(2), new NodeId(3)]);
        driver.Log.Configure(new ClusterConfiguration([new(1), new(2), new(3)], votes: new SortedDictionary<NodeId, int> { [new(1)] = 3, [new(2)] = 1, [new(3)] = 1 }));
        driver.Commit(new Command
        {
            NodeDown = new NodeDown { Node = 3, Incarnation = driver.Node.State.FindNode("n3")!.Incarnation.Value, Reason = "gone", FenceKind = FenceKind.Reboot },
        });
        driver.Log.Silent.Remove(new NodeId(3));
        driver.Run(TimeSpan.FromSeconds(0.5), () => driver.Hear(2));
        FenceOrder order = Assert.Single(driver.Orders);
        Assert.Equal(("n3", AttemptAction.SwitchOff), (order.Target, order.Action));

        // Of three votes, one each, n1's and n3's would be enough; n1's alone are only as long as they count three.
        Assert.Empty(driver.Log.Changes);

        // It is back once it answers after that was done.
        driver.Node.AttemptFinished(order.Operation, order.Attempt, TwoNodeTests.Off, driver.Now);
        driver.Run(driver.Timing.Lease + TimeSpan.FromSeconds(0.5), () => driver.Hear(2));

        Assert.Equal("Reweigh #1 to 1", Assert.Single(driver.Log.Changes).ToString());
    }

    [Fact]
    public void A_leader_that_is_to_be_fenced_leads_on_while_its_vote_is_the_majority_by_itself()
    {
        NodeDriver driver = Led();
        driver.Log.Follow(new NodeId(2));
        driver.Commit(new Command { FenceOpen = new FenceOpen { Node = 1, Kind = FenceKind.Reboot, Reason = "sick", Requester = "ann" } });
        Assert.Single(driver.Node.State.OpenOperations);
        driver.Log.RefusesChanges = "not now";
        driver.Log.Configure(new ClusterConfiguration([new(1), new(2), new(3)], votes: new SortedDictionary<NodeId, int> { [new(1)] = 3, [new(2)] = 1, [new(3)] = 1 }));
        driver.Log.Lead(driver.Now, term: 2);
        driver.Run(TimeSpan.FromSeconds(0.5), () => driver.Hear(2, 3));
        Assert.Equal(0, driver.Log.Abdications);

        driver.Log.RefusesChanges = "";
        driver.Run(TimeSpan.FromSeconds(1.5), () => driver.Hear(2, 3));

        Assert.Equal("Reweigh #1 to 1", Assert.Single(driver.Log.Changes).ToString());
        Assert.Equal(1, driver.Log.Abdications);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_change_is_begun_only_once_those_who_decide_it_have_answered_since_it_was_wanted(bool isLost)
    {
        NodeDriver driver = Led();
        driver.Log.Changes.Clear();
        driver.Commit(new Command { RequiredLevel = 3, NodeConfigure = new NodeConfigure { Node = 1, Votes = 3, Who = "ann" } });
        driver.Log.RefusesChanges = "";
        if (isLost)
        {
            // Without either of them the others have no majority of what is in force; they were heard a moment ago.
            driver.Log.HeardLast[new NodeId(2)] = driver.Now;
            driver.Log.HeardLast[new NodeId(3)] = driver.Now;
        }

        driver.Run(TimeSpan.FromSeconds(0.3), () => driver.Hear(2, 3));

        Assert.Equal(isLost ? 0 : 1, driver.Log.Changes.Count);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_leader_that_is_to_be_fenced_gives_up_leading_unless_all_others_are_to_be_fenced_too(bool all)
    {
        NodeDriver driver = Led();
        driver.Log.Follow(new NodeId(2));
        driver.Commit(new Command { FenceOpen = new FenceOpen { Node = 1, Kind = FenceKind.Off, Reason = "sick", Requester = "ann" } });
        foreach (uint node in all ? [2, 3] : (uint[])[2])
        {
            // They were declared down, and their daemons answer again.
            ulong life = driver.Node.State.FindNode(new NodeId(node))!.Incarnation.Value;
            driver.Commit(new Command { NodeDown = new NodeDown { Node = node, Incarnation = life, Reason = "silent" } });
        }

        Assert.Equal(all ? 3 : 2, driver.Node.State.OpenOperations.Count);
        driver.Log.Lead(driver.Now, term: 2);
        driver.Run(TimeSpan.FromSeconds(0.5), () => driver.Hear(2, 3));

        Assert.Equal(all ? 0 : 1, driver.Log.Abdications);
    }

    private static NodeDriver Led(QuorumPolicy? quorum = null)
    {
        var driver = new NodeDriver(quorum: quorum);
        driver.Join(2);
        driver.Join(3);
        driver.Run(TimeSpan.FromSeconds(0.3));
        Assert.Equal(FeatureLevels.Understood, driver.Node.State.FeatureLevel);
        return driver;
    }
}
