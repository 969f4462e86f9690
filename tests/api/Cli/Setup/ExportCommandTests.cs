using Cluster.Api.Server.Tests.Support;
using static Cluster.Api.Cli.Tests.SetupBench;

namespace Cluster.Api.Cli.Tests;

public sealed class ExportCommandTests : IDisposable
{
    private const string Everything = """
        settings:
          timing: { profile: wan, tolerance: 20s }
        devices:
          - { name: bmc, agent: fake, targets: [n1], parameters: { address: 10.0.1.1 } }
          - name: pdu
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
          - { targets: [n1], levels: { 1: pdu, 2: bmc } }
        nodes:
          n2: { votes: 2, labels: { rack: "7" } }
        services:
          web:
            prefer: [n2, n1]
            stopped: true
            retry: false
            checkEvery: 2500ms
            onStopFailure: block
            conditions: [{ link: eth0 }]
            resources:
              - { agent: IPaddr2, parameters: { ip: 192.0.2.10, waitMs: "null" } }
              - { name: app, start: [/bin/app, "a: b #c"], stop: /bin/app stop, check: /bin/app check }
        """;

    private static readonly string[] s_commands = ["settings", "device", "service"];

    private readonly SetupBench _bench = new();

    public void Dispose() => _bench.Dispose();

    [Theory]
    [InlineData("export")]
    [InlineData("export --json")]
    public async Task An_export_changes_nothing_in_its_cluster_and_makes_a_new_one_the_same(string command)
    {
        await using ApiFixture first = await StartAsync();
        await using ApiFixture second = await StartAsync();
        await ApplyAsync(first, Everything);
        string export = await RunAsync(first, command.Split(' '));
        long writes = first.Cluster.Submitted;

        Assert.Matches("(?s)Nothing changes.*already matches.*web is unchanged", await ApplyAsync(first, export));
        Assert.Equal(writes, first.Cluster.Submitted);

        await RunAsync(second, "settings", "set", "fencing.tries=2", "--who", "ada");
        await ApplyAsync(second, export);
        Assert.Equal(export, await RunAsync(second, command.Split(' ')));
        Assert.False((await second.Cluster.ReadServicesAsync(default)).Services[0].Definition.Enabled);
        writes = second.Cluster.Submitted;
        await ApplyAsync(second, Everything);
        Assert.Equal(writes, second.Cluster.Submitted);
    }

    [Fact]
    public async Task The_export_of_an_empty_cluster_applies_too()
    {
        await using ApiFixture api = await StartAsync();
        await ApplyAsync(api, await RunAsync(api, "export"));
        Assert.Equal(0, api.Cluster.Submitted);
    }

    [Fact]
    public async Task An_export_takes_back_later_votes_and_labels_but_no_cordon()
    {
        await using ApiFixture api = await StartAsync();
        string export = await RunAsync(api, "export");
        string later = _bench.Write("later.yaml", """
            devices: []
            nodes:
              n2: { votes: 2, labels: { rack: "7", kubernetes-cordoned: "true" } }
            """);
        await RunAsync(api, "device", "apply", "-f", later, "--who", "ada");

        await ApplyAsync(api, export);

        Assert.Equal(export, await RunAsync(api, "export"));
        Assert.Contains("kubernetes-cordoned", await RunAsync(api, "nodes", "show", "n2", "--json"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public async Task The_entry_of_a_removed_node_is_refused_only_if_it_sets_something(int votes, bool isApplied)
    {
        await using ApiFixture api = await StartAsync();
        string file = _bench.Write("old.yaml", $"devices: []\nnodes:\n  gone: {{ votes: {votes}, labels: {{}} }}\n");

        ProcessResult result = await _bench.RunAsync("device", "apply", "-f", file, "--who", "ada", "-e", api.Address.ToString());

        Assert.Equal(isApplied, result.ExitCode == 0);
        Assert.Contains("nodes.gone: the cluster has no such node", result.Output + result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unmanaged_service_is_named_and_does_not_start_in_a_new_cluster()
    {
        await using ApiFixture first = await StartAsync();
        await using ApiFixture second = await StartAsync();
        await ApplyAsync(first, Everything.Replace("stopped: true", "stopped: false", StringComparison.Ordinal));
        await RunAsync(first, "service", "unmanage", "web", "--who", "ada");
        long writes = first.Cluster.Submitted;

        ProcessResult export = await _bench.RunAsync("export", "-e", first.Address.ToString());
        await ApplyAsync(first, export.Output);
        await ApplyAsync(second, export.Output);

        Assert.Contains("service web is unmanaged", export.Error, StringComparison.Ordinal);
        Assert.Equal(writes, first.Cluster.Submitted);
        Assert.False((await second.Cluster.ReadServicesAsync(default)).Services[0].Definition.Enabled);
        Assert.Equal(export.Output, await RunAsync(second, "export"));
    }

    [Fact]
    public async Task A_password_among_the_arguments_is_left_out_and_the_gap_is_refused()
    {
        await using ApiFixture api = await StartAsync();
        await ApplyAsync(api, Everything.Replace("app stop", "app --password hunter2", StringComparison.Ordinal));
        string export = await RunAsync(api, "export", "services");

        Assert.DoesNotContain("hunter2", export, StringComparison.Ordinal);
        string file = _bench.Write("gap.yaml", export);
        Failed(await _bench.RunAsync("service", "apply", "-f", file, "-e", api.Address.ToString()), 2, "list of values");
    }

    private static Task<ApiFixture> StartAsync()
    {
        var cluster = new FakeCluster { FeatureLevel = Membership.FeatureLevels.Understood };
        cluster.Supervise("n1", "n2", "n3");
        return ApiFixture.StartAsync(cluster, fencing: new FenceBench().Engine);
    }

    private async Task<string> ApplyAsync(ApiFixture api, string text)
    {
        string file = _bench.Write("all.yaml", text);
        List<string> outputs = [];
        foreach (string command in s_commands)
        {
            outputs.Add(await RunAsync(api, command, "apply", "-f", file, "--who", "ada"));
        }

        return string.Concat(outputs);
    }

    private async Task<string> RunAsync(ApiFixture api, params string[] arguments)
    {
        ProcessResult result = await _bench.RunAsync([.. arguments, "-e", api.Address.ToString()]);
        Succeeded(result);
        return result.Output;
    }
}
