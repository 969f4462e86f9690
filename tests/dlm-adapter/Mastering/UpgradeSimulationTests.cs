using Cluster.Locks.Mastering.Tests.Simulation;

namespace Cluster.Locks.Mastering.Tests;

/// <summary>Lockds of release 0.6.0 and of this one in one lock space, under all faults of the simulation.</summary>
[Tier(Tier.Default)]
[CpuBound]
public sealed class UpgradeSimulationTests
{
    private const int Steps = 3000;

    [Fact]
    public void No_promise_breaks_while_releases_come_and_go() => Run(1, 20);

    [Tier(Tier.Full)]
    [Fact]
    public void No_promise_breaks_on_further_seeds() => Run(1001, 600);

    [Tier(Tier.Shipped)]
    [Fact]
    public void A_member_that_ignores_an_old_one_is_caught() =>
        Assert.StartsWith("agreement", FirstCaught(LockSpaceMutations.IgnoreOlderMembers), StringComparison.Ordinal);

    [Tier(Tier.Shipped)]
    [Fact]
    public void A_table_that_is_kept_on_a_fallback_is_caught() =>
        Assert.Matches("^(S8|audit|invariant|history|liveness)", FirstCaught(LockSpaceMutations.KeepTableOnFallback));

    private static string FirstCaught(LockSpaceMutations mutation)
    {
        Exception? caught = null;
        SeedHunt.AssertCaught(mutation, seeds: 1000, seed =>
        {
            caught = Record.Exception(() => new SimulatedSpace((ulong)seed, mutation) { MixesReleases = true }.Run(Steps));
            return caught is not null;
        });
        return caught!.Message;
    }

    private static void Run(int first, int seeds)
    {
        (long upgrades, long fallbacks, long moves, long granted) = (0, 0, 0, 0);
        for (int seed = first; seed < first + seeds; seed++)
        {
            var space = new SimulatedSpace((ulong)seed, LockSpaceMutations.None) { MixesReleases = true };
            if (Record.Exception(() => space.Run(Steps)) is { } broken)
            {
                List<string> trace = [];
                var again = new SimulatedSpace((ulong)seed, LockSpaceMutations.None, trace) { MixesReleases = true };
                Assert.ThrowsAny<Exception>(() => again.Run(Steps));
                Assert.Fail($"seed {seed}: {broken}\n{string.Join('\n', trace.TakeLast(40))}");
            }

            upgrades += space.Upgrades;
            fallbacks += space.Fallbacks;
            moves += space.Moves;
            granted += space.Ledger.Granted;
        }

        Assert.True(
            upgrades > seeds / 4 && fallbacks > seeds / 5 && moves > seeds / 4 && granted > 40 * seeds,
            $"too tame: {upgrades} upgrades, {fallbacks} fallbacks, {moves} moves, {granted} grants");
    }
}
