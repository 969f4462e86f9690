using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>A daemon that is stopped in the middle of a restart, its own or lockd's, leaves, and exits with 0.</summary>
[Tier(Tier.Full)]
public sealed class StopDuringRestartTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_client_that_waits_for_the_next_lockd_releases_its_lock_to_the_daemon(bool isKilled)
    {
        using TemporaryFolder folder = new();
        await using Node node = await StartAsync(folder);
        await node.StartLockdAsync();
        await using LockdClient client =
            await LockdClient.ConnectAsync(Path.Combine(node.Folder, "lockd.sock"), LocalCluster.UserSpaceSpace);
        HeldLock held = await Eventually.Ends(client.LockAsync("r", LockMode.EX).AsTask(), "the lock");
        await (isKilled ? node.Lockd!.KillAsync() : node.Lockd!.StopAsync());

        Task stopping = node.Daemon!.StopAsync();
        await Eventually.Holds(() => !held.IsValid, "the loss of the lock", () => node.Tails);
        bool hasLeftEarly = stopping.IsCompleted;
        await held.DisposeAsync();

        await stopping;
        Assert.False(hasLeftEarly);
    }

    /// <summary>The delays aim at the preparation, the exit and the next start. The result must be the same for any.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(60)]
    [InlineData(150)]
    [InlineData(300)]
    [InlineData(700)]
    public async Task SIGTERM_follows_SIGUSR2(int delayMs)
    {
        using TemporaryFolder folder = new();
        await using Node node = await StartAsync(folder);

        await node.Daemon!.SignalAsync("USR2");
        await Task.Delay(delayMs);

        await node.Daemon.StopAsync();
    }

    internal static async Task<Node> StartAsync(TemporaryFolder folder)
    {
        Node node = new(1, folder.Path, ProgramSet.Current);
        try
        {
            node.Configure([node]);
            await node.StartDaemonAsync();
            return node;
        }
        catch
        {
            await node.DisposeAsync();
            throw;
        }
    }
}
