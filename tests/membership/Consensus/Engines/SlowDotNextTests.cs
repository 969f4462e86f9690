namespace Cluster.Consensus.Tests.Engines;

/// <summary>Syncs and round trips beyond the election timeout, against DotNext's own timers.</summary>
public sealed class SlowDotNextTests
{
    [Tier(Tier.Default)]
    [Fact]
    public Task Slow_disks_elect_a_successor() => A_successor_is_elected_and_commits(3, 500, 0);

    [Tier(Tier.Full)]
    [Theory]
    [InlineData(3, 2000, 0)]
    [InlineData(5, 500, 0)]
    [InlineData(3, 0, 100)]
    [InlineData(3, 0, 200)]
    public async Task A_successor_is_elected_and_commits(int voters, int syncMs, int delayMs)
    {
        await using var cluster = new LiveCluster(ConsensusEngine.DotNext, voters);
        await cluster.AllHaveAsync(await cluster.CommitAsync(), cluster.Nodes);
        LiveNode leader = await cluster.LeaderAsync();
        cluster.Do(() =>
        {
            Array.ForEach(cluster.Nodes, node => node.SyncDuration = TimeSpan.FromMilliseconds(syncMs));
            cluster.Delay = TimeSpan.FromMilliseconds(delayMs);
            leader.IsCutOff = true;
        });

        await cluster.AllHaveAsync(await cluster.CommitAsync(), [.. cluster.Nodes.Where(node => node != leader)]);
    }
}
