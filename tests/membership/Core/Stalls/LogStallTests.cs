using Machine = Cluster.Membership.Tests.StallCluster.Machine;

namespace Cluster.Membership.Tests;

/// <summary>L4: a log that does not advance although heartbeats pass is reported by every node, with its cause.</summary>
public sealed class LogStallTests
{
    [Fact]
    public void Blocked_links_are_reported_everywhere_after_five_seconds_and_until_they_heal()
    {
        var cluster = new StallCluster { Drops = (_, _, _) => true };
        cluster.Submit(cluster.Leader);

        cluster.Run(4.9);
        AssertEverywhere(cluster, null);
        cluster.Run(1.1);
        AssertEverywhere(cluster, Stall(true, LogStallCause.Replication, cluster.Followers));

        cluster.Drops = (_, _, _) => false;
        cluster.Run(1);
        AssertEverywhere(cluster, null);
    }

    [Fact]
    public void The_limit_is_at_least_four_election_timeouts()
    {
        var cluster = new StallCluster(timing: MembershipTiming.Wan) { Drops = (_, _, _) => true };
        cluster.Submit(cluster.Leader);

        cluster.Run(9.9);
        AssertEverywhere(cluster, null);
        cluster.Run(2.1);
        AssertEverywhere(cluster, Stall(true, LogStallCause.Replication, cluster.Followers));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Hung_disks_of_the_followers_are_named_whatever_their_release(bool areCurrent)
    {
        var cluster = new StallCluster();
        foreach (Machine follower in cluster.Followers)
        {
            follower.HangDisk();
            follower.KnowsStallMessages = areCurrent;
        }

        cluster.Submit(cluster.Leader);
        cluster.Run(6);

        AssertEverywhere(cluster, Stall(true, LogStallCause.FollowerDisk, cluster.Followers));
    }

    [Fact]
    public void A_hung_disk_of_the_leader_is_named_and_stops_commits_only_once_its_copy_is_needed()
    {
        var cluster = new StallCluster();
        (Machine leader, Machine failing) = (cluster.Leader, cluster.Followers[0]);
        leader.HangDisk();
        Assert.True(cluster.Commits(leader));
        cluster.Run(5);
        AssertEverywhere(cluster, Stall(false, LogStallCause.LeaderDisk, leader));

        failing.IsRunning = false;
        cluster.Run(8);

        StalledNode[] nodes = [new(leader.Id, LogStallCause.LeaderDisk), new(failing.Id, LogStallCause.Silent)];
        AssertEverywhere(cluster, new LogStall(true, LogStallCause.LeaderDisk, nodes));
        Assert.Same(leader, cluster.Leader);
    }

    [Theory]
    [InlineData(LogStallCause.Replication)]
    [InlineData(LogStallCause.FollowerDisk)]
    public void One_follower_that_takes_no_entries_is_named_while_commits_go_on(LogStallCause cause)
    {
        var cluster = new StallCluster();
        (Machine leader, Machine behind) = (cluster.Leader, cluster.Followers[0]);
        if (cause == LogStallCause.FollowerDisk)
        {
            behind.HangDisk();
        }
        else
        {
            cluster.Drops = (from, to, _) => from == behind || to == behind;
        }

        Assert.True(cluster.Commits(leader));
        cluster.Run(5);
        AssertEverywhere(cluster, Stall(false, cause, behind));

        cluster.Run(10);
        Assert.Same(leader, cluster.Leader);
        Assert.Empty(cluster.WithoutLease);
    }

    [Fact]
    public void Requests_that_never_reach_the_leader_are_reported_after_their_caller_has_given_up()
    {
        var cluster = new StallCluster { Drops = (_, _, bytes) => bytes > 1500 };
        Machine asking = cluster.Followers[0];

        cluster.SubmitAndGiveUp(asking, bytes: 2000);
        cluster.Run(4);
        AssertEverywhere(cluster, Stall(false, LogStallCause.Forwarding, asking));

        cluster.Drops = (_, _, _) => false;
        cluster.Run(10);
        AssertEverywhere(cluster, null);
    }

    [Fact]
    public void An_idle_disk_is_named_while_its_test_hangs()
    {
        var cluster = new StallCluster();
        Machine hung = cluster.Followers[0];

        hung.Node.DiskTested(isDone: false, cluster.Now);
        cluster.Run(4.9);
        AssertEverywhere(cluster, null);
        cluster.Run(4);
        AssertEverywhere(cluster, Stall(false, LogStallCause.FollowerDisk, hung));

        hung.Node.DiskTested(isDone: true, cluster.Now);
        cluster.Run(4);
        AssertEverywhere(cluster, null);
    }

    [Fact]
    public void One_lost_request_is_no_stall()
    {
        var cluster = new StallCluster { Drops = (_, _, _) => true };
        ulong request = cluster.Submit(cluster.Followers[0]);
        cluster.Run(1);
        cluster.Followers[0].Node.Forget(request);
        cluster.Drops = (_, _, _) => false;

        for (int second = 0; second < 10; second++)
        {
            cluster.Run(1);
            AssertEverywhere(cluster, null);
        }
    }

    [Fact]
    public void A_leader_of_an_earlier_release_is_not_blamed_for_unanswered_probes()
    {
        var cluster = new StallCluster(featureLevel: FeatureLevels.Renewal) { Drops = (_, _, _) => true };

        cluster.SubmitAndGiveUp(cluster.Followers[0]);
        cluster.Run(10);

        Assert.Equal(0, cluster.StallMessages);
    }

    [Fact]
    public void A_log_that_is_slow_but_advances_is_no_stall_and_costs_no_message()
    {
        var cluster = new StallCluster();
        foreach (Machine machine in cluster.Machines)
        {
            machine.SyncTime = TimeSpan.FromSeconds(4);
        }

        for (int second = 0; second < 20; second++)
        {
            cluster.Submit(cluster.Leader);
            cluster.Run(1);
            AssertEverywhere(cluster, null);
        }

        Assert.Equal(0, cluster.StallMessages);
    }

    [Fact]
    public void A_follower_that_is_down_is_no_stall()
    {
        var cluster = new StallCluster();
        cluster.Followers[0].IsRunning = false;

        cluster.Run(15);

        Assert.Equal(0, cluster.StallMessages);
    }

    [Fact]
    public void A_stall_of_the_process_restarts_the_count_but_hides_no_stall_that_was_found()
    {
        var cluster = new StallCluster { Drops = (_, _, _) => true };
        cluster.Submit(cluster.Leader);
        cluster.Run(4);

        cluster.Pause(TimeSpan.FromMilliseconds(150));
        cluster.Run(4.5);
        AssertEverywhere(cluster, null);

        cluster.Run(1.5);
        cluster.Pause(TimeSpan.FromMilliseconds(150));
        cluster.Run(1);
        AssertEverywhere(cluster, Stall(true, LogStallCause.Replication, cluster.Followers));
    }

    private static LogStall Stall(bool commitsStopped, LogStallCause cause, params Machine[] nodes) =>
        new(commitsStopped, cause, [.. nodes.Select(node => new StalledNode(node.Id, cause))]);

    private static void AssertEverywhere(StallCluster cluster, LogStall? expected) => Assert.All(
        cluster.Machines.Where(machine => machine.IsRunning), machine => Assert.Equal(expected, machine.Node.Stall));
}
