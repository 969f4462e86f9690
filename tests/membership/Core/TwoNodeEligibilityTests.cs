using Cluster.Consensus;
using Cluster.Membership.Protocol;
using static Cluster.Membership.Tests.TwoNodeTests;

namespace Cluster.Membership.Tests;

/// <summary>Whether one of two nodes may fence its peer at all; see <see cref="TwoNodeTests"/>.</summary>
public sealed class TwoNodeEligibilityTests
{
    [Fact]
    public void A_node_that_has_just_booted_waits_for_its_peer()
    {
        NodeDriver driver = Pair(Two);
        driver.Log.IsInStep = false;
        Lose(driver);
        driver.Run(TimeSpan.FromMinutes(1));

        Assert.Empty(driver.Log.Noted);
        Assert.Contains(
            "has not connected to it since it started", driver.Node.StandoffState(driver.Now), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, 0UL, false)]
    [InlineData(1, 42UL, true)]
    [InlineData(1, 43UL, false)]
    [InlineData(3, 0UL, true)]
    public void A_node_of_a_cluster_that_is_not_assembled_waits_too_unless_both_have_committed_an_attempt_on_the_other(
        int executor, ulong process, bool acts)
    {
        NodeDriver driver = Pair(Two);
        Elsewhere elsewhere = driver.Elsewhere();
        elsewhere.Join(2);
        elsewhere.Apply(new Command
        {
            ClusterAssemble = new ClusterAssemble { Who = "ann", Incarnations = { elsewhere.Life(2) } },
        });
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
                    Operation = operation,
                    Attempt = 1,
                    Executor = (uint)executor,
                    ExecutorIncarnation = life,
                    ExecutorNonce = process,
                    Level = 1,
                    Action = AttemptAction.SwitchOff,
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
    [InlineData("off")]
    [InlineData("maintenance")]
    [InlineData("quorum")]
    [InlineData("three")]
    public void Otherwise_nothing_is_done(string why)
    {
        NodeDriver driver = Pair(why == "off" ? Two with { TwoNode = false, WaitForAll = true } : Two);
        if (why == "maintenance")
        {
            driver.Commit(new Command
            {
                RequiredLevel = 3,
                NodeConfigure = new NodeConfigure { Node = 2, Maintenance = true, Who = "ann" },
            });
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
    public void A_peer_whose_vote_is_the_majority_by_itself_is_not_switched_off_as_this_node_could_not_go_on_without_it(
        bool isChanging)
    {
        NodeDriver driver = Pair(Two);
        SortedDictionary<NodeId, int> heavy = new() { [new(1)] = 1, [new(2)] = 3 };
        Lose(driver);
        driver.Log.Configure(
            isChanging ? new ClusterConfiguration([new(1), new(2)], [new(1), new(2)], [new(3)], outgoingVotes: heavy)
                : new ClusterConfiguration([new(1), new(2)], learners: [new(3)], votes: heavy));
        driver.Run(TimeSpan.FromSeconds(20));
        Assert.Empty(driver.Log.Noted);
        Assert.Contains(
            "it has a majority of the votes by itself", driver.Node.StandoffState(driver.Now), StringComparison.Ordinal);
        Assert.Contains(
            "n2 has a majority of the votes by itself", driver.Confirm(2, Incarnation.None), StringComparison.Ordinal);

        driver.Log.Configure(new ClusterConfiguration([new(1), new(2)], learners: [new(3)]));
        driver.Run(TimeSpan.FromSeconds(15));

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
            NodeDown = new NodeDown
            {
                Node = 2,
                Incarnation = driver.Node.State.FindNode("n2")!.Incarnation.Value,
                Reason = "gone",
                FenceKind = FenceKind.Reboot,
            },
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
        driver.Commit(new Command
        {
            RequiredLevel = 3,
            NodeConfigure = new NodeConfigure { Node = 2, Maintenance = true, Who = "ann" },
        });
        if (isAskedFor)
        {
            driver.Commit(new Command
            {
                FenceOpen = new FenceOpen { Node = 2, Kind = FenceKind.Off, Reason = "sick", Requester = "ann" },
            });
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
        driver.Commit(new Command
        {
            RequiredLevel = 3,
            NodeConfigure = new NodeConfigure { Node = 2, Maintenance = true, Who = "ann" },
        });
        driver.Run(TimeSpan.FromSeconds(0.3), () => driver.Hear(2));
        Assert.NotNull(driver.Node.State.OpenOperations.Single().Running);

        Lose(driver);
        driver.Run(TimeSpan.FromSeconds(5));
        FenceOrder order = Assert.Single(driver.Orders);
        AttemptOutcome lost = new(false, Evidence.None, AttemptFailures.TimedOut, "no answer", "bmc", default);
        driver.Node.AttemptFinished(order.Operation, order.Attempt, lost, driver.Now);
        driver.Run(TimeSpan.FromSeconds(30));

        Assert.Equal(1, driver.Orders.Count(each => each.Operation == default));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_peer_whose_daemon_votes_but_can_t_join_before_it_is_fenced_is_switched_off_only_in_this_mode(bool twoNode)
    {
        NodeDriver driver = Pair(Two with { TwoNode = twoNode });
        driver.Commit(new Command
        {
            NodeDown = new NodeDown
            {
                Node = 2,
                Incarnation = driver.Node.State.FindNode("n2")!.Incarnation.Value,
                Reason = "gone",
                FenceKind = FenceKind.Reboot,
            },
        });
        driver.Run(TimeSpan.FromSeconds(0.5));

        Assert.Equal(twoNode ? 1 : 0, driver.Orders.Count(order => order.Target == "n2" && order.Operation != default));
    }
}
