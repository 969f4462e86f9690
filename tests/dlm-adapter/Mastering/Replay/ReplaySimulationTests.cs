using System.Globalization;

namespace Cluster.Locks.Mastering.Tests.Replay;

[CpuBound]
public sealed class ReplaySimulationTests
{
    private const int MaxSeedsForMutant = 500;

    private static readonly string[] s_cases =
    [
        "replayed lock", "replayed sub-lock", "replayed conversion", "replayed request", "restart during replay",
        "restart of all", "late client", "death in the window", "window passed", "refused claim", "audit",
    ];

    [Fact]
    public void No_lock_is_lost_or_granted_twice_through_restarts() => RunSeeds(40);

    [Tier(Tier.Full)]
    [Fact]
    public void Nor_under_many_seeds() => RunSeeds(
        int.Parse(Environment.GetEnvironmentVariable("CLUSTER_LOCK_SEEDS") ?? "1500", CultureInfo.InvariantCulture));

    [Tier(Tier.Shipped)]
    [Theory]
    [InlineData(ReplayFault.ReleasedBeforeReplayed, "lost")]
    [InlineData(ReplayFault.NotRegistered, "lost")]
    [InlineData(ReplayFault.ConversionForgotten, "lost")]
    [InlineData(ReplayFault.ParentForgotten, "S8")]
    public void A_fault_in_the_exchange_is_caught(ReplayFault fault, string promise) =>
        AssertCaught(fault, seed => ReplaySimulation.Run(seed, fault: fault), promise);

    [Tier(Tier.Shipped)]
    [Theory]
    [InlineData(nameof(ReplayMutation.TreesStaySettled), "S8")]
    [InlineData(nameof(ReplayMutation.OutdatedClaimWins), "lost")]
    [InlineData(nameof(ReplayMutation.ConversionNeverSent), "S8")]
    public void A_fault_in_the_core_is_caught(string mutation, string promise)
    {
        ReplayMutation mutant = Enum.Parse<ReplayMutation>(mutation);
        AssertCaught(mutant, seed => ReplaySimulation.Run(seed, mutant), promise);
    }

    private static void AssertCaught(Enum mutant, Func<int, ReplayChecker> run, string promise) => SeedHunt.AssertCaught(
        mutant, MaxSeedsForMutant, seed => run(seed).Violations.Exists(why => why.StartsWith(promise, StringComparison.Ordinal)));

    private static void RunSeeds(int seeds)
    {
        HashSet<string> seen = [];
        for (int seed = 1; seed <= seeds; seed++)
        {
            // A run is too short and too small for the defaults to pack a lock or to let a name expire.
            ReplayChecker run = ReplaySimulation.Run(seed, adjust: options => options with
            {
                LocksAtHand = seed % 5 < 3 ? seed % 5 : options.LocksAtHand,
                IdleResource = seed % 7 < 3 ? TimeSpan.FromMilliseconds(5) : options.IdleResource,
            });
            Assert.True(run.Violations.Count == 0, $"seed {seed}: {string.Join("; ", run.Violations)}");
            seen.UnionWith(run.Seen.Keys);
        }

        Assert.Empty(s_cases.Except(seen));
    }
}
