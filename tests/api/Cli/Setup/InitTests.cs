using System.Text.Json;
using Cluster.Api.Cli.Setup;
using Cluster.Api.Server.Configuration;
using Cluster.Fencing;
using Cluster.Transport.Security;
using static Cluster.Api.Cli.Tests.SetupBench;

namespace Cluster.Api.Cli.Tests;

public sealed class InitTests : IDisposable
{
    private readonly SetupBench _bench = new();

    public void Dispose() => _bench.Dispose();

    [Fact]
    public async Task Names_and_addresses_give_every_node_a_certificate_a_configuration_and_the_fencing()
    {
        ProcessResult made = await _bench.InitAsync("prod", [.. ThreeNodes, .. _bench.Ipmi]);

        Succeeded(made);
        Assert.Equal("", made.Error);
        Assert.Contains(
            $"clusterctl install {_bench["prod/n2.share"]} --ssh root@10.0.0.2", made.Output, StringComparison.Ordinal);
        Assert.Equal(
            ["ca", "fencing.yaml", "n1.share", "n2.share", "n3.share"],
            Directory.GetFileSystemEntries(_bench["prod"]).Select(Path.GetFileName).Order(StringComparer.Ordinal));
        Assert.Equal(PrivateFiles.OwnerOnlyFolder, File.GetUnixFileMode(_bench["prod"]));
        Assert.Equal(PrivateFiles.OwnerOnly, File.GetUnixFileMode(_bench["prod/n2.share"]));
        Share share = _bench.Share("prod/n2.share");
        Assert.DoesNotContain(File.ReadAllText(_bench["prod/ca/ca.key"]), share.Files.Values);
        Assert.Contains("\"--listen 10.0.0.2:7300 --space default\"", share.Files["lockd.env"], StringComparison.Ordinal);

        DaemonConfiguration node = await InstalledAsync("n2");
        Assert.Equal(
            ["10.0.0.1:7100", "10.0.0.2:7100", "10.0.0.3:7100"], node.Nodes.Select(each => each.Addresses[0].ToString()));
        _ = PeerCredentials.Load(node.PeerTls!, new PeerName("prod", "n2"));
        FencingFile fencing = FencingFile.Read(Path.Combine(node.BaseDirectory, "fencing.yaml"));
        Assert.Equal(["bmc-n1", "bmc-n2", "bmc-n3"], fencing.Devices.Keys);
        IReadOnlyDictionary<string, string> third = fencing.Devices["bmc-n3"].Parameters;
        Assert.Equal(("10.0.1.3", "6230", "fencer"), (third["address"], third["port"], third["user"]));
        Assert.Equal(Password, new SecretSource(node.BaseDirectory).Resolve(third["password"]));
    }

    [Fact]
    public async Task A_watchdog_becomes_the_second_level_of_each_node_but_an_arbiter()
    {
        string[] watchdog = ["--watchdog", "/nonexistent/dog", "--watchdog-module", "mock_wdt", "--arbiter", "n3"];
        Succeeded(await _bench.InitAsync("prod", [.. ThreeNodes, .. _bench.Ipmi, .. watchdog]));

        DaemonConfiguration node = await InstalledAsync("n2");
        Assert.Equal(("/nonexistent/dog", "mock_wdt"), (node.Watchdog?.Device, node.Watchdog?.Module));
        Assert.Null((await InstalledAsync("n3")).Watchdog);
        Assert.Equal(
            ["dog-n1 2", "dog-n2 2"],
            FencingFile.Read(Path.Combine(node.BaseDirectory, "fencing.yaml")).Devices
                .Where(each => each.Value.Agent == "watchdog").Select(each => $"{each.Key} {each.Value.Level}"));
    }

