using Cluster.Consensus;
using Cluster.Simulation.Cli;
using Cluster.Simulation.Raft;

namespace Cluster.Simulation.Tests;

/// <summary>Consensus under many short faults on a network that is always bad.</summary>
[Tier(Tier.Default)]
[CpuBound]
public sealed class RoughSeedTests
{
    [Theory]
    [InlineData(2, 30)]
    [InlineData(3, 30)]
    [InlineData(4, 10)]
    [InlineData(5, 10)]
    public void Faults_break_no_promise_and_after_them_everything_is_committed_everywhere(int voters, int seeds) =>
        Assert.All(Plans(voters, spares: 0).Take(seeds), plan => RunClean(plan, lines: 0));

    [Tier(Tier.Full)]
    [Theory]
    [InlineData(3, 150)]
    [InlineData(4, 30)]
    [InlineData(5, 80)]
    public void Nor_on_further_seeds(int voters, int seeds) =>
        Faults_break_no_promise_and_after_them_everything_is_committed_everywhere(voters, seeds);

    [Theory]
    [InlineData(3, 3, 50)]
    public void Nor_do_changes_of_the_configuration_and_transfers(int voters, int spares, int seeds)
    {
        string[] lines = [.. Plans(voters, spares).Take(seeds).SelectMany(plan => RunClean(plan, int.MaxValue).Lines)];
        int transfers = Count("operator: transfer", ": begun");

        Assert.InRange(Count("operator: ", ": begun") - transfers, seeds + 1, int.MaxValue);
        Assert.InRange(transfers, (seeds / 3) + 1, int.MaxValue);
        Assert.All(
            ["steps down after a pause", "fails to save", "comes back with an empty disk"],
            phrase => Assert.NotEqual(0, Count(phrase)));

        int Count(params string[] parts) => lines.Count(line => parts.All(part => line.Contains(part, StringComparison.Ordinal)));
    }

    [Tier(Tier.Full)]
    [Theory]
    [InlineData(1, 4, 20)]
    [InlineData(5, 2, 25)]
    public void Nor_at_other_sizes(int voters, int spares, int seeds) =>
        Nor_do_changes_of_the_configuration_and_transfers(voters, spares, seeds);

    [Tier(Tier.Full)]
    [Theory]
    [InlineData(RaftMutations.AcknowledgeBeforePersisted)]
    [InlineData(RaftMutations.VotesWhileHearingLeader)]
    [InlineData(RaftMutations.ReferencesSnapshotsBeforeSaved)]
    [InlineData(RaftMutations.InstallKeepsConflictingEntries)]
    [InlineData(RaftMutations.CompactsBeyondApplied)]
    [InlineData(RaftMutations.IgnoresChunkChecksums)]
    [InlineData(RaftMutations.CountsOwnCopyEarly)]
    [InlineData(RaftMutations.TruncatesOnStaleAppend)]
    [InlineData(RaftMutations.CountsOneHalf)]
    [InlineData(RaftMutations.AppliesConfigurationAtCommit)]
    [InlineData(RaftMutations.CountsLearners)]
    [InlineData(RaftMutations.CountsHeads)]
    [InlineData(RaftMutations.ReweighsInOneStep)]
    [InlineData(RaftMutations.KeepsLeaseWhileHandingOver)]
    [InlineData(RaftMutations.CountsPromisesFromArrival)]
    [InlineData(RaftMutations.HonoursAbortedTransfers)]
    public void An_engine_that_breaks_a_promise_is_caught(RaftMutations mutation) => Assert.NotNull(
        MutantHunt.Run(Mutant.All.Single(mutant => mutant.Raft == mutation), RaftPlan.FirstRoughSeed, count: 400, jobs: 1));

    [Fact]
    public void A_second_run_gives_the_same_trace_hash()
    {
        RaftPlan plan = new(RaftPlan.FirstRoughSeed);

        Assert.Equal(RunClean(plan, lines: 0).Hash, RunClean(plan, lines: 100).Hash);
    }

    private static IEnumerable<RaftPlan> Plans(int voters, int spares) => Enumerable.Range(0, 10_000)
        .Select(number => new RaftPlan(RaftPlan.FirstRoughSeed + (2 * (ulong)number)))
        .Where(plan => (plan.Voters, plan.Spares) == (voters, spares));

    private static SeedResult RunClean(RaftPlan plan, int lines)
    {
        SeedResult result = RaftSeedRun.Run(plan.Seed, Mutant.None, lines);
        Assert.True(result.IsClean, $"seed {plan.Seed} broke {result.Rule}: {result.What}");
        return result;
    }
}
