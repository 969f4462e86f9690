using Cluster.Api.Contract;
using Cluster.Integration.Tests.Release;
using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests;

/// <summary>L8 for a real lockd. The test stands in for the service manager.</summary>
public sealed class HungLockdTests
{
    private const int Killed = 128 + 9;

    [Tier(Tier.Full)]
    [Fact]
    public async Task A_hung_lockd_is_killed_and_its_client_keeps_its_lock()
    {
        await using RunningCluster cluster = await RunningCluster.StartStrictAsync(
            each => each with { WithFenceDevices = false });
        NodeDefinition node = cluster.Nodes[0];
        await cluster.UntilAsync("feature level 13", [node], seen => seen.FeatureLevel >= 13);
        await using Service hung = new("env", node.Folder, node.Lockd("--replay-window", "120"));
        await hung.ReadyAsync();
        await using LockdClient client = await LockdClient.ConnectAsync(node.LockdSocket, "jobs");
        HeldLock held = await Eventually.Ends(client.LockAsync("kept", LockMode.EX).AsTask(), "the lock");

        await hung.SignalAsync("STOP");
        await cluster.UntilAsync("the hang to be recorded", [node], seen => seen.Groups is [{ Stall: not null }]);
        Assert.Equal(Killed, await hung.ExitCodeAsync());

        await using Service next = new("env", node.Folder, node.Lockd("--replay-window", "120"));
        await next.ReadyAsync();
        await Eventually.Ends(client.LockAsync("other", LockMode.EX).AsTask(), "a lock of the next lockd", () => next.Tail);
        await cluster.UntilAsync("the lock space", [node], seen => seen.Groups is [{ State: GroupState.Ready }]);
        await Eventually.Holds(() => held.IsValid, "the first lock to be valid");
        await client.DisposeAsync();
    }

    [Tier(Tier.Full)]
    [Fact]
    public async Task A_pause_of_the_whole_machine_kills_nothing()
    {
        await using RunningCluster cluster = await RunningCluster.StartAsync(each => each with { WithFenceDevices = false });
        NodeDefinition node = cluster.Nodes[0];
        await cluster.UntilAsync("feature level 13", [node], seen => seen.FeatureLevel >= 13);
        await RunningCluster.CtlAsync(node, "settings", "set", "timing.tolerance=5m", "--who", "the test");
        await cluster.UntilAsync("the new tolerance", [node], seen => seen.ToleranceMs == 300_000);
        await using Service lockd = new("env", node.Folder, node.Lockd());
        await lockd.ReadyAsync();
        await using LockdClient client = await LockdClient.ConnectAsync(node.LockdSocket, "jobs");
        HeldLock held = await Eventually.Ends(client.LockAsync("kept", LockMode.EX).AsTask(), "the lock");

        // The worst case: the daemon is counting already, and has its lease again before lockd wakes.
        await lockd.SignalAsync("STOP");
        await cluster.UntilAsync("the hang to be recorded", [node], seen => seen.Groups is [{ Stall: not null }]);
        node.Power.Hang();
        await Task.Delay(TimeSpan.FromSeconds(22), TestContext.Current.CancellationToken);
        node.Power.Resume();
        await Task.Delay(TimeSpan.FromSeconds(4), TestContext.Current.CancellationToken);
        await lockd.SignalAsync("CONT");

        await Eventually.Ends(client.LockAsync("other", LockMode.EX).AsTask(), "a lock after the pause", () => lockd.Tail);
        await Eventually.Holds(() => held.IsValid, "the first lock to be valid");
        lockd.AssertRunning();
    }

    [Tier(Tier.Full)]
    [Fact]
    public async Task A_lockd_in_no_lock_space_is_killed_only_when_it_hangs()
    {
        await using RunningCluster cluster = await RunningCluster.StartStrictAsync(
            each => each with { WithFenceDevices = false });
        await using Service idle = new("env", cluster.Nodes[0].Folder, cluster.Nodes[0].Lockd());
        await idle.ReadyAsync();
        await using Service hung = new("env", cluster.Nodes[1].Folder, cluster.Nodes[1].Lockd());
        await hung.ReadyAsync();

        await hung.SignalAsync("STOP");
        await Task.Delay(TimeSpan.FromSeconds(8), TestContext.Current.CancellationToken);
        hung.AssertRunning();

        Assert.Equal(Killed, await hung.ExitCodeAsync());
        idle.AssertRunning();
    }
}
