using Cluster.Locks.Mastering;
using Cluster.Locks.Mastering.Tests.Simulation;

namespace Cluster.Locks.Ranges.Tests;

/// <summary>Range locks while members fail and join, links break and trees migrate.</summary>
[CpuBound]
public sealed class RangeSimulationTests(ITestOutputHelper output)
{
    private const ulong MaxSeedsOfMutant = 2000;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_promise_breaks(bool transactions) => RunSeeds(1, 20, transactions);

    [Tier(Tier.Full)]
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_promise_breaks_on_further_seeds(bool transactions) => RunSeeds(1001, 400, transactions);

    [Theory]
    [InlineData(RangeMutations.LastPositionIgnored, "S8")]
    [InlineData(RangeMutations.GrowsOverHolders, "S8")]
    public void A_fault_in_granting_is_caught(RangeMutations mutation, string promise) =>
        Catch(LockSpaceMutations.None, mutation, promise, transactions: false);

    [Tier(Tier.Shipped)]
    [Theory]
    [InlineData(RangeMutations.RecoveryShrinks, "S8", false)]
    [InlineData(RangeMutations.MigrationShrinks, "range", false)]
    [InlineData(RangeMutations.CancelGrantsNothing, "audit", false)]
    [InlineData(RangeMutations.QueueHiddenFromSearch, "slow", true)]
    public void A_rarer_fault_is_caught(RangeMutations mutation, string promise, bool transactions) =>
        Catch(LockSpaceMutations.None, mutation, promise, transactions);

    [Tier(Tier.Shipped)]
    [Theory]
    [InlineData(LockSpaceMutations.RecoverAtStop, "S8")]
    [InlineData(LockSpaceMutations.ForgetGenerationInTokens, "S6")]
    [InlineData(LockSpaceMutations.LeaveTokensBehind, "S6")]
    [InlineData(LockSpaceMutations.HideDemotions, "history")]
    public void A_fault_of_the_lock_space_shows_with_ranges_too(LockSpaceMutations mutation, string promise) =>
        Catch(mutation, RangeMutations.None, promise, transactions: false);

    private static bool IsFailure(Exception e) => e is Violation or InvalidOperationException or KeyNotFoundException;

    private static SimulatedSpace Run(
        ulong seed, LockSpaceMutations ofSpace, RangeMutations ofRanges, bool transactions, List<string>? trace = null)
    {
        SimulatedSpace space = new(seed, ofSpace, ofRanges, trace, transactions);
        space.Run(transactions ? 1500 : 3000);
        return space;
    }

    private void RunSeeds(ulong firstSeed, int seeds, bool transactions)
    {
        long grown = 0, sideBySide = 0, deaths = 0, moves = 0, broken = 0, undecided = 0;
        for (ulong seed = firstSeed; seed < firstSeed + (ulong)seeds; seed++)
        {
            try
            {
                SimulatedSpace space = Run(seed, LockSpaceMutations.None, RangeMutations.None, transactions);
                grown += space.Ledger.Grown;
                sideBySide += space.Ledger.SideBySide;
                deaths += space.Deaths;
                moves += space.Moves;
                broken += space.Judge?.Broken ?? 0;
                undecided += space.Ledger.IsUndecided ? 1 : 0;
            }
            catch (Exception e) when (IsFailure(e))
            {
                List<string> trace = [];
                Assert.ThrowsAny<Exception>(() => Run(seed, LockSpaceMutations.None, RangeMutations.None, transactions, trace));
                Assert.Fail($"seed {seed}: {e}\n{string.Join('\n', trace.TakeLast(30))}");
            }
        }

        string seen = $"{grown} grown, {sideBySide} side by side, {deaths} deaths, {moves} moves, {broken} deadlocks broken";
        output.WriteLine(seen);
        Assert.True(
            grown > seeds && sideBySide > seeds && deaths > 0 && (transactions ? broken : moves) > 0, $"too tame: {seen}");
        Assert.True(undecided <= 1 + (seeds / 25), $"{undecided} histories are undecided");
    }

    private void Catch(LockSpaceMutations ofSpace, RangeMutations ofRanges, string promise, bool transactions)
    {
        for (ulong seed = 1; seed <= MaxSeedsOfMutant; seed++)
        {
            try
            {
                Run(seed, ofSpace, ofRanges, transactions);
            }
            catch (Exception e) when (IsFailure(e))
            {
                if (e.Message.StartsWith(promise, StringComparison.Ordinal))
                {
                    output.WriteLine($"seed {seed}");
                    return;
                }
            }
        }

        Assert.Fail($"{ofSpace}, {ofRanges}: not caught within {MaxSeedsOfMutant} seeds");
    }
}
