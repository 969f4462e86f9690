using System.Net.Sockets;
using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Hosting;
using Cluster.Client;
using Cluster.Fencing.Watchdog;
using Cluster.Membership;

namespace Cluster.Api.Server.Tests;

/// <summary>A restart of a daemon that has a watchdog, in this process and with a device that only counts.</summary>
[Tier(Tier.Full)]
public sealed class GuardedRestartTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly int _peer = FreePorts.Take();
    private readonly int _api = FreePorts.Take();
    private readonly CountingWatchdog _device = new();
    private readonly FakeGuardHost _machine;

    public GuardedRestartTests() => _machine = new FakeGuardHost(_folder.Path);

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
        Assert.Contains("watchdog or poisonPill has changed", (await AskAsync(isDry: false))?.Reason, StringComparison.Ordinal);
        Configure("5s");
        _machine.NextVersion = "0.8.0+290497de\n";
        Assert.Contains("0.8.0 supports feature level 12", (await AskAsync(isDry: false))?.Reason, StringComparison.Ordinal);
        _machine.NextVersion = "Segmentation fault";
        Assert.Contains("did not report its version", (await AskAsync(isDry: false))?.Reason, StringComparison.Ordinal);
        _machine.NextVersion = "0.10.0\n";
        bool? hadApi = null;
        _device.Closed = () => hadApi ??= Accepts(_folder["api.sock"]);
        Task<RestartRefusal?> restarting = AskAsync(isDry: false);
        Assert.False(await Eventually.Ends(running, "the first daemon to end"));
        Assert.Equal((true, false, false), (first.HandedOver.IsCompleted, _device.IsDisarmed, hadApi));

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
        Assert.Equal((true, 0, false), (_device.IsDisarmed, _machine.Stops, File.Exists(_machine.NotePath)));
    }

    [Fact]
    public async Task A_watchdog_that_was_handed_over_is_not_disarmed_by_a_daemon_that_has_not_resumed()
    {
        await using Daemon first = Create();
        Task<bool> running = await StartAsync(first, new TaskCompletionSource().Task);
        await UntilRestartIsPossibleAsync();
        first.AskForRestart();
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

        Assert.Equal((true, pets, false), (first.HandedOver.IsCompleted, _device.Pets, _device.IsDisarmed));
    }

    [Fact]
    public async Task A_default_timeout_follows_the_tolerance_and_is_handed_over_as_it_is()
    {
        await using Daemon first = Create(timeout: null);
        Task<bool> running = await StartAsync(first, new TaskCompletionSource().Task);
        await Eventually.Holds(() => _device.Timeout == TimeSpan.FromSeconds(12), "a timeout that covers tolerance and lease");
        await UntilStatusHasAsync("\"selfFencingMs\":36001");
        await UntilRestartIsPossibleAsync();
        first.AskForRestart();
        await Eventually.Ends(running, "the first daemon to end");

        var stop = new TaskCompletionSource();
        await using Daemon second = Create("5s");
        running = await StartAsync(second, stop.Task);
        await UntilStatusHasAsync("\"selfFencingMs\":15001");
        await UntilStatusHasAsync("set it to 12s");

        stop.SetResult();
        Assert.True(await Eventually.Ends(running, "the second daemon to end"));
        Assert.Equal((TimeSpan.FromSeconds(5), 0, false), (_device.Timeout, _machine.Stops, File.Exists(_machine.NotePath)));
    }

    [Fact]
    public async Task A_reload_that_fails_with_the_watchdog_armed_goes_back_and_resets_nothing()
    {
        await using Daemon first = Create();
        Task<bool> running = await StartAsync(first, new TaskCompletionSource().Task);
        await UntilRestartIsPossibleAsync();
        first.AskForRestart();
        await Eventually.Ends(running, "the first daemon to end");
        using var taken = new TcpListener(System.Net.IPAddress.Loopback, FreePorts.Take());
        taken.Start();
        string changed = first.InUse.Text.Replace($"127.0.0.1:{_peer}", $"{taken.LocalEndpoint}", StringComparison.Ordinal);
        int pets = _device.Pets;

        var stop = new TaskCompletionSource();
        await using Daemon second = Daemon.CreateAfter(
            first.InUse, () => ConfigurationFile.Parse(changed, first.InUse.File), _machine.Means((_, _) => _device));
        running = await StartAsync(second, stop.Task);
        await UntilStatusHasAsync("reload-failed");
        await Eventually.Holds(() => _device.Pets > pets, "a pet");

        stop.SetResult();
        Assert.True(await Eventually.Ends(running, "the second daemon to end"));
        Assert.Equal((true, 0), (_device.IsDisarmed, _machine.Stops));
    }

    [Fact]
    public async Task Dry_runs_wait_for_each_other()
    {
        var stop = new TaskCompletionSource();
        await using Daemon daemon = Create();
        Task<bool> running = await StartAsync(daemon, stop.Task);
        await UntilRestartIsPossibleAsync();

        RestartRefusal?[] answers = await Task.WhenAll(Enumerable.Range(0, 16).Select(_ => AskAsync(isDry: true)));

        stop.SetResult();
        Assert.True(await Eventually.Ends(running, "the daemon to end"));
        Assert.All(answers, Assert.Null);
    }

    private static bool Accepts(string path)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        return Record.Exception(() => socket.Connect(new UnixDomainSocketEndPoint(path))) is null;
    }

    private static async Task<Task<bool>> StartAsync(Daemon daemon, Task stop)
    {
        var serving = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Task<bool> running = Task.Run(() => daemon.RunAsync(_ => serving.SetResult(), stop, default));
        await await Eventually.Ends(Task.WhenAny(serving.Task, running), "the daemon to serve");
        return running;
    }

    private Task<RestartRefusal?> AskAsync(bool isDry) =>
        RestartClient.RunAsync(_folder["members.sock"], Eventually.Deadline, isDry);

    private Task UntilRestartIsPossibleAsync() =>
        Eventually.Holds(async () => await AskAsync(isDry: true) is null, "a dry run to pass");

    private async Task UntilStatusHasAsync(string text)
    {
        using var http = new HttpClient();
        var status = new Uri($"http://127.0.0.1:{_api}/v1/cluster");
        await Eventually.Holds(
            async () => (await http.GetStringAsync(status)).Contains(text, StringComparison.Ordinal), text);
    }

    private Daemon Create(string? timeout = "5s")
    {
        Configure(timeout);
        return Daemon.Create(ConfigurationFile.Load(_folder["n1.yaml"]), _machine.Means((_, expected) =>
            expected == _device.Timeout ? _device : throw new WatchdogException("another program has changed its timeout")));
    }

    private void Configure(string? timeout) => File.WriteAllText(_folder["n1.yaml"], $$"""
        cluster: demo
        node: n1
        nodes: [ { id: 1, name: n1, address: "127.0.0.1:{{_peer}}" } ]
        dataDirectory: ./data
        peerTls: plain
        api: { listen: "127.0.0.1:{{_api}}", socket: ./api.sock }
        members: { socket: ./members.sock }
        timing: { profile: lan, lease: 4s, tolerance: 6s }
        watchdog: { device: /nonexistent/watchdog{{(timeout is null ? "" : ", timeout: " + timeout)}} }
        logLevel: critical
        """);

    private sealed class CountingWatchdog : IWatchdogDevice
    {
        private int _pets;

        public int Pets => Volatile.Read(ref _pets);

        public bool IsDisarmed { get; private set; }

        public Action? Closed { get; set; }

        public string Identity => "counting";

        public TimeSpan Timeout { get; private set; } = TimeSpan.FromSeconds(5);

        public bool CanDisarm => true;

        public bool? ResetTheMachineLast => null;

        public void Pet() => Interlocked.Increment(ref _pets);

        public void SetTimeout(TimeSpan timeout) => Timeout = timeout;

        public void Disarm() => IsDisarmed = true;

        public void Dispose() => Closed?.Invoke();
    }
}
