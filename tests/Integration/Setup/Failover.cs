using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Setup;

/// <summary>What a cluster that was just set up has to do, however its files were made.</summary>
internal static class Failover
{
    /// <summary>Long leases, so that a busy machine gets no healthy node fenced.</summary>
    public const string Timing = "--set timing.profile=wan";

    /// <summary>n3 hangs while it holds a lock. Its BMC switches it off, and only then does n1 get the lock.</summary>
    public static async Task CheckAsync(BareMachines machines, string device)
    {
        CancellationToken cancellation = TestContext.Current.CancellationToken;
        await Eventually.Holds(
            () => Enumerable.Range(1, 3).All(node => File.Exists(machines.LockdSocket(node))), "lockd on every node");
        await using LockdClient victim = await LockdClient.ConnectAsync(machines.LockdSocket(3), "default", cancellation);
        await using LockdClient survivor = await LockdClient.ConnectAsync(machines.LockdSocket(1), "default", cancellation);
        HeldLock held =
            await Eventually.Ends(victim.LockAsync("volume", LockMode.EX, null, cancellation).AsTask(), "the lock on n3");
        Task<HeldLock> waiting = survivor.LockAsync("volume", LockMode.EX, null, cancellation).AsTask();

        machines.Power(3).Hang();

        await using HeldLock granted = await Eventually.Ends(waiting, "the lock on n1");
        Assert.Equal(["on", "off"], machines.Power(3).Done.Take(2));
        Assert.True(granted.Token > held.Token);
        string history = await machines.RunAsync("ssh root@n1 clusterctl fence history --json");
        FenceOperationDocument fence = JsonSerializer.Deserialize(history, ApiJson.Default.FenceOperationPage)!.Operations
            .Where(operation => operation.Node == "n3").MinBy(operation => operation.Id)!;
        Assert.Equal(Evidence.ObservedOff, fence.Evidence);
        Assert.Equal(device, fence.Attempts[0].Device);
        Assert.All([1, 2], node => Assert.Equal(["on"], machines.Power(node).Done));
    }
}
