using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>Founders n1 n2 n3, and what others the test adds; node 1 leads.</summary>
public sealed class VoterPlanTests
{
    private readonly StateDriver _driver = new StateDriver().AtMembershipLevel();
    private readonly SortedSet<uint> _silent = [];
    private readonly SortedSet<uint> _away = [];
    private readonly SortedSet<uint> _withoutLog = [];
    private readonly SortedSet<uint> _behind = [];
    private ClusterConfiguration _inForce = new([new(1), new(2), new(3)]);
    private QuorumPolicy _policy = new();
    private uint _self = 1;

    public VoterPlanTests() => _driver.AllJoin();

    [Fact]
    public void While_all_is_as_it_should_be_nothing_is_changed() => Assert.Null(Next());

    [Fact]
    public void A_listed_node_gets_the_log_and_votes_once_it_is_up_and_has_caught_up()
    {
        _driver.Add(4);
        _silent.Add(4);
        Assert.Equal("Add #4", Take());
        Assert.Null(Next());

        _driver.Join(4);
        _silent.Clear();
        _behind.Add(4);
        Assert.Null(Next());

        _behind.Clear();
        Assert.Equal("Promote #4", Take());
        Assert.Null(Next());
    }

    [Fact]
    public void No_more_vote_than_are_wanted()
    {
        _policy = _policy with { VotersWanted = 3 };
        Joined(4);

        Assert.Null(Next());
    }

    [Fact]
    public void An_arbiter_votes_even_if_all_seats_are_taken()
    {
        _policy = _policy with { VotersWanted = 3 };
        Joined(5, isArbiter: true, votes: 2);

        Assert.Equal("Promote #5 to 2", Take());
        Assert.Equal("Demote #3", Take());
    }

    [Fact]
    public void Founders_come_before_those_who_were_added_and_low_numbers_before_high_ones()
    {
        Joined(4);
        Joined(5);
        _inForce = new([new(1)], learners: [new(2), new(3), new(4), new(5)]);
        _policy = _policy with { VotersWanted = 4 };

        Assert.Equal(["Promote #2", "Promote #3", "Promote #4"], TakeAll());
    }

    [Fact]
    public void When_fewer_are_wanted_who_came_last_goes_but_not_the_leader()
    {
        Joined(4);
        Joined(5);
        _inForce = new([new(1), new(2), new(3), new(4), new(5)]);
        _policy = _policy with { VotersWanted = 3 };
        _self = 5;

        Assert.Equal(["Demote #4", "Demote #3"], TakeAll());
    }

    [Fact]
    public void When_fewer_are_wanted_one_that_is_down_goes_first()
    {
        Joined(4);
        _inForce = new([new(1), new(2), new(3), new(4)]);
        _policy = _policy with { VotersWanted = 3 };
        _driver.Down(2);
        _silent.Add(2);

        Assert.Equal("Demote #2", Take());
    }

    [Fact]
    public void A_removed_node_goes_and_a_learner_takes_its_seat()
    {
        Joined(4);
        _inForce = new([new(1), new(2), new(3)], learners: [new(4)]);
        _policy = _policy with { VotersWanted = 3 };
        _driver.Leave(3);
        _driver.Remove(3);

        Assert.Equal("Remove #3, Promote #4", Take());
        _driver.Configure(_inForce);
        _driver.Leave(2);
        _driver.Remove(2);
        Assert.Equal("Remove #2", Take());
    }

    [Fact]
    public void A_removed_learner_goes()
    {
        Joined(4);
        _inForce = new([new(1), new(2), new(3)], learners: [new(4)]);
        _driver.Leave(4);
        _driver.Remove(4);

        Assert.Equal("Remove #4", Take());
    }

    [Theory]
    [InlineData(1U)]
    [InlineData(3U)]
    public void A_drained_voter_of_three_keeps_its_seat_until_a_learner_takes_it(uint leaving)
    {
        Raise(FeatureLevels.Intent);
        Farewell(leaving);
        Assert.Null(Next());

        Joined(4);
        Assert.Equal($"Demote #{leaving}, Promote #4", Take());
    }

