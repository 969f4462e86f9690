using Cluster.Simulation.Raft;

namespace Cluster.Simulation.Tests;

/// <summary>The seeds whose nodes exchange receipts.</summary>
[Tier(Tier.Default)]
[CpuBound]
public sealed class RollbackSeedTests
{
    private static IEnumerable<ulong> Seeds => Enumerable.Range(0, 2_000).Select(each => SeedRun.FirstWithReceipts + (ulong)each);

    [Theory]
    [InlineData(3)]
    public void A_rolled_back_voter_withholds_its_vote_and_catches_up(int voters) =>
        AssertClean(Seeds.Where(seed => new RaftPlan(seed) is { RollsBack: true } plan && plan.Voters == voters).Take(6));

    [Tier(Tier.Full)]
    [Theory]
    [InlineData(2)]
    [InlineData(5)]
    public void So_it_does_at_other_sizes(int voters) =>
        A_rolled_back_voter_withholds_its_vote_and_catches_up(voters);

    [Theory]
    [InlineData(4)]
    public void No_other_fault_is_taken_for_a_rollback(int seeds) =>
        AssertClean(Seeds.Where(seed => !new RaftPlan(seed).RollsBack).Take(seeds));

    [Tier(Tier.Full)]
    [Fact]
    public void Nor_on_further_seeds() => No_other_fault_is_taken_for_a_rollback(24);

    private static void AssertClean(IEnumerable<ulong> seeds) => Assert.All(
        seeds.Select(seed => SeedRun.Run(seed, Mutant.None)),
        result => Assert.True(result.IsClean, $"seed {result.Seed} broke {result.Rule}: {result.What}"));
}
