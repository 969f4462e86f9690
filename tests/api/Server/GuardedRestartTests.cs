using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Fencing;
using Cluster.Api.Server.Hosting;
using Cluster.Client;
using Cluster.Fencing.PoisonPill;
using Cluster.Fencing.Watchdog;

namespace Cluster.Api.Server.Tests;

/// <summary>A restart of a daemon that has a watchdog, in this process and with a device that only counts.</summary>
[Tier(Tier.Full)]
public sealed class GuardedRestartTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly int _peer = FreePorts.Take();
    private readonly CountingWatchdog _device = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_watchdog_stays_armed_and_is_petted_again_for_the_resumed_incarnation()
    {
        await using Daemon first = Create();
        Task<bool> running = await StartAsync(first, new TaskCompletionSource().Task);
        await using MembershipClient client = await MembershipClient.ConnectAsync(_folder["members.sock"], default);
        IGroupMembership member = await Eventually.Ends(client.JoinGroupAsync(new("g", "127.0.0.1:1"), default), "the join");
        await UntilRestartIsPossibleAsync();
        var incarnation = client.Current.Incarnation;

        Configure("6s");
        Assert.Contains("watchdog or poisonPill has changed", await AskAsync(isDry: false), StringComparison.Ordinal);
        Configure("5s");
        Task<string?> restarting = AskAsync(isDry: false);
        Assert.False(await Eventually.Ends(running, "the first daemon to end"));
        Assert.Equal((RestartKind.InPlace, false), (first.Restart, _device.IsDisarmed));

        var stop = new TaskCompletionSource();
        int pets = _device.Pets;
        await using Daemon second = Create();
        running = await StartAsync(second, stop.Task);
        Assert.Null(await Eventually.Ends(restarting, "the restart"));
        await Eventually.Holds(() => _device.Pets > pets && client.Lease.IsHeld, "a pet and a lease");
        Assert.Equal(incarnation, client.Current.Incarnation);

        await member.LeaveAsync(default);
        stop.SetResult();
        Assert.True(await Eventually.Ends(running, "the second daemon to end"));
        Assert.True(_device.IsDisarmed);
    }

    [Fact]
    public async Task A_watchdog_that_was_handed_over_is_not_disarmed_by_a_daemon_that_has_not_resumed()
    {
        var restart = new TaskCompletionSource();
        await using Daemon first = Create();
        first.RestartAsked = restart.Task;
        Task<bool> running = await StartAsync(first, new TaskCompletionSource().Task);
        await UntilRestartIsPossibleAsync();
        restart.SetResult();
        await Eventually.Ends(running, "the first daemon to end");
        File.Delete(_folder["data/memberships"]);
        int pets = _device.Pets;

        var stop = new TaskCompletionSource();
        await using Daemon second = Create();
        running = await StartAsync(second, stop.Task);
        await using MembershipClient client = await MembershipClient.ConnectAsync(_folder["members.sock"], default);
        await Eventually.Holds(() => client.Lease.IsHeld, "the lease of a new incarnation");
        stop.SetResult();
        await Eventually.Ends(running, "the second daemon to end");

        Assert.Equal((RestartKind.ByManager, pets, false), (first.Restart, _device.Pets, _device.IsDisarmed));
    }

    private static async Task<Task<bool>> StartAsync(Daemon daemon, Task stop)
    {
        var serving = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Task<bool> running = Task.Run(() => daemon.RunAsync(_ => serving.SetResult(), stop, default));
        await await Eventually.Ends(Task.WhenAny(serving.Task, running), "the daemon to serve");
        return running;
    }

    private Task<string?> AskAsync(bool isDry) => RestartClient.RunAsync(_folder["members.sock"], Eventually.Deadline, isDry);

    private Task UntilRestartIsPossibleAsync() =>
        Eventually.Holds(async () => await AskAsync(isDry: true) is null, "a dry run to pass");

    private Daemon Create()
    {
        Configure("5s");
        return Daemon.Create(ConfigurationFile.Load(_folder["n1.yaml"]), new GuardMeans((_, _) => _device, _device));
    }

    private void Configure(string timeout) => File.WriteAllText(_folder["n1.yaml"], $$"""
        cluster: demo
        node: n1
        nodes: [ { id: 1, name: n1, address: "127.0.0.1:{{_peer}}" } ]
        dataDirectory: ./data
        peerTls: plain
        api: { listen: "127.0.0.1:0", socket: ./api.sock }
        members: { socket: ./members.sock }
        timing: { profile: lan, lease: 4s }
        watchdog: { device: /nonexistent/watchdog, timeout: {{timeout}} }
        logLevel: critical
        """);

    private sealed class CountingWatchdog : IWatchdogDevice, ISelfStopper
    {
        private int _pets;

        public int Pets => Volatile.Read(ref _pets);

        public bool IsDisarmed { get; private set; }

        public string Identity => "counting";

        public TimeSpan Timeout => TimeSpan.FromSeconds(5);

        public bool CanDisarm => true;

        public bool? ResetTheMachineLast => null;

        public void Pet() => Interlocked.Increment(ref _pets);

        public void Disarm() => IsDisarmed = true;

        public void Stop(PillAction action) => throw new InvalidOperationException("no pill was written");

        public void Dispose()
        {
        }
    }
}
