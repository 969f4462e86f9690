using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>Restarts that no command has prepared.</summary>
[Tier(Tier.Full)]
public sealed class UnplannedRestartTests
{
    [Fact]
    public async Task SIGHUP_restarts_the_daemon_in_place()
    {
        using TemporaryFolder folder = new();
        await using Node node = await StopDuringRestartTests.StartAsync(folder);

        await node.RestartDaemonBySignalAsync("HUP");

        await node.Daemon!.StopAsync();
    }

    [Theory]
    [InlineData("HUP")]
    [InlineData("USR2")]
    public async Task A_signal_is_refused_if_the_next_daemon_could_not_read_its_key(string signal)
    {
        using TemporaryFolder folder = new();
        await using Node node = await StopDuringRestartTests.StartAsync(folder);
        string incarnation = (await node.GetAsync("/v1/nodes/n1")).Text("incarnation");
        node.Configure([node], peerTls: "{ ca: absent.crt, certificate: absent.crt, key: absent.key }");

        await node.Daemon!.SignalAsync(signal);

        await Eventually.Holds(
            () => node.Tails.Contains("Can't restart", StringComparison.Ordinal), "a refusal", () => node.Tails);
        Assert.Equal(incarnation, (await node.GetAsync("/v1/nodes/n1")).Text("incarnation"));
    }

    [Fact]
    public async Task A_daemon_that_crashes_while_lockd_is_away_resumes_for_the_holders()
    {
        using TemporaryFolder folder = new();
        await using Node node = new(1, folder.Path, ProgramSet.Current) { BootId = Guid.NewGuid() };
        node.Configure([node]);
        await node.StartDaemonAsync();
        await node.StartLockdAsync();
        await using LockdClient client = await LockdClient.ConnectAsync(node.LockdSocket, LocalCluster.UserSpaceSpace);
        await using HeldLock held = await Eventually.Ends(client.LockAsync("r", LockMode.EX).AsTask(), "the lock");
        string incarnation = (await node.GetAsync("/v1/nodes/n1")).Text("incarnation");
        await node.Lockd!.KillAsync();
        await node.Daemon!.KillAsync();

        await node.StartDaemonAsync();
        await node.StartLockdAsync();

        Assert.True(incarnation == (await node.GetAsync("/v1/nodes/n1")).Text("incarnation"), node.Tails);
        await (await Eventually.Ends(client.LockAsync("next", LockMode.EX).AsTask(), "the replay")).DisposeAsync();
        Assert.True(held.IsValid);
    }

    [Fact]
    public async Task The_status_names_a_process_that_runs_and_keeps_a_lock_in_doubt()
    {
        using TemporaryFolder folder = new();
        await using Node node = await StopDuringRestartTests.StartAsync(folder);
        await node.StartLockdAsync();
        LockdClientOptions impatient = new() { ReplayWindow = TimeSpan.FromMilliseconds(1) };
        await using LockdClient client = await LockdClient.ConnectAsync(node.LockdSocket, LocalCluster.UserSpaceSpace, impatient);
        await using HeldLock held = await Eventually.Ends(client.LockAsync("r", LockMode.EX).AsTask(), "the lock");
        await node.Lockd!.KillAsync();
        await Eventually.Holds(() => !held.IsValid, "the loss of the lock");

        await node.StartLockdAsync();

        await node.UntilAsync("/v1/cluster", "the item", status =>
            status.Items("attention").Any(item => item.Text("cause") == "lost-lock-held"));
    }
}
