using System.Net;
using System.Net.Sockets;
using System.Text;
using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Fencing;
using Cluster.Api.Server.Hosting;
using Cluster.Api.Server.Tests.Support;
using Cluster.Fencing.PoisonPill;
using Cluster.Runtime;
using Cluster.Runtime.Links;
using Cluster.Transport;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Api.Server.Tests;

/// <summary>What the daemon waits for at its start. No watchdog is opened, and no module is loaded.</summary>
public sealed class LateStartTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private GuardMeans Means => new FakeGuardHost(_folder.Path).Means((_, _) => throw new InvalidOperationException("opened"));

    private string Guard => $"watchdog: {{ device: {_folder["dog"]} }}\npoisonPill: {{ devices: [{_folder["disk"]}] }}";

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Tier(Tier.Default)]
    public async Task The_daemon_names_all_that_is_missing_refuses_a_reload_and_stops_cleanly()
    {
        string file = Configure(Guard, host: "192.0.2.1");
        using ClusterdProcess daemon = ClusterdProcess.Start("--config", file);
        string[] missing = ["the address 192.0.2.1", _folder["dog"], _folder["disk"]];
        await Eventually.Holds(
            () => missing.All(each => daemon.Log.Contains(each, StringComparison.Ordinal)), "the wait", () => daemon.Log);

        using ClusterdProcess reload = ClusterdProcess.Start("--config", file, "--restart");
        Assert.Contains("the next one would wait for", (await reload.EndAsync()).Error, StringComparison.Ordinal);

        Assert.False(daemon.HasEnded);
        daemon.Terminate();
        Assert.Equal(0, (await daemon.EndAsync()).Code);
        Assert.False(Directory.Exists(_folder["data"]));
    }

    [Fact]
    public async Task A_late_disk_is_reported_to_systemd_and_ends_the_wait_when_it_comes()
    {
        using var systemd = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        systemd.Bind(new UnixDomainSocketEndPoint(_folder["notify"]));
        Task<bool> waiting = WaitAsync(Guard, Means);
        byte[] status = new byte[4096];
        await Eventually.Ends(systemd.ReceiveAsync(status.AsMemory()).AsTask(), "the status");
        Assert.Matches(@"STATUS=waiting for .*\(poisonPill.devices\)", Encoding.UTF8.GetString(status));
        Assert.False(waiting.IsCompleted);

        await File.WriteAllBytesAsync(_folder["new"], new byte[1 << 20]);
        PillDisk.Initialise([_folder["new"]], "demo", 4, PillDisk.DefaultReadTimeout, force: false);
        File.Move(_folder["new"], _folder["disk"]);

        Assert.True(await Eventually.Ends(waiting, "the wait"));
    }

    [Fact]
    public async Task A_wrong_disk_ends_the_start_for_good_and_one_that_has_gone_does_not()
    {
        await File.WriteAllBytesAsync(_folder["disk"], new byte[1 << 20]);
        DaemonConfiguration configuration = ConfigurationFile.Load(Configure(Guard));

        Assert.True(await Eventually.Ends(WaitAsync(Guard, Means), "the wait"));
        Assert.Throws<ConfigurationException>(() => NodeGuard.Arm(configuration, Means, "boot", NullLoggerFactory.Instance));
        File.Delete(_folder["disk"]);
        Assert.Throws<IOException>(() => NodeGuard.Arm(configuration, Means, "boot", NullLoggerFactory.Instance));
    }

    [Fact]
    public async Task The_driver_is_loaded_only_while_its_device_is_missing()
    {
        List<string> loaded = [];
        GuardMeans means = Means with
        {
            HasDevice = _ => loaded.Count > 0,
            LoadModule = name =>
            {
                loaded.Add(name);
                return Task.FromResult(true);
            },
        };
        string section = $"watchdog: {{ device: {_folder["dog"]}, module: mock_wdt }}";

        Assert.True(await Eventually.Ends(WaitAsync(section, means), "the first wait"));
        Assert.True(await Eventually.Ends(WaitAsync(section, means), "the second wait"));

        Assert.Equal(["mock_wdt"], loaded);
        Assert.Throws<ConfigurationException>(() => ConfigurationFile.Load(Configure("watchdog: { module: mock_wdt a=1 }")));
    }

    [Fact]
    public void A_name_is_missing_unless_an_earlier_run_has_resolved_it()
    {
        var names = new NameCache(_ => throw new SocketException((int)SocketError.TryAgain), TimeProvider.System);
        var address = new PeerAddress("n1.test", 7100);
        Assert.Contains("the name n1.test", OwnAddress.Missing(address, _folder.Path, names), StringComparison.Ordinal);

        File.WriteAllText(_folder["addresses"], $"n1.test {IPAddress.Loopback}\n");

        Assert.Null(OwnAddress.Missing(address, _folder.Path, names));
    }

    [Theory]
    [InlineData("fstab", "/dev/a\t@/san/ xfs nofail", "san/data", "", true)]
    [InlineData("fstab", "/dev/a @/san xfs nofail", "link", "", true)]
    [InlineData("fstab", "/dev/a @/san xfs nofail", "san", "systemd-1 @/san autofs rw", true)]
    [InlineData("fstab", "/dev/a @/san xfs nofail", "link", "/dev/a @/san xfs rw", false)]
    [InlineData("fstab", "/dev/a @/san xfs nofail", "sane", "", false)]
    [InlineData("fstab", "/dev/a @/san xfs nofail", "san/used", "", false)]
    [InlineData("fstab", " #/dev/a @/san xfs nofail\n/dev/b none swap sw\n/dev/c / ext4 rw", "san", "", false)]
    [InlineData("systemd/system/san.mount", "[Mount]\nWhere=@/san", "san/data", "", true)]
    public void A_data_folder_waits_for_its_mount(string file, string text, string data, string mounted, bool waits)
    {
        Write($"etc/{file}", text);
        Write("proc/self/mounts", $"proc /proc proc rw\n{mounted}");
        Write("san/used/identity", "");
        File.CreateSymbolicLink(_folder["link"], "san/data");

        Assert.Equal(waits ? _folder["san"] : null, new DataMount(_folder.Path).Missing(_folder[data]));
    }

    private void Write(string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_folder[name])!);
        File.WriteAllText(_folder[name], text.Replace("@", _folder.Path, StringComparison.Ordinal));
    }

    private async Task<bool> WaitAsync(string sections, GuardMeans means)
    {
        using var manager = new ServiceStatus(_folder["notify"], watchdog: null);
        return await new Prerequisites(ConfigurationFile.Load(Configure(sections)), means)
            .WaitAsync(manager, NullLogger.Instance, Task.Delay(2 * Eventually.Deadline));
    }

    private string Configure(string sections, string host = "127.0.0.1") => _folder.Secret("n1.yaml", $$"""
        cluster: demo
        node: n1
        nodes: [ { id: 1, name: n1, address: "{{host}}:7100" } ]
        dataDirectory: ./data
        peerTls: plain
        api: { listen: "127.0.0.1:0", socket: ./api.sock }
        members: { socket: ./members.sock }
        {{sections}}
        """);
}
