using Cluster.Locks.Contract;
using Cluster.Locks.Hosting;
using Cluster.Locks.UserSpace.Client;
using Cluster.Locks.UserSpace.Server;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>A fault takes a held lock out of its master's table.</summary>
public sealed class MissingLockTests
{
    [Fact]
    public async Task A_client_of_lockd_is_told_and_the_other_clients_keep_their_locks()
    {
        await using SeveralLockds lockds = new();
        Lockd master = await lockds.StartAsync(settings => settings with { Spaces = ["s"] });
        await lockds.StartAsync(settings => settings with { Spaces = ["s"] });
        await Eventually.Holds(() => lockds.Cluster.IsReady("s", 2), "two members", lockds.Cluster.Describe);
        LockdClient first = await lockds.ConnectAsync(0, "s");
        await (await first.LockAsync("r", LockMode.NL)).UnlockAsync();
        HeldLock missing = await (await lockds.ConnectAsync(1, "s")).LockAsync("r", LockMode.EX);
        HeldLock other = await (await lockds.ConnectAsync(1, "s")).LockAsync("other", LockMode.EX);

        Drop(master.Hosts.Single(), "r");

        await Eventually.Holds(() => missing.Lost.IsCancellationRequested, "the holder to be told");
        Assert.Equal((false, true), (missing.IsValid, other.IsValid));
        Assert.Contains("the master of 'r' does not know this lock", lockds.Logger.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_user_of_the_in_process_manager_is_told_by_the_end_of_its_lock_space()
    {
        await using InProcess.Tests.TestCluster cluster = await InProcess.Tests.TestCluster.StartAsync(2);
        await (await cluster[0].Lock("r", LockMode.NL)).UnlockAsync();
        HeldLock missing = await cluster[1].Lock("r", LockMode.EX);

        Drop(cluster[0].Space.Host, "r");

        await Eventually.Holds(() => missing.Lost.IsCancellationRequested, "the holder to be told", cluster.Describe);
        Assert.False(missing.IsValid);
        Assert.False(cluster[0].Space.Lost.IsCancellationRequested);
    }

    private static void Drop(LockSpaceHost master, string name) =>
        master.Step(master, (host, _) => host.Core.Parts.Table.DropTree(ResourceName.Create(name)));
}
