using Machine = Cluster.Membership.Tests.StallCluster.Machine;

namespace Cluster.Membership.Tests;

/// <summary>A stalled leader steps down where another does better and only there; no node loses its lease for it (L3).</summary>
public sealed class StallStepDownTests
{
    [Theory]
    [InlineData(3, -1)]
    [InlineData(3, 1500)]
    [InlineData(5, -1)]
    [InlineData(5, 1500)]
    public void A_leader_whose_own_links_fail_is_replaced_in_one_election(int size, int maxBytes)
    {
        var cluster = new StallCluster(size);
        (Machine old, ulong term) = (cluster.Leader, cluster.Term);
        cluster.Drops = (from, to, bytes) => (from == old || to == old) && bytes > maxBytes;

        cluster.SubmitAndGiveUp(old, bytes: 2000);
        cluster.Run(4);

        Assert.NotSame(old, cluster.Leader);
        Assert.True(cluster.Commits(cluster.Leader));
        cluster.Run(15);
        Assert.Equal(term + 1, cluster.Term);
        Assert.Empty(cluster.WithoutLease);
    }

    [Fact]
    public void The_former_leader_does_not_stand_although_it_would_be_first_and_has_the_longest_log()
    {
        var cluster = new StallCluster();
        (Machine old, ulong term) = (cluster.Leader, cluster.Term);
        cluster.Drops = (_, _, bytes) => bytes > 1500;
        cluster.SubmitAndGiveUp(old, bytes: 2000);
        for (int step = 0; step < 400 && old.Node.Log.Status.IsLeader; step++)
        {
            cluster.Run(0.01);
        }

        cluster.Drops = (from, to, bytes) => bytes > 1500 || (from != old && to != old);
        cluster.Run(1);
        Assert.Equal(term, cluster.Term);

        // It stands once the others have had their chance.
        cluster.Run(1);
        Assert.Same(old, cluster.Leader);
    }

    [Fact]
    public void An_idle_leader_that_no_request_reaches_is_replaced()
    {
        var cluster = new StallCluster();
        (Machine old, Machine asking) = (cluster.Leader, cluster.Followers[0]);
        cluster.Drops = (from, to, _) => from == old || to == old;

        ulong request = cluster.Submit(asking);
        cluster.Run(8);

        Assert.Contains(request, asking.Decided);
        Assert.Empty(cluster.WithoutLease);
    }

    [Fact]
    public void A_voter_that_only_the_leader_can_not_feed_gets_a_leader_that_can()
    {
        var cluster = new StallCluster();
        (Machine old, Machine behind) = (cluster.Leader, cluster.Followers[0]);
        cluster.Drops = (from, to, _) => (from == old && to == behind) || (from == behind && to == old);

        Assert.True(cluster.Commits(old));
        cluster.Run(7);

        Assert.True(cluster.Commits(behind));
        cluster.Run(10);
        Assert.All(cluster.Machines, machine => Assert.Null(machine.Node.Stall));
        Assert.Empty(cluster.WithoutLease);
    }

    [Theory]
    [InlineData("all links")]
    [InlineData("the followers' disks")]
    [InlineData("the leader's links and one disk")]
    [InlineData("the leader's links, and one follower is down")]
    [InlineData("the leader's links, and the followers are of an earlier release")]
    [InlineData("large packets, and one follower lacks a large entry")]
    public void The_leader_stays_and_grants_leases_when_no_other_could_commit(string fault)
    {
        var cluster = new StallCluster();
        (Machine leader, Machine[] followers, ulong term) = (cluster.Leader, cluster.Followers, cluster.Term);
        bool OfLeader(Machine from, Machine to, int bytes) => from == leader || to == leader;
        switch (fault)
        {
            case "all links":
                cluster.Drops = (_, _, _) => true;
                break;
            case "the followers' disks":
                Array.ForEach(followers, follower => follower.HangDisk());
                break;
            case "the leader's links and one disk":
                followers[0].HangDisk();
                Assert.True(cluster.Commits(leader));
                cluster.Drops = OfLeader;
                break;
            case "the leader's links, and one follower is down":
                followers[0].IsRunning = false;
                cluster.Drops = OfLeader;
                break;
            case "the leader's links, and the followers are of an earlier release":
                Array.ForEach(followers, follower => follower.KnowsStallMessages = false);
                cluster.Drops = OfLeader;
                break;
            default:
                cluster.Drops = (_, to, bytes) => to == followers[0] && bytes > 1500;
                cluster.SubmitAndGiveUp(leader, bytes: 2000);
                cluster.Drops = (_, _, bytes) => bytes > 1500;
                break;
        }

        cluster.SubmitAndGiveUp(leader, bytes: 2000);
        cluster.Run(15);

        Assert.Equal(term, cluster.Term);
        Assert.True(leader.Node.Stall is { CommitsStopped: true });
        Assert.Empty(cluster.WithoutLease);
    }

    [Fact]
    public void The_leader_stays_when_a_voter_on_its_own_side_of_the_fault_could_win()
    {
        var cluster = new StallCluster(5);
        (Machine leader, Machine near, ulong term) = (cluster.Leader, cluster.Followers[0], cluster.Term);
        bool IsNear(Machine machine) => machine == leader || machine == near;
        cluster.Drops = (from, to, bytes) => bytes > 1500 && IsNear(from) != IsNear(to);

        cluster.SubmitAndGiveUp(leader, bytes: 2000);
        cluster.Run(15);

        Assert.Equal(term, cluster.Term);
        Assert.Empty(cluster.WithoutLease);
    }

    [Fact]
    [Tier(Tier.Full)]
    public void A_fault_that_hits_every_leader_causes_ever_fewer_elections()
    {
        var cluster = new StallCluster { Drops = (_, _, bytes) => bytes > 1500 };
        ulong Elections(int seconds)
        {
            ulong before = cluster.Term;
            for (int at = 0; at < seconds; at += 3)
            {
                cluster.SubmitAndGiveUp(Array.Find([.. cluster.Machines], IsLeader) ?? cluster.Machines[0], bytes: 2000);
            }

            return cluster.Term - before;
        }

        static bool IsLeader(Machine machine) => machine.Node.Log.Status.IsLeader;

        // Without a back-off there would be one every 9 s.
        Assert.InRange(Elections(180), 3UL, 15UL);
        Assert.InRange(Elections(180), 0UL, 6UL);
        Assert.Empty(cluster.WithoutLease);
    }
}
