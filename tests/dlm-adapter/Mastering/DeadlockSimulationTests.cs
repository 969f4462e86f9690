using Cluster.Locks.Mastering.Tests.Simulation;

namespace Cluster.Locks.Mastering.Tests;

/// <summary>
/// Transactions that run into deadlocks over several resources and masters, while members die and join. Each run ends only when all
/// of them have come to their end, without a user that gives up.
/// </summary>
[Tier(Tier.Default)]
[CpuBound]
public sealed class DeadlockSimulationTests
{
    private const int Steps = 1500;

    // CLUSTER_DEADLOCK_SEEDS runs more of them.
    private static readonly ulong Seeds =
        ulong.TryParse(Environment.GetEnvironmentVariable("CLUSTER_DEADLOCK_SEEDS"), out ulong seeds) ? seeds : 100;

    [Theory]
    [InlineData(1)]
    public void Nobody_is_refused_without_a_deadlock_and_no_deadlock_lasts(int firstSeed)
    {
        int broken = 0;
        int twice = 0;
        for (ulong seed = (ulong)firstSeed; seed < (ulong)firstSeed + Seeds; seed++)
        {
            SimulatedSpace space = new(seed, LockSpaceMutations.None, transactions: true);
            try
            {
                space.Run(Steps);
            }
            catch (Exception wrong) when (wrong is Violation or InvalidOperationException or KeyNotFoundException)
            {
                List<string> trace = [];
                Assert.ThrowsAny<Exception>(() => new SimulatedSpace(seed, LockSpaceMutations.None, trace, transactions: true).Run(Steps));
                Assert.Fail($"seed {seed}: {wrong.Message}\n{wrong.StackTrace}\n{string.Join('\n', trace.TakeLast(60))}");
            }

            broken += space.Judge!.Broken;
            twice += space.Judge.BrokenTwice;
        }

        TestContext.Current.TestOutputHelper!.WriteLine($"{Seeds} runs: {broken} refused, {twice} of them a moment too late");
        Assert.True(broken > (int)Seeds, $"too tame: {broken} deadlocks in {Seeds} runs");
        Assert.True(twice * 20 < broken, $"{twice} of {broken} were refused for a deadlock that another one had broken a moment before");
    }

    [Tier(Tier.Full)]
    [Theory]
    [InlineData(10_001)]
    [InlineData(20_001)]
    [InlineData(30_001)]
    public void Nor_on_further_seeds(int firstSeed) =>
        Nobody_is_refused_without_a_deadlock_and_no_deadlock_lasts(firstSeed);

    [Tier(Tier.Shipped)]
    [Theory]
    [InlineData(LockSpaceMutations.WrongVictim, "victim")]
    [InlineData(LockSpaceMutations.SearchOnce, "slow")]
    [InlineData(LockSpaceMutations.HideCycles, "untold")]
    [InlineData(LockSpaceMutations.BreakUnconfirmed, "phantom")]
    public void A_deliberate_fault_is_caught(LockSpaceMutations mutation, string promise) => SeedHunt.AssertCaught(
        mutation,
        seeds: 3000,
        seed => Record.Exception(() => new SimulatedSpace((ulong)seed, mutation, transactions: true).Run(Steps)) is { } caught
            && Assert.IsType<Violation>(caught).Message.StartsWith(promise, StringComparison.Ordinal));
}
