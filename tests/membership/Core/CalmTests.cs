using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>When a node may be ticked rarely, and that it is not when anything is amiss.</summary>
public class CalmTests
{
    private static readonly TimeSpan s_beat = MembershipTiming.Lan.HeartbeatInterval;

    [Fact]
    public void A_leader_that_hears_everybody_and_has_nothing_under_way_is_calm()
    {
        NodeDriver driver = CalmLeader();
        Assert.True(driver.IsCalm());

        driver.Log.IsAtRest = false;
        Assert.False(driver.IsCalm(), "the log is not at rest");
    }

    [Fact]
    public void A_leader_that_misses_a_members_heartbeats_is_not_calm_long_before_it_may_declare_it_down()
    {
        NodeDriver driver = CalmLeader();
        driver.Run(4 * s_beat, () => driver.Hear(3));
        Assert.False(driver.IsCalm());
        Assert.True(4 * s_beat < driver.Timing.Lease / 2, "this test's own arithmetic");

        driver.Hear(2, 3);
        driver.Run(TimeSpan.FromMilliseconds(10));
        Assert.True(driver.IsCalm(), "it was heard again");
    }

    [Fact]
    public void After_a_long_calm_a_silent_member_is_declared_down_as_soon_as_without_any()
    {
        Assert.Equal(UntilDown(isAtRest: false), UntilDown(isAtRest: true));

        static TimeSpan UntilDown(bool isAtRest)
        {
            NodeDriver driver = CalmLeader();
            driver.Log.IsAtRest = isAtRest;
            driver.Run(TimeSpan.FromSeconds(3.05), () => driver.Hear(2, 3));
            Assert.Equal(isAtRest, driver.IsCalm());
            MonotonicTime silentSince = driver.Now;
            for (int step = 0; step < 300 && driver.StateOf(2) == NodeLifeState.Up; step++)
            {
                driver.Run(TimeSpan.FromMilliseconds(10), () => driver.Hear(3));
            }

            Assert.Equal(NodeLifeState.Down, driver.StateOf(2));
            return driver.Now - silentSince;
        }
    }

    [Fact]
    public void Neither_a_fence_operation_nor_a_group_that_waits_lets_a_node_be_calm()
    {
        NodeDriver driver = CalmLeader();
        driver.Commit(new Command
        {
            GroupJoin = new GroupJoin { Group = "g", Node = 2, Incarnation = driver.Node.State.FindNode(new NodeId(2))!.Incarnation.Value, Endpoint = "e", Nonce = 5, RequiredEvidence = Protocol.Evidence.ObservedOff },
        });
        Assert.Contains(driver.Node.State.Groups, group => group.Phase == GroupPhase.Starting);
        Assert.False(driver.IsCalm(), "a group waits");

        driver = CalmLeader();
        driver.Commit(new Command { FenceOpen = new FenceOpen { Node = 3, Reason = "test", Requester = "test", Kind = FenceKind.Off } });
        Assert.NotEmpty(driver.Node.State.OpenOperations);
        Assert.False(driver.IsCalm(), "a node is being fenced");
    }

    [Fact]
    public void A_follower_is_calm_while_its_lease_is_prolonged_and_no_longer_when_two_heartbeats_are_missing()
    {
        NodeDriver driver = Follower();
        driver.Log.IsAtRest = true;
        driver.HearLeader();
        Assert.False(driver.IsCalm(), "it has no lease");

        driver.Receive(new LeaseGrant(new(2), new(1), driver.Node.Incarnation, driver.Now, driver.Node.State.FindNode(new NodeId(2))!.Incarnation));
        Assert.True(driver.IsCalm());
        driver.Stall(2 * s_beat);
        Assert.True(driver.IsCalm());
        driver.Stall(s_beat);
        Assert.False(driver.IsCalm());
    }