    [Theory]
    [InlineData(1U, "Demote #3")]
    [InlineData(2U, null)]
    public void A_drained_voter_of_four_goes_if_the_rest_survives_any_failure(uint votes, string? change)
    {
        Raise(FeatureLevels.Intent);
        Joined(4, votes: votes);
        TakeAll();
        Farewell(3);

        Assert.Equal(change, Take());
    }

    [Fact]
    public void One_after_another_may_leave_down_to_the_last()
    {
        Raise(FeatureLevels.Intent);
        Farewell(3);
        _silent.Add(3);
        Farewell(2);
        Assert.Equal("Demote #3, Demote #2", Take());
        Farewell(1);
        Assert.Null(Next());
    }

    [Fact]
    public void At_the_level_of_the_last_release_three_nodes_shrink_to_one_without_a_removal()
    {
        Raise(FeatureLevels.Tolerance);
        for (uint node = 3; node > 1; node--)
        {
            _driver.Configure(new NodeConfigure { Node = node, Draining = true });
            Assert.False(_driver.State.WouldLeaveNoQuorum(_driver.Node(node)));
            _driver.Leave(node);
            Assert.Equal($"Demote #{node}", Take());
            _driver.Configure(_inForce);
            _silent.Add(node);
        }
    }

    [Fact]
    public void Nobody_goes_whom_the_rest_can_not_spare()
    {
        // Of n1 and n2 both would be needed, and n2 does not answer.
        _silent.Add(2);
        Farewell(3);

        Assert.Null(Next());
    }

    [Fact]
    public void One_of_two_that_stops_gives_up_its_seat_or_the_other_could_do_nothing()
    {
        _inForce = new([new(1), new(2)], learners: [new(3)]);
        _policy = _policy with { TwoNode = true, VotersWanted = 2 };
        _driver.Leave(2);
        _driver.Leave(3);

        Assert.Equal("Demote #2", Take());
    }

    [Fact]
    public void One_of_two_in_maintenance_keeps_its_vote_until_it_is_drained()
    {
        Raise(FeatureLevels.Intent);
        _inForce = new([new(1), new(2)], learners: [new(3)]);
        _policy = _policy with { TwoNode = true };
        _driver.Leave(3);
        _driver.Configure(new NodeConfigure { Node = 2, Maintenance = true });
        Assert.Null(Next());

        _driver.Configure(new NodeConfigure { Node = 2, Draining = true });

        Assert.Equal("Demote #2", Take());
    }

    [Fact]
    public void Nothing_is_begun_that_those_who_answer_can_not_decide()
    {
        // n1 has n2 switched off and goes on without it, which it may only as one of two: with n3 it would be a majority of three, but this could not be decided.
        _inForce = new([new(1), new(2)], learners: [new(3)]);
        _policy = _policy with { TwoNode = true };
        _silent.Add(2);
        Assert.Null(Next());

        _silent.Clear();
        Assert.Equal("Promote #3", Take());
    }

    [Fact]
    public void A_daemon_that_only_stops_keeps_its_seat()
    {
        _driver.Leave(3);
        _silent.Add(3);

        Assert.Null(Next());
    }

    [Theory]
    [InlineData(5, true, false, true)]
    [InlineData(4, true, false, true)]
    [InlineData(3, true, false, false)]
    [InlineData(3, true, true, true)]
    [InlineData(5, false, true, false)]
    public void A_fenced_voter_that_stays_away_is_demoted_down_to_three_or_two(int voters, bool lastManStanding, bool twoNode, bool demoted)
    {
        for (uint node = 4; node <= voters; node++)
        {
            Joined(node);
        }

        _inForce = new([.. Enumerable.Range(1, voters).Select(node => new NodeId((uint)node))]);
        _policy = _policy with { LastManStanding = lastManStanding, TwoNode = twoNode };
        _driver.Down(3);
        _silent.Add(3);
        _away.Add(3);
        Assert.Null(Next());
        _driver.Confirm(3);

        Assert.Equal(demoted ? "Demote #3" : null, Next()?.ToString());
    }

