using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

public sealed class SuspicionStateTests
{
    private readonly DrillBench _bench = new();

    private StateDriver Driver => _bench.Driver;

    [Fact]
    public void A_suspicion_changes_no_epoch_and_a_repeated_one_nothing()
    {
        Epoch epoch = Driver.State.Epoch;
        Suspect();
        ulong index = Driver.State.AppliedIndex.Value;
        Suspect();

        NodeRecord copy = Driver.Copy().FindNode(new NodeId(2))!;
        Assert.Equal((epoch, index, Driver.AtUnixMs - 800), (Driver.State.Epoch, copy.SuspectIndex, copy.SilentSinceUnixMs));
    }

    [Fact]
    public void A_node_that_is_down_neither_returns_nor_becomes_suspect()
    {
        Suspect();
        Driver.Down(2);

        Assert.Equal((OutcomeCode.Stale, OutcomeCode.Stale), (Return(900).Code, Suspect().Code));
        Assert.True(Driver.Join(2, nonce: 77, "b2").Accepted);
        Assert.False(Driver.Node(2).IsSuspect);
    }

    [Theory]
    [InlineData(false, NodeLifeState.Fenced)]
    [InlineData(true, NodeLifeState.Down)]
    public void A_confirmation_waits_for_the_verdict_and_a_return_voids_it(bool returns, NodeLifeState expected)
    {
        Suspect();
        Assert.True(Driver.Confirm(2).Accepted);
        Assert.True(Driver.Copy().FindNode(new NodeId(2))!.IsReportedStopped);
        if (returns)
        {
            Return(900);
        }

        Driver.Down(2);

        Assert.Equal(expected, Driver.Node(2).State);
    }

    [Fact]
    public void A_confirmation_that_is_too_weak_for_a_group_is_followed_by_a_fence()
    {
        Driver.JoinGroup(2, 1, Evidence.ObservedOff);
        Suspect();
        Driver.Confirm(2);
        Driver.Down(2);

        Assert.Single(Driver.State.OpenOperations);
    }

    [Theory]
    [InlineData("b1", false)]
    [InlineData("b2", true)]
    public void A_refused_join_ends_the_wait_only_from_a_new_boot(string boot, bool ends)
    {
        Driver.JoinGroup(2, 1, Evidence.ObservedOff);
        Suspect();

        Assert.False(Driver.Join(2, nonce: 77, boot).Accepted);
        Assert.Equal(ends, Driver.Node(2).IsReportedStopped);
    }

    [Fact]
    public void The_longest_near_miss_outlasts_short_ones_and_a_fence_for_a_month()
    {
        Return(5000);
        for (int round = 0; round < 40; round++)
        {
            Return(900 + round);
        }

        Driver.Down(2);
        Driver.Join(2, nonce: 77, "b2");
        long[] kept = [.. Driver.Copy().FindNode(new NodeId(2))!.NearMisses.Select(miss => miss.SilentMs)];
        Assert.Equal((NodeSuspicions.MaxNearMisses, 5000L, 939L), (kept.Length, kept[0], kept[^1]));

        Driver.AtUnixMs += 31 * TimeSpan.MillisecondsPerDay;
        Return(900);
        Assert.DoesNotContain(Driver.Node(2).NearMisses, miss => miss.SilentMs == 5000);
    }

    [Fact]
    public void A_suspect_node_is_counted_on_for_no_vote_attempt_or_drill()
    {
        Suspect();
        NodeLeave leave = new() { Node = 3, Incarnation = Driver.Life(3), KeepQuorum = true };

        Assert.Equal(OutcomeCode.WouldLoseQuorum, Driver.Apply(new Command { NodeLeave = leave }).Code);
        Assert.Equal(OutcomeCode.WouldLoseQuorum, Driver.Fence(3).Code);
        Assert.StartsWith("n2 is suspect", _bench.Open().Detail, StringComparison.Ordinal);
        Assert.DoesNotContain(Driver.Node(2), Driver.State.ExecutorsFor(Driver.Node(3), new FenceLevel(1, []), new NodeId(2)));
        Assert.True(Driver.Fence(2).Accepted);
    }

    private CommandOutcome Suspect() =>
        Driver.Apply(new Command { NodeSuspect = new() { Node = 2, Incarnation = Driver.Life(2), SilentMs = 800 } });

    private CommandOutcome Return(long silentMs) => Driver.Apply(new Command
    {
        NodeReturn = new() { Node = 2, Incarnation = Driver.Life(2), NearMiss = new() { SilentMs = silentMs, AllowedMs = 6000 } },
    });
}
