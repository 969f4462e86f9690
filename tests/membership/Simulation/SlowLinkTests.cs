using Cluster.Simulation.LockSpaces;
using Cluster.Simulation.Network;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Tests;

/// <summary>Links that deliver late, and the worlds in which they meet packing, slices, expiry and moves.</summary>
[CpuBound]
public sealed class SlowLinkTests
{
    [Fact]
    public void One_direction_stands_still_for_a_minute_and_then_delivers_everything_in_order()
    {
        Timeline time = new(seed: 1, lines: 0);
        Links links = new(time, hosts: 2);
        (List<int> there, List<int> back) = ([], []);
        Assert.True(links.Slow.TryHold(1, 2, SimTime.Seconds(60)));

        // The last ones are sent while the first are being delivered.
        foreach (int number in Enumerable.Range(0, 610))
        {
            time.After(SimTime.Ms(number < 600 ? 100 * number : 59_400 + number), () =>
            {
                links.Carry(1, 2, () => there.Add(number));
                links.Carry(2, 1, () => back.Add(number));
            });
        }

        time.RunUntil(SimTime.Seconds(59.99));
        Assert.Equal((0, 600), (there.Count, back.Count));
        time.RunUntil(SimTime.Seconds(61));

        Assert.Equal(Enumerable.Range(0, 610), there);
        Assert.False(links.Slow.Holds(1, 2));
    }

    [Tier(Tier.Default)]
    [Theory]
    [InlineData(SeedRun.FirstWithLocks + 6, 0)]
    [InlineData(SeedRun.FirstWithSessions + 6, 1)]
    public void One_short_run_crosses_every_threshold_of_the_lock_core(ulong seed, int group)
    {
        World world = new(new SeedPlan(seed), Mutant.None, lines: 0);

        SeedResult result = MembershipSeedRun.Run(world);

        Assert.True(result.IsClean, $"seed {seed} broke {result.Rule}: {result.What}");
        LockSpaceChecker space = world.Checks.LockSpaces[group];
        Assert.InRange(world.LockLinks.Slow.LateMessages, 100, int.MaxValue);
        Assert.InRange(space.Members.Sum(member => member.Slices), 10, int.MaxValue);
        Assert.InRange(space.Members.Sum(member => member.Packings), 10, int.MaxValue);
        Assert.InRange(space.Expiries, 10, int.MaxValue);
        Assert.InRange(space.Members.Sum(member => member.Core.Counters.TreesTaken), 10, int.MaxValue);
        Assert.InRange(space.State.Audits, 50, int.MaxValue);
    }

    [Tier(Tier.Default)]
    [Fact]
    public void The_audit_finds_the_route_that_a_late_message_has_changed() =>
        Assert.Equal("audit", MutantTests.Catch("late-move-trusted").Rule);
}
