using System.Formats.Tar;
using System.IO.Compression;
using Cluster.Api.Cli.Setup;
using Cluster.Api.Contract;
using Cluster.Api.Server.Configuration;
using Cluster.Tests.DevCluster;
using static Cluster.Api.Cli.Tests.SetupBench;

namespace Cluster.Api.Cli.Tests;

/// <summary>What a new node takes over from a member. No daemon runs, so no address or device is used.</summary>
public sealed class ShareDraftTests : IDisposable
{
    private const string Units = "etc/systemd/system";

    private static readonly NodeDocument s_member = Node(1, "n1", "10.0.0.1:7100", "10.1.0.1:7100");
    private static readonly NodeDocument s_node = Node(4, "n4", "10.0.0.4:7100", "10.1.0.4:7100");

    private static readonly ShareRequest s_request = new()
    {
        Who = "ada",
        Name = "n4",
        Addresses = [],
        Authority = "",
        Identities = [],
        Ipmi = new Dictionary<string, string> { ["address"] = "10.0.1.4" },
    };

    private readonly SetupBench _bench = new();

    public void Dispose() => _bench.Dispose();

    [Fact]
    public async Task A_member_that_the_init_of_0_7_0_made_is_a_model()
    {
        string archive = Path.Combine(RepositoryLayout.Root, "tests/Integration/Release/Recorded/80adadd2/shares.tar.gz");
        await using (var packed = new GZipStream(File.OpenRead(archive), CompressionMode.Decompress))
        {
            await TarFile.ExtractToDirectoryAsync(packed, _bench.Folder.Path, true, TestContext.Current.CancellationToken);
        }

        Succeeded(await _bench.InstallAsync("sample/n1.share", "n1"));
        var draft = new ShareDraft(Model(), Node(1, "n1", "127.0.0.1:7110", "127.0.1.1:7101"), s_node, s_request);
        draft.Carry(FencingFile.Read(_bench["fencing.yaml"]).Devices.Values);

        DaemonConfiguration node = await InstallAsync(draft);
        Assert.Empty(draft.Notes);
        Assert.True(node is { IsFounder: false, Self.Id: 4, Identities: null, Api.Tls: not null });
        Assert.Equal("10.0.0.4:7210", node.Api.Listen.ToString());
        Assert.Equal("sample-password", Installed("etc/cluster/secrets/ipmi").Trim());
        Assert.Matches(
            "^# Written by 'clusterctl init'.*\nLOCKD_OPTIONS=\"--listen 10.0.0.4:7310 --space orders --late-holder fence\"",
            Installed("etc/cluster/lockd.env"));
    }

    [Fact]
    public async Task Later_changes_of_the_member_are_taken_over_without_what_is_its_own()
    {
        await ChangedMemberAsync();
        var draft = new ShareDraft(Model(), s_member, s_node, s_request);
        draft.Carry(Layout("""
            devices: [{ name: r, agent: redfish, targets: n1, parameters: { caFile: bmc.pem, password: "file:pki/n1.key" } }]
            """).Devices.Values);

        DaemonConfiguration node = await InstallAsync(draft);

        Assert.Equal(("127.0.0.1:7200", TimeSpan.FromSeconds(9)), (node.Api.Listen.ToString(), node.Watchdog!.Timeout));
        Assert.Equal(["/nonexistent/disk"], node.PoisonPill!.Devices);
        Share share = _bench.Share("n4.share");
        Assert.Equal(["clusterd", "lockd", "cluster-dlmd"], Services.UnitsOf(share));
        Assert.Equal(
            [
                "bmc.pem", "clusterd.env", "clusterd.yaml", "lockd.env",
                "pki/ca.crt", "pki/n4.crt", "pki/n4.key", "secrets/archive",
            ],
            share.Files.Keys.Order(StringComparer.Ordinal));
        Assert.Matches("\n.*\"--listen 10.1.0.4:7300 --allow-space jobs-\\* +\"", share.Files["lockd.env"]);
        Assert.Matches("sctp --address 10.1.0.4 --address 10.0.0.4$", Installed($"{Units}/cluster-dlmd.service.d/override.conf"));
        Assert.Matches("'telemetry' is left out.*--grpc-listen is left out.*env:OTLP, file:pki", string.Concat(draft.Notes));
        Assert.Matches("needs /nonexistent/dog", Assert.Throws<Http.CliException>(() => Services.RequireDevices(share)).Message);
    }

    [Fact]
    public async Task A_slow_timing_comes_with_the_settings_that_must_outlast_it()
    {
        string[] settings =
        [
            "timing.profile=wan", "timing.heartbeatInterval=400ms", "timing.lease=8s", "timing.electionTimeoutMin=3s",
            "timing.electionTimeoutMax=5s", "timing.stallThreshold=1200ms", "timing.startupGrace=5m", "timing.tolerance=0s",
            "quorum.lastManStandingWindow=20s", "groups.ackDeadline=40s",
        ];
        string[] options = [.. settings.SelectMany(setting => new[] { "--set", setting })];
        Succeeded(await _bench.InitAsync("prod", ["prod", "n1=10.0.0.1,10.1.0.1", .. options]));
        Succeeded(await _bench.InstallAsync("prod/n1.share", "n1"));

        DaemonConfiguration node = await InstallAsync(new ShareDraft(Model(), s_member, s_node, s_request));

        Assert.Equal(TimeSpan.FromSeconds(20), node.Quorum.LastManStandingWindow);
        Assert.Equal(TimeSpan.FromSeconds(40), node.Groups.AckDeadline);
    }

