using System.Globalization;
using Cluster.Locks.Mastering.Tests.Interim;
using Cluster.Locks.Mastering.Tests.Replay;
using Cluster.Locks.Mastering.Tests.Simulation;

namespace Cluster.Locks.Mastering.Tests;

/// <summary>The simulations of the lock core, with a mesh limit so low that a few members are a large lock space.</summary>
[Tier(Tier.Default)]
[CpuBound]
public sealed class LargeSpaceSimulationTests
{
    private const int Steps = 3000;
    private const int MaxSeedsForMutant = 1000;

    public static TheoryData<string> Simulations => ["faults", "upgrades", "deadlocks", "stalls", "replay", "interim"];

    [Theory]
    [MemberData(nameof(Simulations))]
    public void No_promise_breaks(string simulation) => RunSeeds(simulation, 7);

    [Tier(Tier.Full)]
    [Theory]
    [MemberData(nameof(Simulations))]
    public void Nor_under_many_seeds(string simulation) => RunSeeds(
        simulation, int.Parse(Environment.GetEnvironmentVariable("CLUSTER_LOCK_SEEDS") ?? "300", CultureInfo.InvariantCulture));

    [Tier(Tier.Shipped)]
    [Theory]
    [InlineData(LockSpaceMutations.ReportBeforeDelivery, "replay", "S8")]
    [InlineData(LockSpaceMutations.LeaveEarlierMessagesBehind, "faults", "barrier")]
    [InlineData(LockSpaceMutations.OmitExceptions, "faults", "invariant")]
    [InlineData(LockSpaceMutations.RelayNoUnsettled, "replay", "S8")]
    [InlineData(LockSpaceMutations.RelayNoTestimonies, "interim", "L6")]
    [InlineData(LockSpaceMutations.IgnoreMeshLimits, "upgrades", "liveness")]
    [InlineData(LockSpaceMutations.WaitForMonitors, "stalls", "L4")]
    [InlineData(LockSpaceMutations.IgnoreLinkAlarm, "stalls", "L4")]
    public void A_deliberate_fault_is_caught(LockSpaceMutations mutation, string simulation, string promise) =>
        SeedHunt.AssertCaught(
            mutation,
            MaxSeedsForMutant,
            seed => Run(simulation, seed, mutation).Exists(broken => broken.StartsWith(promise, StringComparison.Ordinal)));

    private static void RunSeeds(string simulation, int seeds)
    {
        string[] failed =
        [
            .. Enumerable.Range(1, seeds)
                .SelectMany(seed => Run(simulation, seed, LockSpaceMutations.None).Take(1), (seed, why) => $"seed {seed}: {why}")
                .Take(10),
        ];
        Assert.True(failed.Length == 0, string.Join('\n', failed));
    }

    private static List<string> Run(string simulation, int seed, LockSpaceMutations mutation)
    {
        if (simulation is "replay" or "interim")
        {
            return simulation == "replay"
                ? ReplaySimulation.Run(seed, adjust: Adjust).Violations
                : InterimSimulation.Run(seed, hasPods: seed % 3 == 0, adjust: Adjust).Violations;
        }

        SimulatedSpace space = new((ulong)seed, mutation, transactions: simulation == "deadlocks")
        {
            IsLarge = true,
            MixesReleases = simulation == "upgrades",
            MostMembers = simulation == "stalls" ? 9 : 5,
        };
        Action run = simulation == "stalls" ? () => space.RunWithStalls(episodes: 3) : () => space.Run(Steps);
        return Record.Exception(run) is { } broken ? [broken.Message] : [];

        // With such a limit, some testimonies are too long to be relayed.
        LockSpaceOptions Adjust(LockSpaceOptions options) =>
            options with { MaxMeshMembers = seed % 7 == 0 ? 2 : 1, BatchSize = seed % 5 < 2 ? 3 : 256, Mutations = mutation };
    }
}