    [Fact]
    public void A_heartbeat_is_no_occasion_to_look_at_what_goes_by_time_unless_it_brings_news()
    {
        NodeDriver driver = CalmLeader();
        Assert.True(driver.IsCalm());
        driver.Hear(2, 3);
        Assert.True(driver.Node.IsCalm, "nothing has come since the tick that would make a difference");

        driver.Commit(new Command { FenceOpen = new FenceOpen { Node = 3, Reason = "test", Requester = "test", Kind = FenceKind.Off } });
        Assert.False(driver.Node.IsCalm, "it has to be looked at again");
    }

    [Fact]
    public void A_lease_is_asked_for_along_with_the_answer_to_every_other_heartbeat_and_by_itself_only_where_none_comes()
    {
        NodeDriver driver = Follower();
        driver.Run(3 * s_beat);

        // Granted at once; the node is ticked every 10 ms.
        List<TimeSpan> asked = Asked(driver, hears: true, isGranted: true);
        Assert.InRange(asked.Count, 5, 7);
        Assert.All(asked.Skip(2), at => Assert.Equal(10, at.TotalMilliseconds % s_beat.TotalMilliseconds));

        Assert.InRange(Asked(driver, hears: false, isGranted: true).Count, 4, 6);
    }

    [Fact]
    public void A_lease_that_is_not_granted_is_asked_for_with_every_heartbeat()
    {
        // A new leader refuses the first request: it grants only when its own first entry is on a majority's disks.
        NodeDriver driver = Follower();
        Assert.InRange(Asked(driver, hears: true, isGranted: false).Count, 11, 13);
    }

    [Theory]
    [InlineData("lan", 100)]
    [InlineData("fast", 20)]
    [InlineData("wan", 571)]
    public void A_lease_is_renewed_early_enough_to_outlast_a_change_of_the_leader(string profile, int renewalMs)
    {
        MembershipTiming timing = MembershipTiming.From(new TimingSettings { Profile = profile });
        Assert.Equal(renewalMs, (int)timing.LeaseRenewal.TotalMilliseconds);

        MembershipTiming patient = timing with
        {
            ElectionTimeoutMin = TimeSpan.FromMilliseconds(1500), ElectionTimeoutMax = TimeSpan.FromMilliseconds(2000), Lease = (2 * timing.HeartbeatInterval) + TimeSpan.FromMilliseconds(2000),
        };
        Assert.Equal(timing.HeartbeatInterval, patient.LeaseRenewal);
    }

    /// <summary>When a follower asks for a lease within 600 ms, in which its leader sends a heartbeat every 50 ms or is not heard.</summary>
    private static List<TimeSpan> Asked(NodeDriver driver, bool hears, bool isGranted)
    {
        driver.Sent.Clear();
        List<TimeSpan> asked = [];
        MonotonicTime began = driver.Now;
        Incarnation leader = driver.Node.State.FindNode(new NodeId(2))!.Incarnation;
        for (int step = 0; step < 60; step++)
        {
            driver.Run(TimeSpan.FromMilliseconds(10));
            if (hears && step % 5 == 0)
            {
                driver.HearLeader();
            }

            foreach (LeaseRequest request in driver.Sent.OfType<LeaseRequest>().ToArray())
            {
                asked.Add(driver.Now - began);
                if (isGranted)
                {
                    driver.Receive(new LeaseGrant(new(2), new(1), request.Incarnation, request.Stamp, leader));
                }
            }

            driver.Sent.Clear();
        }

        return asked;
    }

    /// <summary>Leads, and has just heard 2 and 3.</summary>
    private static NodeDriver CalmLeader()
    {
        NodeDriver driver = new();
        driver.Run(s_beat);
        driver.Join(2);
        driver.Join(3);
        driver.Log.IsAtRest = true;
        driver.Run(2 * s_beat, () => driver.Hear(2, 3));
        return driver;
    }

    /// <summary>A member that follows 2.</summary>
    private static NodeDriver Follower()
    {
        NodeDriver driver = new(leads: false);
        driver.Log.Follow(new NodeId(2));
        driver.Run(TimeSpan.FromMilliseconds(20));
        driver.Join(2);
        driver.Commit(Command.Parser.ParseFrom(driver.Forwarded.Last().Data.Span));
        Assert.NotEqual(Incarnation.None, driver.Node.Incarnation);
        return driver;
    }
}