    [Theory]
    [InlineData(true, null, 1)]
    [InlineData(false, "none", 3)]
    public async Task An_arbiter_or_a_machine_without_one_gets_no_watchdog(bool isArbiter, string? watchdog, int units)
    {
        await ChangedMemberAsync();

        DaemonConfiguration node = await InstallAsync(
            new ShareDraft(Model(), s_member, s_node with { Arbiter = isArbiter }, s_request with { Watchdog = watchdog }));

        Assert.True(node is { Watchdog: null, PoisonPill: null });
        Assert.Equal(units, Services.UnitsOf(_bench.Share("n4.share")).Length);
    }

    [Fact]
    public void A_BMC_and_a_watchdog_are_derived_at_their_levels_and_an_outlet_is_not()
    {
        FencingLayout layout = Layout("""
            devices:
              - { name: bmc, agent: ipmi, targets: n1, parameters: { address: a, identity: x, user: u, password: "file:p" } }
              - { name: pdu, agent: "exec:fence_apc", targets: n1, plugs: { n1: 3 } }
              - { name: dog, agent: watchdog, targets: n1 }
            topology: [{ targets: n1, levels: { 1: bmc, 2: pdu, 3: dog } }]
            """);
        JoiningNode joining = new("/nonexistent/dog", [], null);

        var devices = new NewDevices(layout, "n1", s_node, s_request, joining);

        Assert.Equal([(1, "bmc-n4"), (3, "dog-n4")], devices.Layout.LevelsOf("n4").Select(at => (at.Level, at.Devices.Single())));
        Assert.Equal(["10.0.1.4", "file:p", "u"], devices.Written["bmc-n4"].Parameters.Values.Order(StringComparer.Ordinal));
        Assert.Matches("^pdu fences n1", Assert.Single(devices.Notes()));
        Assert.Equal(devices.Used, new NewDevices(devices.Layout, "n1", s_node, s_request, joining).Used);
    }

    private static NodeDocument Node(uint id, string name, params string[] addresses) => new()
    {
        Id = id,
        Name = name,
        Addresses = addresses,
        Url = "",
        State = NodeState.Up,
        Incarnation = 1,
        Leader = false,
        Evidence = default,
        FenceLevels = [],
    };

    private static FencingLayout Layout(string text)
    {
        FencingFile file = FencingFile.Of(YamlFile.Parse(text, "f.yaml"), "f.yaml");
        Dictionary<string, IReadOnlyDictionary<string, string>> labels = new() { ["n1"] = s_member.Labels };
        return new FencingLayout(file.Devices, file.Topology, labels, new Dictionary<string, IReadOnlyList<string>>());
    }

    private ModelNode Model() => new(NodePlaces.Below(_bench["n1"]));

    private string Installed(string path) => File.ReadAllText(_bench[$"n4/{path}"]);

    private async Task ChangedMemberAsync()
    {
        Succeeded(await _bench.InitAsync("prod", "prod", "n1=10.0.0.1,10.1.0.1"));
        Succeeded(await _bench.InstallAsync("prod/n1.share", "n1"));
        File.AppendAllText(_bench["n1/etc/cluster/clusterd.yaml"], """
            watchdog: { device: /nonexistent/dog, timeout: 9s }
            poisonPill: { devices: [/nonexistent/disk] }
            archive: { connection: Host=db.example;Database=c;Username=c, password: "file:/etc/cluster/secrets/archive" }
            telemetry: { endpoint: "https://otlp.example", authorization: "env:OTLP" }
            """);
        File.WriteAllText(_bench["n1/etc/cluster/lockd.env"], """
            # --listen ADDRESS
            LOCKD_OPTIONS="--listen=10.1.0.1:7300 --allow-space jobs-* --grpc-listen 10.0.0.1:7400 --grpc-key /etc/lockd/n1.key"
            """);
        Array.ForEach(["secrets/archive", "secrets/unused", "bmc.pem"], file => _bench.Write($"n1/etc/cluster/{file}", Password));
        _bench.Write("n1/etc/cluster/clusterd.env", "TZ=UTC\n");
        string dropIn = _bench.Write(
            $"n1/{Units}/cluster-dlmd.service.d/override.conf", "--protocol sctp --address 10.1.0.1 --address 10.0.0.1");
        Directory.CreateDirectory(_bench[$"n1/{Units}/multi-user.target.wants"]);
        File.CreateSymbolicLink(_bench[$"n1/{Units}/multi-user.target.wants/cluster-dlmd.service"], dropIn);
    }

    private async Task<DaemonConfiguration> InstallAsync(ShareDraft draft)
    {
        Share share = draft.ToShare("prod", [new JoinPeer(1, "n1", s_member.Addresses)]);
        Dictionary<string, string> files = new(share.Files) { ["pki/n4.crt"] = "", ["pki/n4.key"] = "" };
        _bench.Write("n4.share", (share with { Files = files }).ToJson());
        Succeeded(await _bench.InstallAsync("n4.share", "n4"));
        return ConfigurationFile.Load(_bench["n4/etc/cluster/clusterd.yaml"]);
    }
}
