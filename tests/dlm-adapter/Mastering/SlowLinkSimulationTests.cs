using System.Globalization;
using Cluster.Locks.Mastering.Tests.Simulation;

namespace Cluster.Locks.Mastering.Tests;

/// <summary>The audit of the lock space's simulation. Half of the seeds have members of release 0.9.0 among the others.</summary>
[Tier(Tier.Default)]
[CpuBound]
public sealed class SlowLinkSimulationTests
{
    private const int Steps = 3000;
    private const int MaxSeedsForMutant = 4000;

    // SimulationTests judges the histories at length.
    private const int HistoryLimit = 2000;

    private static readonly string[] s_cases = ["expiry", "late message", "long delay", "move", "packed lock", "slice"];

    [Fact]
    public void The_members_agree_whenever_messages_have_settled() => RunSeeds(1, 100);

    [Tier(Tier.Full)]
    [Fact]
    public void Also_under_many_seeds() =>
        RunSeeds(Read("CLUSTER_LOCK_FIRST_SEED", otherwise: 1001), Read("CLUSTER_LOCK_SEEDS", otherwise: 3000));

    [Tier(Tier.Shipped)]
    [Theory]
    [InlineData(nameof(MoveMutations.TrustLateMoves), "audit: wrong route")]
    [InlineData(nameof(MoveMutations.RedirectAllRequests), "audit: request in no queue")]
    public void A_deliberate_fault_is_caught(string mutation, string invariant)
    {
        MoveMutations mutant = Enum.Parse<MoveMutations>(mutation);
        SeedHunt.AssertCaught(
            mutant,
            MaxSeedsForMutant,
            seed => Record.Exception(() => Create(seed, mutant).Run(Steps)) is Violation broken
                && broken.Message.StartsWith(invariant, StringComparison.Ordinal));
    }

    private static int Read(string variable, int otherwise) =>
        Environment.GetEnvironmentVariable(variable) is { } text ? int.Parse(text, CultureInfo.InvariantCulture) : otherwise;

    // The seed's last bits choose the policy and the thresholds.
    private static SimulatedSpace Create(int seed, MoveMutations mutant) => new((ulong)seed, LockSpaceMutations.None)
    {
        MixesRoutes = seed % 22 >= 11,
        MoveMutations = mutant,
        HistoryLimit = HistoryLimit,
    };

    private static void RunSeeds(int first, int seeds)
    {
        List<string> failed = [];
        Dictionary<string, int> seen = [];
        (long audits, long moves) = (0, 0);
        for (int seed = first; seed < first + seeds && failed.Count < 10; seed++)
        {
            SimulatedSpace space = Create(seed, MoveMutations.None);
            if (Record.Exception(() => space.Run(Steps)) is { } broken)
            {
                failed.Add($"seed {seed}: {broken.Message}");
            }

            (audits, moves) = (audits + space.Audits, moves + space.Moves);
            foreach (string each in space.Seen)
            {
                seen[each] = seen.GetValueOrDefault(each) + 1;
            }
        }

        TestContext.Current.TestOutputHelper?.WriteLine($"{seeds} seeds from {first}: {audits} audits, {moves} moves");
        Assert.True(failed.Count == 0, string.Join('\n', failed));
        Assert.All(s_cases, each => Assert.True(seen.GetValueOrDefault(each) > seeds / 5, $"too tame: few runs have a {each}"));
        Assert.True(audits > 20L * seeds, $"too tame: {audits} audits");
    }
}
