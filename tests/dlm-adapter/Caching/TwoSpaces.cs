using Cluster.Locks.Contract;
using Cluster.Locks.Tests.Support;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>One lock space on two nodes, through either manager.</summary>
internal sealed record TwoSpaces(ILockSpace Own, ILockSpace Other, ScriptedNode OwnNode, IAsyncDisposable Nodes)
    : IAsyncDisposable
{
    public static async Task<TwoSpaces> StartAsync(bool lockd)
    {
        if (lockd)
        {
            TestCluster servers = await TestCluster.StartAsync(2);
            return new TwoSpaces(await servers[1].ConnectAsync(), await servers[0].ConnectAsync(), servers[1].Node, servers);
        }

        var members = await InProcess.Tests.TestCluster.StartAsync(2);
        return new TwoSpaces(members[1].Space, members[0].Space, members[1].Node, members);
    }

    public static Task<HeldLock> Take(ILockSpace space, string resource, LockMode mode, LockRequestOptions? options = null) =>
        Eventually.Ends(space.LockAsync(resource, mode, options).AsTask(), $"{mode} on {resource}");

    public ValueTask DisposeAsync() => Nodes.DisposeAsync();
}
