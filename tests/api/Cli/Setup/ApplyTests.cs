using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Api.Server.Tests.Support;
using static Cluster.Api.Cli.Tests.SetupBench;

namespace Cluster.Api.Cli.Tests;

public sealed class ApplyTests : IAsyncLifetime
{
    private const string Bmc = "  - { name: bmc, agent: fake, targets: [n1], parameters: { address: 10.0.1.1 } }\n";

    private const string SamePlug = """
          - { name: a, agent: fake, targets: n2, plugs: { n2: 3 }, parameters: { address: pdu } }
          - { name: b, agent: fake, targets: n3, plugs: { n3: 03 }, parameters: { address: pdu } }
        """;

    private const string Rack = """
        devices:
          - { name: bmc, agent: fake, targets: [n1], parameters: { address: 10.0.1.1 } }
          - name: pdu-a
            agent: fake
            targets: [n2, n1]
            parameters: { address: 10.0.1.8, password: "file:secrets/pdu" }
            plugs: { n1: [3, 4], n2: 5 }
            level: 2
            delay: 1500ms
            delayMax: 1m
            delayOf: { n2: 10s }
            offTimeout: 30s
            onTimeout: 31s
            statusTimeout: 9s
            tries: 2
            concurrency: 3
            probeEvery: 2m
        topology:
          - targets: [n1]
            levels: { 1: [pdu-a], 2: bmc }
        nodes:
          n2: { votes: 2, labels: { rack: "7" } }
        """;

    private readonly SetupBench _bench = new();
    private ApiFixture _api = null!;

    private FakeCluster Cluster => _api.Cluster;

    public async ValueTask InitializeAsync() => _api = await ApiFixture.StartAsync(
        new FakeCluster { FeatureLevel = Membership.FeatureLevels.Understood }, fencing: new FenceBench().Engine);

    public async ValueTask DisposeAsync()
    {
        await _api.DisposeAsync();
        _bench.Dispose();
    }

    [Fact]
    public async Task A_file_is_applied_and_applying_it_again_writes_nothing()
    {
        ProcessResult applied = await ApplyAsync(Rack);
        Succeeded(applied);
        Assert.Contains("No device of this file fences n3", applied.Error, StringComparison.Ordinal);

        Membership.Protocol.FenceDeviceConfig pdu = Cluster.Devices["pdu-a"].Config;
        Assert.Equal(
            (2, 1500u, 60_000u, 10_000u), (pdu.Level, pdu.DelayBaseMs, pdu.DelayMaxMs, pdu.TargetDelays.Single().DelayMs));
        Assert.Equal(
            (30_000u, 31_000u, 9000u, 120_000u), (pdu.OffTimeoutMs, pdu.OnTimeoutMs, pdu.StatusTimeoutMs, pdu.ProbeEveryMs));
        Assert.Equal((2u, 3u, false), (pdu.Tries, pdu.Concurrency, pdu.Disabled));
        Assert.Equal(["n1 3,4", "n2 5"], pdu.Plugs.Select(map => $"{map.Target} {string.Join(',', map.Plugs)}"));
        Assert.Equal(["1 pdu-a", "2 bmc"], Cluster.Topology.Levels.Select(level => $"{level.Level} {level.Devices.Single()}"));
        Assert.Equal((2, "7"), (Cluster.Nodes[1].Votes, Cluster.Nodes[1].Labels["rack"]));

        int submitted = Cluster.Submitted;
        Assert.Equal("The cluster already matches the file.\n", (await ApplyAsync(Rack)).Output);
        Assert.Equal(submitted, Cluster.Submitted);
    }

    [Fact]
    public async Task A_dry_run_shows_the_difference_with_the_resulting_levels()
    {
        Succeeded(await ApplyAsync($"devices:\n{Bmc}"));
        string before = Cluster.Picture();
        const string Changed = "devices: [{ name: bmc, agent: fake, targets: n2, tries: 3, parameters: { address: 10.0.1.1 } }]";

        ProcessResult dry = await ApplyAsync(Changed, "--dry-run");
        using JsonDocument json = JsonDocument.Parse((await ApplyAsync(Changed, "--dry-run", "--json")).Output);

        Assert.Equal(
            """
            change device bmc
              ~ targets: [n1] -> [n2]
              + tries: 3
            change node n1
              - level 1: bmc
            change node n2
              + level 1: bmc
            Nothing was changed (dry run).

            """,
            dry.Output);
        JsonElement tries = json.RootElement.GetProperty("changes")[0].GetProperty("fields").GetProperty("tries");
        Assert.Equal("3", tries.GetProperty("new").GetString());
        Assert.Equal(before, Cluster.Picture());
    }

