using Cluster.Consensus;
using Cluster.Simulation.Raft;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Tests;

[Tier(Tier.Default)]
[CpuBound]
public sealed class RaftFailoverTests
{
    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    public void After_a_leaders_death_a_healthy_network_commits_again_within_a_few_hundred_milliseconds(int voters)
    {
        RaftOptions defaults = new() { Self = new NodeId(1), Voters = [], Seed = 0 };
        RaftTiming timing = new(
            defaults.HeartbeatInterval, defaults.ElectionTimeoutMin, defaults.ElectionTimeoutMax, defaults.ClockRateBound);
        int[] outages =
        [
            .. Enumerable.Range(1, 100_000).Select(seed => new RaftPlan((ulong)seed))
                .Where(plan => plan is { Class: RaftSeedClass.Swarm, Spares: 0 } && plan.Voters == voters)
                .Take(100).Select(plan => OutageMs(plan, timing)).Order(),
        ];

        // Simulated time: these are the protocol's own delays, not this machine's.
        Assert.InRange(outages[50], 150, 300);

        // Votes split once in some hundred elections, which costs another round.
        Assert.InRange(outages[97], 150, 400);
        Assert.InRange(outages[99], 150, 600);
    }

    private static int OutageMs(RaftPlan plan, RaftTiming timing)
    {
        RaftWorld world = new(plan, Mutant.None, lines: 0);
        foreach (RaftHost host in world.RaftHosts)
        {
            host.Retime(timing);
            host.Disk.SyncMs = (1, 8);
            host.PowerOn("the first time");
            host.Revive();
        }

        world.RunUntil(SimTime.Ms(2_000 + (plan.Seed % 100)));
        LogIndex before = world.Checks.Truth.Last;
        world.Leader!.PowerOff("the leader dies");
        int outageMs = 0;
        for (; world.Checks.Truth.Last == before; outageMs++)
        {
            Assert.True(outageMs < 2_000, $"seed {plan.Seed}: nothing was committed for 2 s");
            world.RunUntil(world.Now + SimTime.Ms(1));
        }

        return outageMs;
    }
}