    [Fact]
    public async Task A_description_carries_links_roles_settings_and_secrets_into_the_shares()
    {
        _bench.Write("in/secrets/pdu", Password);
        _bench.Write("in/fencing.yaml", """
            # From the rack plan.
            devices:
              - { name: pdu, agent: "exec:fence_apc", targetLabels: { rack: 7 }, parameters: { password: "file:./secrets/pdu" } }
            """);
        string description = _bench.Write("in/cluster.yaml", """
            cluster: prod
            port: 7500
            nodes:
              - { name: n1, id: 4, addresses: ["fd00::1", "10.1.0.1:7101"], votes: 2, labels: { rack: 7 }, identities: uuid }
              - { name: "null", address: db.example, labels: { rack: "7" } }
              - { name: q, address: 10.0.0.3, arbiter: true, absent: true, watchdog: false, poisonPill: false }
            settings:
              timing: wan
              quorum: { waitForAll: true, lastManStanding: true }
              fencing: { onDown: off }
            watchdog: { device: /nonexistent/watchdog, timeout: 7s }
            poisonPill: { devices: [/nonexistent/disk] }
            lockd: { port: 7600, spaces: [a, b], options: [--late-holder, fence] }
            api: { remote: true }
            daemon: { logFormat: json }
            fencing: fencing.yaml
            """);

        ProcessResult made = await _bench.InitAsync("prod", "-f", description, "--set", "quorum.lastManStanding=false");

        Succeeded(made);
        Assert.Equal("", made.Error);
        DaemonConfiguration first = await InstalledAsync("n1");
        Assert.Equal(["[fd00::1]:7500", "10.1.0.1:7101"], first.Self.Addresses.Select(address => address.ToString()));
        Assert.Equal((4u, true, false), (first.Self.Id, first.Quorum.WaitForAll, first.Quorum.LastManStanding));
        Assert.Equal((TimeSpan.FromSeconds(4), Membership.Protocol.FenceKind.Off), (first.Timing.Lease, first.Fencing.OnDown));
        Assert.Equal(TimeSpan.FromSeconds(7), first.Watchdog!.Timeout);
        Assert.Equal(["uuid"], first.Identities!);
        Assert.Equal(("[fd00::1]:7200", true), (first.Api.Listen.ToString(), first.Api.Tls is not null));
        Assert.Equal(Server.Telemetry.LogFormat.Json, first.LogFormat);
        Assert.Equal(Password, new SecretSource(first.BaseDirectory).Resolve("file:./secrets/pdu"));
        Assert.Equal("null", (await InstalledAsync("null")).Self.Name);
        Assert.Contains(
            "--listen 0.0.0.0:7600 --advertise db.example:7600 --space a --space b --late-holder fence",
            _bench.Share("prod/null.share").Files["lockd.env"],
            StringComparison.Ordinal);
        Assert.Contains(
            "\"--listen [fd00::1]:7600 --networks all --space a",
            _bench.Share("prod/n1.share").Files["lockd.env"],
            StringComparison.Ordinal);
        DaemonConfiguration arbiter = await InstalledAsync("q");
        Assert.True(arbiter is { Self: { IsArbiter: true, IsAbsent: true }, Watchdog: null, PoisonPill: null });
        Assert.DoesNotContain("lockd.env", _bench.Share("prod/q.share").Files.Keys);
        Assert.StartsWith("# From the rack plan.", File.ReadAllText(_bench["prod/fencing.yaml"]), StringComparison.Ordinal);
        NodeProperties properties = FencingFile.Read(_bench["prod/fencing.yaml"]).Nodes["n1"];
        Assert.Equal((2, "7"), (properties.Votes, properties.Labels!["rack"]));
    }

    [Fact]
    public async Task Votes_reach_a_fencing_file_that_is_written_as_json()
    {
        _bench.Write("f.json", """{ "devices": [{ "name": "hand", "agent": "manual", "targets": ["n1"] }] }""");
        string file =
            _bench.Write("c.yaml", "cluster: prod\nnodes: [{ name: n1, address: 10.0.0.1, votes: 3 }]\nfencing: f.json");
        Succeeded(await _bench.InitAsync("prod", "-f", file));
        FencingFile fencing = FencingFile.Read(_bench["prod/fencing.yaml"]);
        Assert.Equal(("manual", 3), (fencing.Devices["hand"].Agent, fencing.Nodes["n1"].Votes));
    }

