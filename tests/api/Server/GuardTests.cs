using System.Globalization;
using System.Text.Json;
using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Fencing;
using Cluster.Api.Server.Hosting;
using Cluster.Client;
using Cluster.Fencing.PoisonPill;
using Cluster.Fencing.Watchdog;
using Cluster.Transport.Security;

namespace Cluster.Api.Server.Tests;

/// <summary>The watchdog of a daemon that runs in this process: its device tells of the reset instead of doing it.</summary>
[Tier(Tier.Default)]
public sealed class GuardTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly int _peer = FreePorts.Take();
    private readonly int _api = FreePorts.Take();

    [Fact]
    public void The_files_keys_are_read_and_without_a_section_there_is_none()
    {
        Assert.Equal(
            new WatchdogConfiguration("/dev/watchdog", TimeSpan.FromSeconds(5)) { FollowsTolerance = true },
            Parse("watchdog: {}").Watchdog);
        Assert.Equal(new WatchdogConfiguration("/dev/watchdog1", TimeSpan.FromSeconds(8)), Parse("watchdog: { device: /dev/watchdog1, timeout: 8s }").Watchdog);
        Assert.Equal((null, null), (Parse("").Watchdog, Parse("").PoisonPill));
        Assert.Equal(["/dev/a", "/dev/b", "/dev/c"], Parse("watchdog: {}\npoisonPill: { devices: [/dev/a, /dev/b, /dev/c] }").PoisonPill!.Devices);
    }

    [Theory]
    [InlineData("watchdog: { timeout: 1500ms }", "watchdog.timeout", "whole number of seconds")]
    [InlineData("watchdog: { timeout: 0s }", "watchdog.timeout", "whole number of seconds")]
    [InlineData("watchdog: { device: watchdog }", "watchdog.device", "absolute path")]
    [InlineData("watchdog: { tiemout: 5s }", "watchdog.tiemout", "")]
    [InlineData("poisonPill: { devices: [/dev/a] }", "poisonPill", "needs 'watchdog'")]
    [InlineData("watchdog: {}\npoisonPill: { devices: [] }", "poisonPill.devices", "1 to 3")]
    [InlineData("watchdog: {}\npoisonPill: { devices: [/dev/a, /dev/a] }", "poisonPill.devices", "different")]
    [InlineData("watchdog: {}\nquorum: { twoNode: true }", "watchdog", "both would be reset")]
    public void What_makes_no_sense_is_refused_by_name(string lines, string key, string complaint)
    {
        string message = Assert.Throws<ConfigurationException>(() => Parse(lines)).Message;
        Assert.Contains(key, message, StringComparison.Ordinal);
        Assert.Contains(complaint, message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_daemon_pets_its_watchdog_tells_of_it_and_disarms_it_when_it_has_left()
    {
        var device = new TellingWatchdog();
        var stop = new TaskCompletionSource();
        Task<bool> running = Run(device, stop.Task, CancellationToken.None);
        using var client = new HttpClient { BaseAddress = new Uri(Text($"http://127.0.0.1:{_api}")) };
        JsonElement watchdog = default;
        await Eventually.Holds(
            async () => !running.IsCompleted && (watchdog = await Watchdog(client)).ValueKind == JsonValueKind.Object && watchdog.GetProperty("verdict").GetString() == "has-lease",
            "the watchdog to be petted for a lease");
        Assert.Equal(("telling", true), (watchdog.GetProperty("identity").GetString(), watchdog.GetProperty("petted").GetBoolean()));
        string metrics = await client.GetStringAsync("/metrics");
        Assert.Contains("cluster_watchdog_petted", metrics, StringComparison.Ordinal);
        Assert.Contains("cluster_watchdog_margin_seconds", metrics, StringComparison.Ordinal);

        stop.SetResult();
        Assert.True(await Eventually.Ends(running, "the daemon to end"));
        Assert.True(device.Pets > 0);
        Assert.Equal((true, true), (device.Disarmed, device.Disposed));
    }

    [Fact]
    public async Task A_daemon_that_ends_without_leaving_leaves_the_watchdog_armed_and_the_next_one_does_not_touch_it()
    {
        var device = new TellingWatchdog();
        var stop = new TaskCompletionSource();
        using var hurry = new CancellationTokenSource();
        Task<bool> running = Run(device, stop.Task, hurry.Token);
        using var client = new HttpClient { BaseAddress = new Uri(Text($"http://127.0.0.1:{_api}")) };
        await Eventually.Holds(
            async () => (await Watchdog(client)) is { ValueKind: JsonValueKind.Object } watchdog && watchdog.GetProperty("verdict").GetString() == "has-lease", "the node to have a lease");
        await using MembershipClient member = await JoinAsync();
        await hurry.CancelAsync();
        stop.SetResult();
        await Assert.ThrowsAnyAsync<Exception>(async () => Assert.True(await Eventually.Ends(running, "the daemon to end")));
        Assert.Equal((false, true), (device.Disarmed, device.Disposed));

        var next = new TellingWatchdog();
        var error = await Assert.ThrowsAsync<ConfigurationException>(() => Run(next, Task.CompletedTask, CancellationToken.None));
        Assert.Contains("about to be reset", error.Message, StringComparison.Ordinal);
        Assert.Equal(0, next.Opened);
    }

    [Fact]
    public async Task The_promise_follows_systemds_settings_and_a_graceful_leave_resets_nothing()
    {
        var machine = new FakeGuardHost(_folder.Path) { Facts = FakeGuardHost.Exposed };
        var stop = new TaskCompletionSource();
        var device = new TellingWatchdog();
        await using Daemon daemon = Daemon.Create(Configuration(), machine.Means((_, timeout) => device.Open(timeout)));
        Task<bool> running = Task.Run(() => daemon.RunAsync(_ => { }, stop.Task, CancellationToken.None), CancellationToken.None);
        using var client = new HttpClient { BaseAddress = new Uri(Text($"http://127.0.0.1:{_api}")) };
        await UntilLeaseAsync(client);
        Assert.False(await PromisesAsync());
        Assert.Contains("RebootWatchdogSec", await client.GetStringAsync("/v1/cluster"), StringComparison.Ordinal);

        machine.Facts = FakeGuardHost.Packaged;
        await Eventually.Holds(PromisesAsync, "the promise");
        machine.Facts = FakeGuardHost.Packaged with { Manager = null };
        int reads = machine.Reads;
        await Eventually.Holds(() => machine.Reads > reads + 2, "systemd not to answer");
        Assert.True(await PromisesAsync());
        machine.Facts = FakeGuardHost.Exposed;
        await Eventually.Holds(async () => !await PromisesAsync(), "the promise to be withdrawn");

        stop.SetResult();
        Assert.True(await Eventually.Ends(running, "the daemon to end"));
        Assert.Equal((0, false), (machine.Stops, File.Exists(machine.NotePath)));

        async Task<bool> PromisesAsync() =>
            (await client.GetStringAsync("/v1/nodes/n1")).Contains("selfFencingMs", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_daemon_that_cannot_leave_resets_the_machine_before_it_closes_the_device()
    {
        var device = new TellingWatchdog();
        bool? wasClosed = null;
        var machine = new FakeGuardHost(_folder.Path) { Stopping = () => wasClosed = device.Disposed };
        var stop = new TaskCompletionSource();
        using var hurry = new CancellationTokenSource();
        await using Daemon daemon = Daemon.Create(Configuration(), machine.Means((_, timeout) => device.Open(timeout)));
        Task<bool> running = Task.Run(() => daemon.RunAsync(_ => { }, stop.Task, hurry.Token), CancellationToken.None);
        using var client = new HttpClient { BaseAddress = new Uri(Text($"http://127.0.0.1:{_api}")) };
        await UntilLeaseAsync(client);
        await using MembershipClient member = await JoinAsync();

        await hurry.CancelAsync();
        stop.SetResult();
        await Record.ExceptionAsync(() => Eventually.Ends(running, "the daemon to end"));

        Assert.Equal((1, false, true), (machine.Stops, wasClosed, File.Exists(machine.NotePath)));
    }

    [Fact]
    public async Task A_daemon_with_another_data_folder_does_not_touch_a_watchdog_that_a_crash_left_armed()
    {
        var device = new TellingWatchdog();
        var machine = new FakeGuardHost(_folder.Path);
        machine.LeaveNote(isAlive: false);
        await using Daemon daemon = Daemon.Create(Configuration(), machine.Means((_, timeout) => device.Open(timeout)));

        var error = await Assert.ThrowsAsync<ConfigurationException>(
            () => daemon.RunAsync(_ => { }, Task.CompletedTask, CancellationToken.None));

        Assert.Contains("about to be reset", error.Message, StringComparison.Ordinal);
        Assert.Equal(0, device.Opened);
    }

    [Fact]
    public async Task A_socket_that_is_taken_is_no_reason_for_a_reset()
    {
        await File.WriteAllTextAsync(_folder["api.sock"], "not a socket");
        var device = new TellingWatchdog();

        await Assert.ThrowsAnyAsync<IOException>(() => Run(device, Task.CompletedTask, CancellationToken.None));

        Assert.Equal(0, device.Opened);
    }

    [Theory]
    [InlineData("certificate: n1.crt, key: nowhere.key", "nowhere.key")]
    [InlineData("certificate: n1.crt, key: n2.key", "n2.key")]
    [InlineData("certificate: n3.crt, key: n3.key", "n3.key may be read by others")]
    [InlineData("certificate: n1.crt, key: n1.key, clients: nowhere.crt", "api.tls.clients: ")]
    public async Task A_certificate_of_the_api_that_cannot_be_used_is_no_reason_for_a_reset(string files, string named)
    {
        CertificateFolder.CreateAuthority(_folder["ca"], "demo", 10, DateTimeOffset.UtcNow);
        CertificateFolder.IssueNode(_folder["ca"], _folder.Path, "n1", ["127.0.0.1"], 10, DateTimeOffset.UtcNow);
        CertificateFolder.IssueNode(_folder["ca"], _folder.Path, "n2", ["127.0.0.1"], 10, DateTimeOffset.UtcNow);
        CertificateFolder.IssueNode(_folder["ca"], _folder.Path, "n3", ["127.0.0.1"], 10, DateTimeOffset.UtcNow);
        File.SetUnixFileMode(_folder["n3.key"], UnixFileMode.UserRead | UnixFileMode.OtherRead);
        var device = new TellingWatchdog();

        var error = await Assert.ThrowsAsync<ConfigurationException>(() => Run(device, Task.CompletedTask, CancellationToken.None, $", tls: {{ {files} }}"));

        Assert.StartsWith($"{_folder["n1.yaml"]}: api.tls", error.Message, StringComparison.Ordinal);
        Assert.Contains(named, error.Message, StringComparison.Ordinal);
        Assert.Equal(0, device.Opened);
    }

    [Fact]
    public async Task A_failure_after_the_start_is_no_reason_for_a_reset()
    {
        var device = new TellingWatchdog();
        await using Daemon daemon = Daemon.Create(Configuration(), Means(device));

        await Assert.ThrowsAsync<IOException>(() => daemon.RunAsync(_ => throw new IOException("nobody reads what is printed"), new TaskCompletionSource().Task, CancellationToken.None));

        Assert.Equal((1, true), (device.Opened, device.Disarmed));
    }

    [Fact]
    public async Task A_watchdog_that_cannot_be_used_stops_the_start_and_leaves_nothing_behind()
    {
        var means = new GuardMeans((_, _) => throw new WatchdogException("it granted 60 s"), new NoStopper());
        await using Daemon daemon = Daemon.Create(Configuration(), means);
        var error = await Assert.ThrowsAsync<ConfigurationException>(() => daemon.RunAsync(_ => { }, Task.CompletedTask, CancellationToken.None));
        Assert.Contains("watchdog: it granted 60 s", error.Message, StringComparison.Ordinal);
        Assert.False(File.Exists(_folder["data/watchdog-armed"]));
    }

    public void Dispose() => _folder.Dispose();

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);

    private static Task UntilLeaseAsync(HttpClient client) => Eventually.Holds(
        async () => await Watchdog(client) is { ValueKind: JsonValueKind.Object } watchdog
            && watchdog.GetProperty("verdict").GetString() == "has-lease",
        "the node to have a lease");

    private static async Task<JsonElement> Watchdog(HttpClient client)
    {
        try
        {
            JsonElement cluster = JsonElement.Parse(await client.GetStringAsync("/v1/cluster"));
            return cluster.TryGetProperty("watchdog", out JsonElement watchdog) ? watchdog : default;
        }
        catch (HttpRequestException)
        {
            return default;
        }
    }

    private static DaemonConfiguration Parse(string lines) => ConfigurationFile.Parse(
        "cluster: demo\nnode: n1\nnodes: [ { id: 1, name: n1, address: \"127.0.0.1:7101\" } ]\ndataDirectory: ./data\npeerTls: plain\n" + lines, "/etc/cluster/n1.yaml");

    private static GuardMeans Means(TellingWatchdog device) => new((_, timeout) => device.Open(timeout), new NoStopper());

    private DaemonConfiguration Configuration(string api = "") => ConfigurationFile.Parse(
        Text($$"""
            cluster: demo
            node: n1
            nodes: [ { id: 1, name: n1, address: "127.0.0.1:{{_peer}}" } ]
            dataDirectory: ./data
            peerTls: plain
            api: { listen: "127.0.0.1:{{_api}}", socket: ./api.sock{{api}} }
            members: { socket: ./members.sock }
            watchdog: { timeout: 5s }
            logLevel: error
            """),
        _folder["n1.yaml"]);

    /// <summary>A member keeps the node from leaving. A hurried stop alone does not: a single node can commit at once.</summary>
    private async Task<MembershipClient> JoinAsync()
    {
        MembershipClient client = await MembershipClient.ConnectAsync(_folder["members.sock"], default);
        await Eventually.Ends(client.JoinGroupAsync(new("g", "127.0.0.1:1"), default), "the join");
        return client;
    }

    private async Task<bool> Run(TellingWatchdog device, Task stop, CancellationToken hurry, string api = "")
    {
        await using Daemon daemon = Daemon.Create(Configuration(api), Means(device));
        return await Task.Run(() => daemon.RunAsync(_ => { }, stop, hurry), CancellationToken.None);
    }

    private sealed class NoStopper : ISelfStopper
    {
        public void Stop(PillAction action) => throw new InvalidOperationException("nobody left a pill");
    }

    private sealed class TellingWatchdog : IWatchdogDevice
    {
        private int _pets;

        public int Opened { get; private set; }

        public int Pets => Volatile.Read(ref _pets);

        public bool Disarmed { get; private set; }

        public bool Disposed { get; private set; }

        public string Identity => "telling";

        public TimeSpan Timeout { get; private set; }

        public bool CanDisarm => true;

        public bool? ResetTheMachineLast => null;

        public TellingWatchdog Open(TimeSpan timeout)
        {
            Opened++;
            Timeout = timeout;
            return this;
        }

        public void Pet() => Interlocked.Increment(ref _pets);

        public void Disarm() => Disarmed = true;

        public void Dispose() => Disposed = true;
    }
}
