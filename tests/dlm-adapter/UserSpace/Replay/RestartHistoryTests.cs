using Cluster.Client.Processes;
using Cluster.Linearizability;
using Cluster.Linearizability.Locks;
using Cluster.Locks.Tests.Support;
using Cluster.Locks.UserSpace.Client;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>Histories across restarts of lockd, checked against the specification of a lock that never restarts.</summary>
public sealed class RestartHistoryTests
{
    private const int Phase = 400;

    [Tier(Tier.Full)]
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_rolling_restart_under_load_loses_no_lock(bool isKilled)
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(3);
        LockHistory history = new();
        List<LockdClient> clients = [];
        foreach (RestartingCluster.Node node in cluster.Nodes)
        {
            clients.AddRange(await node.ConnectAsync(), await node.ConnectAsync());
        }

        using LockUsers users = new(history, clients, seed: 1);
        await ProgressAsync(cluster, history);
        foreach (RestartingCluster.Node node in cluster.Nodes)
        {
            history.Restarting();
            await node.RestartAsync(isKilled);
            await cluster.UntilReadyAsync();
            await ProgressAsync(cluster, history);
        }

        await Eventually.Ends(users.FinishAsync(), "the users to finish", cluster.Describe);
        Assert.All(clients, client => Assert.Null(client.LostReason));
        CheckResult<GuardedCall> result = history.Check();
        Assert.True(result.Verdict == Verdict.Linearizable, result.ToString());
    }

    [Fact]
    public async Task A_holder_that_is_released_before_it_has_replayed_is_caught()
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(2);
        LockHistory history = new();
        RecordedLock first = await history.AddUser(await cluster[1].ConnectAsync()).LockAsync("r", LockMode.EX);
        history.Restarting();
        await cluster[1].StopAsync(isKilled: true);

        ProcessIdentity self = ProcessIdentity.Of(Environment.ProcessId)!.Value;
        await cluster[1].Daemon.ReleaseHolderAsync(cluster.Cluster.Joined[1], new Server.ClientProcess(self).Holder, default);
        Assert.Equal(0, cluster[1].Daemon.Holders);
        (await history.AddUser(await cluster[0].ConnectAsync()).LockAsync("r", LockMode.EX)).Write();
        first.Write();

        Assert.Equal(Verdict.NotLinearizable, history.Check().Verdict);
        await cluster[1].StartAsync();
    }

    private static Task ProgressAsync(RestartingCluster cluster, LockHistory history)
    {
        int goal = history.Count + Phase;
        return Eventually.Holds(() => history.Count >= goal, $"{Phase} more operations", cluster.Describe);
    }
}