    [Fact]
    public async Task Nothing_is_removed_without_prune()
    {
        Succeeded(await ApplyAsync(Rack));
        string before = Cluster.Picture();

        Failed(await ApplyAsync($"devices:\n{Bmc}"), 1, "The file lacks device pdu-a, the topology of n1");
        Failed(await ApplyAsync("topology: []", "--prune"), 2, "devices: is missing");
        Assert.Equal(before, Cluster.Picture());

        Succeeded(await ApplyAsync($"devices:\n{Bmc}", "--prune"));
        Assert.Equal(["bmc"], Cluster.Devices.Keys);
        Assert.Empty(Cluster.Topology.Levels);
    }

    [Fact]
    public async Task A_new_device_may_take_the_plug_of_one_that_goes()
    {
        const string Template =
            "devices: [{ name: NODE-pdu, agent: fake, targets: NODE, plugs: { NODE: 3 }, parameters: { address: a } }]";
        Succeeded(await ApplyAsync(Template.Replace("NODE", "n1", StringComparison.Ordinal)));
        Succeeded(await ApplyAsync(Template.Replace("NODE", "n2", StringComparison.Ordinal), "--prune"));
        Assert.Equal([("n2-pdu", false)], Cluster.Devices.Select(device => (device.Key, device.Value.Config.Disabled)));
    }

    [Theory]
    [InlineData(1, "'adress'", "  - { name: z, agent: fake, targets: n2, parameters: { adress: x } }")]
    [InlineData(1, "'nope'", "  - { name: z, agent: nope, targets: n2 }")]
    [InlineData(1, "same machine or plug", SamePlug)]
    [InlineData(1, "no such node", "nodes: { n9: { votes: 2 } }")]
    [InlineData(2, "f.yaml:3: devices[1].name", Bmc)]
    [InlineData(2, "f.yaml:3: devices[1].targets", "  - { name: z, agent: fake }")]
    [InlineData(2, "f.yaml:3: devices[1].delay", "  - { name: z, agent: fake, targets: n2, delay: soon }")]
    [InlineData(2, "names no plug", "  - { name: z, agent: fake, targets: n2, plugs: { n2: [] } }")]
    [InlineData(2, "plain text", "  - { name: z, agent: fake, targets: n2, parameters: { password: hunter2 } }")]
    [InlineData(2, "names 'pdu'", "topology: [{ targets: n1, levels: { 1: [bmc, pdu] } }]")]
    [InlineData(2, "is not a level", "topology: [{ targets: n1, levels: { 10: bmc } }]")]
    [InlineData(2, "different devices", "topology: [{ targets: n1, levels: { 1: [bmc, bmc] } }]")]
    [InlineData(2, "set twice for n1", "topology: [{ targets: n1, levels: { 1: bmc } }, { targets: n1, levels: { 1: bmc } }]")]
    [InlineData(2, "regular expression", "topology: [{ targetPattern: '(?=n)', levels: { 1: bmc } }]")]
    public async Task One_fault_anywhere_keeps_everything_from_being_written(int code, string message, string fault)
    {
        Failed(await ApplyAsync($"devices:\n{Bmc}{fault}"), code, message);
        Assert.Equal(0, Cluster.Submitted);
    }

    [Fact]
    public async Task Waiting_ends_with_the_cause_unless_the_nodes_can_be_fenced()
    {
        Cluster.Nodes[0] = Cluster.Nodes[0] with { Readiness = FenceReadiness.NotReady, ReadinessBecause = "wrong password" };
        Failed(await ApplyAsync($"devices:\n{Bmc}", "--wait", "--timeout", "1"), 4, "n1 can't be fenced: wrong password");
        Assert.Equal(["bmc"], Cluster.Devices.Keys);

        Cluster.Nodes[0] = Cluster.Nodes[0] with { Readiness = FenceReadiness.Ready };
        Succeeded(await ApplyAsync($"devices:\n{Bmc}", "--wait"));
    }

    private Task<ProcessResult> ApplyAsync(string text, params string[] options) => _bench.RunAsync(
        ["device", "apply", "-f", _bench.Write("f.yaml", text), "--who", "ada", "-e", _api.Address.ToString(), .. options]);
}