    [Fact]
    public async Task Nodes_on_one_machine_get_different_ports_and_what_is_unsafe_is_warned_of()
    {
        ProcessResult made = await _bench.InitAsync("prod", "prod", "n1=127.0.0.1:7101", "n2=127.0.0.2", "--json");

        Assert.Contains("No fence device covers n1, n2", made.Error, StringComparison.Ordinal);
        Assert.Contains("quorum.twoNode", made.Error, StringComparison.Ordinal);
        using JsonDocument answer = JsonDocument.Parse(made.Output);
        Assert.Equal(_bench["prod/n2.share"], answer.RootElement.GetProperty("shares").GetProperty("n2").GetString());
        Assert.Equal((7200, 7201), ((await InstalledAsync("n1")).Api.Listen.Port, (await InstalledAsync("n2")).Api.Listen.Port));
        Assert.Contains("127.0.0.2:7301", _bench.Share("prod/n2.share").Files["lockd.env"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_password_is_asked_for_twice_unless_every_bmc_has_a_file()
    {
        string[] arguments =
        [
            .. ThreeNodes, "--ipmi", "n1=10.0.1.1", "n2=10.0.1.2", "--ipmi-user", "fencer",
            "--ipmi-password-file", $"n2={_bench.Write("other", "second")}",
        ];
        Failed(await _bench.InitAsync("prod", arguments), 2, "--ipmi-password-file");
        _bench.Typed = "hunter2\nhunter3\n";
        Failed(await _bench.InitAsync("prod", arguments), 2, "differ");
        _bench.Typed = "hunter2\nhunter2\n";
        Succeeded(await _bench.InitAsync("prod", arguments));
        Share share = _bench.Share("prod/n3.share");
        Assert.Equal(("hunter2\n", "second"), (share.Files["secrets/ipmi"], share.Files["secrets/ipmi-n2"]));
    }

    [Fact]
    public async Task A_ca_is_never_overwritten_and_can_be_used_again()
    {
        Succeeded(await _bench.InitAsync("prod", ThreeNodes));
        string[] before = _bench.Picture("prod");

        Failed(await _bench.InitAsync("prod", ThreeNodes), 2, $"--ca {_bench["prod/ca"]}");
        Failed(await _bench.InitAsync("other", "test", "n1=10.0.0.1", "--ca", _bench["prod/ca"]), 2, "the CA of cluster prod");
        Succeeded(await _bench.InitAsync("again", [.. ThreeNodes, "--ca", _bench["prod/ca"]]));

        Assert.Equal(before, _bench.Picture("prod"));
        Assert.Equal(File.ReadAllText(_bench["prod/ca/ca.crt"]), _bench.Share("again/n1.share").Files["pki/ca.crt"]);
        Assert.False(Directory.Exists(_bench["again/ca"]));
    }

    [Theory]
    [InlineData("Name the cluster and its nodes", "n1=10.0.0.1 n2=10.0.0.2")]
    [InlineData("nodes.name: 'a/b' is not a valid name", "prod a/b=10.0.0.1")]
    [InlineData("cluster: '../up' is not a valid name", "../up n1=10.0.0.1")]
    [InlineData("can't be 'ca'", "prod ca=10.0.0.1")]
    [InlineData("'n1' is used twice", "prod n1=10.0.0.1 n1=10.0.0.2")]
    [InlineData("10.0.0.1:7100 is used twice", "prod n1=10.0.0.1 n2=10.0.0.1")]
    [InlineData("'10.0.1' is not an address", "prod n1=10.0.1")]
    [InlineData("'10.0.0.256' is not an address", "prod n1=10.0.0.256")]
    [InlineData("'10.O.0.1' is not an address", "prod n1=10.O.0.1")]
    [InlineData("'0.0.0.0' is not an address", "prod n1=0.0.0.0")]
    [InlineData("--arbiter names 'n9'", "prod n1=10.0.0.1 --arbiter n9")]
    [InlineData("'Big' is not a valid lock space name", "prod n1=10.0.0.1 --space Big")]
    [InlineData("--ipmi names 'n9'", "prod n1=10.0.0.1 --ipmi n9=10.0.1.1")]
    [InlineData("add --ipmi-user", "prod n1=10.0.0.1 --ipmi n1=10.0.1.1")]
    [InlineData("--ipmi-user needs", "prod n1=10.0.0.1 --ipmi-user fencer")]
    [InlineData("--ipmi-password is not an option", "prod n1=10.0.0.1 --ipmi-password hunter2")]
    [InlineData("can't set 'password'", "prod n1=10.0.0.1 --ipmi n1=10.0.1.1 --ipmi-user u --ipmi-param password=hunter2")]
    [InlineData("would switch the same machine", "prod n1=a n2=b --ipmi n1=10.0.1.1 n2=10.0.1.1 --ipmi-user u")]
    [InlineData("'privilege'", "prod n1=10.0.0.1 --ipmi n1=10.0.1.1 --ipmi-user u --ipmi-param privilege=king")]
    [InlineData("is not a setting", "prod n1=10.0.0.1 --set twoNode=true")]
    [InlineData("--file describes the whole cluster", "prod -f cluster.yaml")]
    public async Task Wrong_arguments_are_refused_and_nothing_is_written(string message, string arguments)
    {
        _bench.Typed = "hunter2\nhunter2\n";
        Failed(await _bench.InitAsync("out/prod", arguments.Split(' ')), 2, message);
        Assert.False(Directory.Exists(_bench["out"]));
    }

    [Theory]
    [InlineData("cluster.yaml:3: ", "quorum: {}", "")]
    [InlineData("lockd.options", "lockd: { options: ['--late-holder fence'] }", "")]
    [InlineData("devices go into the fencing file", "settings: { fencing: { devices: [] } }", "")]
    [InlineData("can't be validated here", "daemon: { archive: { password: 'env:X' } }", "")]
    [InlineData("secrets/gone can't be read", "fencing: f.yaml", "file:secrets/gone")]
    [InlineData("can't go into a share", "fencing: f.yaml", "file:secrets/../cluster.yaml")]
    [InlineData("secret in plain text", "fencing: f.yaml", "hunter2")]
    [InlineData("longer than the 20 bytes", "fencing: f.yaml", "file:secrets/long")]
    public async Task A_wrong_description_is_refused_and_nothing_is_written(string message, string line, string password)
    {
        _bench.Write("secrets/long", "hunter2hunter2hunter2");
        _bench.Write("f.yaml", $$"""
            devices: [{ name: b, agent: ipmi, targets: n1, parameters: { address: 10.0.1.1, user: u, password: "{{password}}" } }]
            """);
        string file = _bench.Write("cluster.yaml", $"cluster: prod\nnodes: [{{ name: n1, address: 10.0.0.1 }}]\n{line}");
        Failed(await _bench.InitAsync("out/prod", "-f", file), 2, message);
        Assert.False(Directory.Exists(_bench["out"]));
    }

    [Fact]
    public async Task What_the_daemon_refuses_leaves_nothing_behind()
    {
        _bench.Daemon = RealDaemon;
        ProcessResult refused = await _bench.InitAsync("out/prod", [.. ThreeNodes, "--set", "quorum.twoNode=perhaps"]);
        Failed(refused, 2, "\n  quorum.twoNode: ");
        Assert.Empty(Directory.GetFileSystemEntries(_bench["out"]));
    }

    private async Task<DaemonConfiguration> InstalledAsync(string node)
    {
        Succeeded(await _bench.InstallAsync($"prod/{node}.share", node));
        return ConfigurationFile.Load(_bench[$"{node}/etc/cluster/clusterd.yaml"]);
    }
}
