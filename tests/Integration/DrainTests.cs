using Cluster.Api.Contract;
using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests;

/// <summary>The manual's way out of a cluster: drain, then leave.</summary>
public class DrainTests
{
    [Fact]
    public async Task A_node_whose_lockd_serves_a_holder_is_drained_and_leaves_and_nobody_fences_it()
    {
        await using RunningCluster cluster = await RunningCluster.StartAsync(
            options => options with { WithLockd = true, Timing = RunningCluster.LongLeases });
        (NodeDefinition leaves, NodeDefinition stays) = (cluster.Nodes[2], cluster.Nodes[0]);
        await cluster.UntilAsync(
            "the lock servers are there", [stays], seen => seen.Quorum.SettingsVersion > 0 && seen.Groups.Any(group => group is { State: GroupState.Ready, Members.Count: 3 }));
        await using LockdClient client = await RunningCluster.ConnectLockdAsync(leaves);
        HeldLock held = await Eventually.Ends(client.LockAsync("volume-7", LockMode.EX, null, TestContext.Current.CancellationToken).AsTask(), "the lock");

        // The holder does not give way: everybody is told, and nothing is lost.
        ProcessResult inVain = await RunningCluster.TryCtlAsync(stays, "drain", "n3", "--wait", "--timeout", "2", "--who", "Ada");
        Assert.Equal(1, inVain.ExitCode);
        Assert.Contains($"{LocalCluster.UserSpaceSpace}: lockd, for process {Environment.ProcessId} (locks: 1)", inVain.Error, StringComparison.Ordinal);
        ProcessResult refused = await RunningCluster.TryCtlAsync(leaves, "leave", "n3", "--who", "Ada");
        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("Drain it first", refused.Error, StringComparison.Ordinal);
        Assert.True(held.IsValid && client.LeaveRequested.IsCancellationRequested);

        await held.UnlockAsync();
        await RunningCluster.CtlAsync(stays, "drain", "n3", "--wait", "--who", "Ada");
        await RunningCluster.CtlAsync(leaves, "leave", "n3", "--who", "Ada");

        // Its programs are started again unless they end with 0.
        await Eventually.Holds(() => !leaves.Power.IsOn, "lockd and clusterd to end for good");
        await cluster.UntilAsync("n3 has left", [stays], seen => seen.Nodes[2] is { State: NodeState.Left, Voting: true });
        await RunningCluster.CtlAsync(stays, "nodes", "remove", "n3", "--yes", "--who", "Ada");
        await cluster.UntilAsync("n3 is removed", [stays], seen => seen.Quorum.Voters.Count == 2 && seen.Healthy);
        Assert.DoesNotContain(
            await cluster.EventsAsync(stays), line => line.Contains("node-down", StringComparison.Ordinal) || line.Contains("fence-opened", StringComparison.Ordinal));
        Assert.Equal(["on"], leaves.Power.Done);
    }
}
