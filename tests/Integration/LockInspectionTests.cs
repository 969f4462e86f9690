using Cluster.Api.Contract;
using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests;

/// <summary>What an operator sees of the locks of real lock managers.</summary>
public class LockInspectionTests
{
    [Fact]
    public async Task Any_node_tells_who_waits_for_whom_on_others()
    {
        CancellationToken cancellation = TestContext.Current.CancellationToken;
        await using RunningCluster cluster = await RunningCluster.StartAsync(options => options with { WithLockd = true });
        (NodeDefinition holding, NodeDefinition waiting, NodeDefinition asked) = (cluster.Nodes[0], cluster.Nodes[1], cluster.Nodes[2]);
        await cluster.UntilAsync(
            "every lockd has joined",
            [asked],
            seen => seen.Groups.Any(group => group is { State: GroupState.Ready, Members.Count: 3 }));
        await using LockdClient holder = await RunningCluster.ConnectLockdAsync(holding);
        await using LockdClient waiter = await RunningCluster.ConnectLockdAsync(waiting);
        HeldLock held = await Eventually.Ends(holder.LockAsync("volume-7", LockMode.EX, null, cancellation).AsTask(), "the lock");
        Task<HeldLock> next = waiter.LockAsync("volume-7", LockMode.PR, null, cancellation).AsTask();

        string told = "";
        await Eventually.Holds(
            async () => (told = await RunningCluster.CtlAsync(asked, "locks", LocalCluster.UserSpaceSpace, "--waits")).Contains("volume-7", StringComparison.Ordinal),
            "the wait to be told");

        Assert.Matches($@"{waiting.Name} +PR +volume-7 +m\d+/\d+ +{holding.Name} +EX", told);
        Assert.Matches($@"{LocalCluster.UserSpaceSpace} +ready +.* 1 +1 +\d+ +-", await RunningCluster.CtlAsync(asked, "locks"));
        await held.UnlockAsync();
        await (await Eventually.Ends(next, "the next holder")).UnlockAsync();
    }
}