    [Fact]
    public void A_fenced_voter_that_stays_away_gives_its_seat_to_a_learner()
    {
        _policy = _policy with { VotersWanted = 3 };
        Joined(4);
        _driver.Down(3);
        _driver.Confirm(3);
        _silent.Add(3);
        Assert.Null(Next());

        _away.Add(3);
        Assert.Equal("Demote #3, Promote #4", Take());
    }

    [Fact]
    public void A_voter_that_lost_its_log_gives_up_its_vote_unless_the_others_are_no_majority_without_it()
    {
        _withoutLog.Add(3);
        _silent.Add(3);
        Assert.Equal("Demote #3", Next()?.ToString());

        _silent.Add(2);
        Assert.Null(Next());

        _silent.Remove(2);
        Assert.Equal("Demote #3", Take());
        _withoutLog.Clear();
        Assert.Null(Next());
        _silent.Clear();
        Assert.Equal("Promote #3", Take());
    }

    [Fact]
    public void Weights_follow_the_list_where_those_who_answer_go_on()
    {
        _driver.Configure(new NodeConfigure { Node = 2, Votes = 3 });
        Assert.Equal("Reweigh #2 to 3", Next()?.ToString());

        // 3 of 5 votes would not answer.
        _silent.Add(2);
        Assert.Null(Next());
    }

    [Fact]
    public void A_voter_gains_weight_only_as_a_member()
    {
        _driver.Configure(new NodeConfigure { Node = 2, Votes = 3 });
        _driver.Down(2);
        _driver.Confirm(2);
        Assert.Null(Next());

        _driver.Join(2, nonce: 77, boot: "b2");
        Assert.Equal("Reweigh #2 to 3", Next()?.ToString());
    }

    [Fact]
    public void A_voter_keeps_its_weight_while_the_majority_would_otherwise_need_a_fenced_one()
    {
        _driver.Configure(new NodeConfigure { Node = 1, Votes = 3 });
        _driver.Configure(new NodeConfigure { Node = 3, Votes = 3 });
        Assert.Equal(2, TakeAll().Count);
        _driver.Down(3);
        _driver.Confirm(3);

        _driver.Configure(new NodeConfigure { Node = 1, Votes = 1 });
        Assert.Null(Next());

        _driver.Configure(new NodeConfigure { Node = 3, Votes = 1 });
        Assert.Equal(["Reweigh #3 to 1", "Reweigh #1 to 1"], TakeAll());
    }

    private void Joined(uint node, bool isArbiter = false, uint votes = 0)
    {
        _driver.Add(node, isArbiter: isArbiter, votes: votes);
        _driver.Join(node);
        _inForce = new(_inForce.Voters, learners: [.. _inForce.Learners, new NodeId(node)]);
    }

    private void Raise(uint level) =>
        Assert.True(_driver.Apply(new Command { FeatureRaise = new FeatureRaise { Level = level } }).Accepted);

    private void Farewell(uint node)
    {
        _driver.Configure(new NodeConfigure { Node = node, Draining = true });
        _driver.Leave(node);
    }

    private ConfigurationChange? Next() => new VoterPlan(
        _driver.State,
        _inForce,
        _policy,
        new NodeId(_self),
        node => !_silent.Contains(node.Value),
        node => !_behind.Contains(node.Value),
        node => _away.Contains(node.Value))
    {
        HasLostLog = node => _withoutLog.Contains(node.Value),
    }.Next();

    /// <summary>The next change, done.</summary>
    private string? Take()
    {
        if (Next() is not { } change)
        {
            return null;
        }

        ScriptedLog log = new() { Configuration = _inForce };
        log.TryChangeConfiguration(change, default, out _, out _);
        _inForce = log.Configuration;
        return change.ToString();
    }

    private List<string> TakeAll()
    {
        List<string> all = [];
        while (Take() is { } change)
        {
            all.Add(change);
        }

        return all;
    }
}
