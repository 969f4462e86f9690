using Cluster.Locks.Tests.Support;

namespace Cluster.Locks.InProcess.Tests;

public sealed class JoiningTests
{
    [Theory]
    [InlineData(11, 32, 1)]
    [InlineData(1, 7, 1)]
    [InlineData(1, 32, 0)]
    public async Task A_wrong_setting_is_refused_before_it_disturbs_anybody(int weight, int valueBlockSize, int deadlockSeconds)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        ScriptedNode node = cluster.Cluster.AddNode("n2");
        LockSpaceSettings wrong = new()
        {
            Name = "s",
            Weight = weight,
            ValueBlockSize = valueBlockSize,
            DeadlockInterval = TimeSpan.FromSeconds(deadlockSeconds),
        };
        await Assert.ThrowsAsync<ArgumentException>(() => LockManager.JoinAsync(cluster.Cluster.Connect(node), wrong));
        Assert.Equal([cluster[0].Space.Member], cluster.Cluster.Joined);
    }
}
