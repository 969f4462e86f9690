using Cluster.Locks.Mastering.Tests.Simulation;

namespace Cluster.Locks.Mastering.Tests;

/// <summary>Members hang and links are cut while users lock, members join and members die.</summary>
[Tier(Tier.Default)]
[CpuBound]
public sealed class StallSimulationTests
{
    private const int Episodes = 3;

    // CLUSTER_LOCK_SEEDS runs more of them.
    private static readonly ulong Seeds =
        ulong.TryParse(Environment.GetEnvironmentVariable("CLUSTER_LOCK_SEEDS"), out ulong seeds) ? seeds : 40;

    [Fact]
    public void Reports_name_the_members_that_hold_others_up_in_time_and_no_other()
    {
        (int unreachable, int faulty, int heldUp) = (0, 0, 0);
        for (ulong seed = 1; seed <= Seeds; seed++)
        {
            SimulatedSpace space = new(seed, LockSpaceMutations.None);
            Exception? broken = Record.Exception(() => space.RunWithStalls(Episodes));
            Assert.True(broken is null, $"seed {seed}: {broken}");
            unreachable += space.Stalls.Unreachable;
            faulty += space.Stalls.AwaitedFaulty;
            heldUp += space.Stalls.AwaitedHeldUp;
        }

        Assert.True(
            unreachable > 1000 && faulty > 1000 && heldUp > 500,
            $"too tame: {unreachable} times unreachable; awaited {faulty} times at fault and {heldUp} times held up");
    }

    [Tier(Tier.Shipped)]
    [Theory]
    [InlineData(LockSpaceMutations.CountOwnPause, "L3")]
    [InlineData(LockSpaceMutations.WatchDeparted, "L3")]
    [InlineData(LockSpaceMutations.NoHeartbeats, "L4")]
    public void A_deliberate_fault_is_caught(LockSpaceMutations mutation, string promise)
    {
        Exception? caught = Enumerable.Range(1, 200)
            .Select(seed => Record.Exception(() => new SimulatedSpace((ulong)seed, mutation).RunWithStalls(Episodes)))
            .FirstOrDefault(exception => exception is not null);
        Assert.StartsWith(promise, Assert.IsType<Violation>(caught).Message, StringComparison.Ordinal);
    }
}
