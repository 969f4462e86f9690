using Cluster.Consensus;
using static Cluster.Locks.Leases.Tests.RemoteLeaseSimulation;

namespace Cluster.Locks.Leases.Tests;

public sealed class RemoteLeaseTests
{
    private readonly RemoteLease _lease = new(TimeSpan.FromSeconds(10));

    [Fact]
    public void The_client_stops_before_its_lock_passes_on() => Simulate(100);

    [Fact]
    [Tier(Tier.Full)]
    public void The_client_stops_before_its_lock_passes_on_with_many_seeds() => Simulate(5000);

    [Tier(Tier.Shipped)]
    [Theory]
    [InlineData(RemoteLeaseMutations.OutlastNodeLease)]
    [InlineData(RemoteLeaseMutations.OutlastLinger)]
    [InlineData(RemoteLeaseMutations.IgnoreClockRate)]
    [InlineData(RemoteLeaseMutations.ReleaseWhenStopped)]
    public void A_mutant_is_caught(RemoteLeaseMutations mutant) => AssertCaught(seed => new(seed, mutant));

    [Fact]
    public void A_daemon_that_does_not_wait_after_the_end_of_lockd_is_caught() =>
        AssertCaught(seed => new(seed, bug: Bug.DaemonDoesNotLinger));

    [Fact]
    public void A_client_that_counts_from_the_answer_is_caught() =>
        AssertCaught(seed => new(seed, bug: Bug.ClientCountsFromAnswer));

    [Theory]
    [InlineData(1500, 400)]
    [InlineData(9000, 1600)]
    [InlineData(1000, 0)]
    [InlineData(0, 0)]
    public void A_lease_is_what_remains_of_the_nodes_for_a_slower_clock(int nodeDeadlineMs, int expectedMs) =>
        Assert.Equal(TimeSpan.FromMilliseconds(expectedMs), _lease.Renew(At(1000), At(nodeDeadlineMs)));

    [Fact]
    public void Silence_counts_from_the_first_grant_and_a_lapsed_lease_is_no_loss()
    {
        Assert.NotNull(_lease.Renew(At(0), At(500)));
        _lease.Advance(At(60_000));
        _lease.Grant(At(60_000));
        Assert.Equal(TimeSpan.Zero, _lease.Renew(At(69_999), At(500)));
        Assert.Equal(At(79_999), _lease.Advance(At(79_998)));
        Assert.False(_lease.MayRelease(At(79_998)));

        Assert.Null(_lease.Renew(At(79_999), At(80_500)));
        Assert.True(_lease.MayRelease(At(79_999)));
    }

    [Fact]
    public void A_stopped_session_keeps_its_locks_until_the_lease_is_over_or_returned()
    {
        _lease.Renew(At(0), At(700));
        _lease.Stop();

        Assert.Null(_lease.Renew(At(1), At(900)));
        Assert.False(_lease.MayRelease(At(699)));
        Assert.True(_lease.MayRelease(At(700)));
        _lease.Return();
        Assert.True(_lease.MayRelease(At(2)));
    }

    [Theory]
    [InlineData(250, 0, 70_000)] // cut off
    [InlineData(30_000, 31_000, 70_000)] // paused, and its lease is back before lockd looks
    [InlineData(250, 31_000, 10_000)]
    public void Thirty_seconds_of_silence_count_only_while_the_node_runs_with_a_lease(int stepMs, int nodeDeadlineMs, int dueMs)
    {
        _lease.Grant(At(0));
        for (int now = 0; now <= 30_000; now += stepMs)
        {
            _lease.Observe(At(now), At(nodeDeadlineMs));
        }

        Assert.Equal((At(dueMs), dueMs < 30_000), (_lease.Advance(At(30_000)), _lease.IsStopped));
        Assert.Equal(MonotonicTime.DistantPast, _lease.Promised);
        _lease.Renew(At(30_000), At(31_000));
        Assert.Null(_lease.Renew(At(40_000), At(41_000)));
    }

    private static MonotonicTime At(int milliseconds) => new(milliseconds * 1_000_000L);

    private static void Simulate(int seeds)
    {
        HashSet<Failure> exercised = [];
        for (int seed = 0; seed < seeds; seed++)
        {
            RemoteLeaseSimulation run = new(seed);
            Assert.Equal((seed, null), (seed, run.Run()));
            if (run.Acted > 0)
            {
                exercised.Add(run.Fault);
            }
        }

        Assert.Equal(Enum.GetValues<Failure>(), exercised.Order());
    }

    private static void AssertCaught(Func<int, RemoteLeaseSimulation> make) => Assert.StartsWith(
        "overlap", Enumerable.Range(0, 300).Select(seed => make(seed).Run()).FirstOrDefault(found => found is not null));
}
