using Cluster.Locks.Caching;
using Cluster.Locks.Eviction;
using Cluster.Locks.Mastering.Tests.Simulation;

namespace Cluster.Locks.Mastering.Tests;

[CpuBound]
public sealed class CacheSimulationTests
{
    private const ulong SeedsOfMutant = 60;

    [Tier(Tier.Default)]
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_promise_breaks(bool evicts) => RunSeeds(evicts, 1, 3);

    [Tier(Tier.Full)]
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_promise_breaks_on_further_seeds(bool evicts) =>
        RunSeeds(
            evicts, 101, ulong.TryParse(Environment.GetEnvironmentVariable("CLUSTER_LOCK_SEEDS"), out ulong seeds) ? seeds : 100);

    [Tier(Tier.Shipped)]
    [Theory]
    [InlineData((int)CacheMutations.LendTwice, "history")]
    [InlineData((int)CacheMutations.ServeAnyMode, "history")]
    [InlineData((int)CacheMutations.RepeatTokens, "history")]
    [InlineData((int)CacheMutations.ForgetNotices, "starved")]
    public void A_faulty_cache_is_caught(int mutation, string checker) =>
        AssertCaught(checker, seed => new CacheSimulation(seed) { CacheFaults = (CacheMutations)mutation });

    [Tier(Tier.Shipped)]
    [Fact]
    public void A_master_that_does_not_count_reserved_tokens_is_caught() =>
        AssertCaught("history", seed => new CacheSimulation(seed) { InquiryFaults = InquiryMutations.ReserveUncounted });

    [Tier(Tier.Shipped)]
    [Theory]
    [InlineData((int)DeadlineMutations.IgnoreProgress, "evicted wrongly")]
    [InlineData((int)DeadlineMutations.EvictUnwanted, "evicted wrongly")]
    public void A_faulty_deadline_is_caught(int mutation, string checker) =>
        AssertCaught(checker, seed => new CacheSimulation(seed) { Evicts = true, DeadlineFaults = (DeadlineMutations)mutation });

    [Tier(Tier.Shipped)]
    [Fact]
    public void Passing_locks_on_before_the_evicted_process_is_dead_is_caught() =>
        AssertCaught("history", seed => new CacheSimulation(seed) { Evicts = true, ReleasesAtEviction = true });

    private static void RunSeeds(bool evicts, ulong first, ulong count)
    {
        (int hits, int lowered, int evictions) = (0, 0, 0);
        for (ulong seed = first; seed < first + count; seed++)
        {
            CacheSimulation run = new(seed) { Evicts = evicts };
            Assert.True(Record.Exception(run.Run) is var broken && broken is null, $"seed {seed}: {broken}");
            (hits, lowered, evictions) = (hits + run.Hits, lowered + run.Lowered, evictions + run.Evictions);
        }

        Assert.True(
            hits > 50 * (int)count && lowered > (int)count && (evictions > (int)count) == evicts,
            $"too tame: {hits} hits, {lowered} conversions down, {evictions} evictions");
    }

    private static void AssertCaught(string checker, Func<ulong, CacheSimulation> mutant)
    {
        for (ulong seed = 1; seed <= SeedsOfMutant; seed++)
        {
            if (Record.Exception(mutant(seed).Run) is Violation caught
                && caught.Message.StartsWith(checker, StringComparison.Ordinal))
            {
                return;
            }
        }

        Assert.Fail($"'{checker}' did not catch the mutant in {SeedsOfMutant} seeds");
    }
}
