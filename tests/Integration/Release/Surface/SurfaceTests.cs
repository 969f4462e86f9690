using System.Text.Json;
using System.Text.RegularExpressions;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>Every route, JSON field, flag, configuration key, metric, protobuf and Python name of a release exists.</summary>
public sealed partial class SurfaceTests
{
    [Fact]
    public Task Routes_keep_their_methods_parameters_and_status_codes() => RecordedNames.AssertKeptAsync(
        "routes.txt",
        programs => AskDaemonAsync(programs, async node => OpenApiNames.Routes(await node.GetAsync("/openapi/v1.json"))));

    [Fact]
    public Task Json_documents_and_events_keep_their_fields_types_and_enum_values() => RecordedNames.AssertKeptAsync(
        "json.txt",
        programs => AskDaemonAsync(programs, async node => OpenApiNames.Schemas(await node.GetAsync("/openapi/v1.json"))));

    [Fact]
    public Task Documents_that_only_clusterctl_prints_keep_their_fields() =>
        RecordedNames.AssertKeptAsync("clusterctl-json.txt", ClusterctlFieldsAsync);

    [Fact]
    public Task Programs_keep_their_commands_and_flags() => RecordedNames.AssertKeptAsync("commands.txt", async programs =>
    [
        .. await CommandNames.ListAsync(programs.Clusterctl),
        .. await CommandNames.ListAsync(programs.Clusterd),
        .. await CommandNames.ListAsync(programs.Lockd),
        .. programs.Dlmd is null ? [] : await CommandNames.ListAsync(programs.Dlmd),
    ]);

    [Fact]
    public Task The_configuration_file_keeps_its_keys() =>
        RecordedNames.AssertKeptAsync("configuration.txt", ConfigurationNames.ListAsync);

    [Fact]
    public Task Settings_and_fence_agents_keep_their_keys() => RecordedNames.AssertKeptAsync(
        "settings.txt",
        programs => AskDaemonAsync(programs, async node =>
        {
            await node.UntilMemberAsync();
            return Fields("setting", (await node.GetAsync("/v1/settings")).At("values"))
                .Concat((await node.GetAsync("/v1/fencing/agents")).Items("agents").SelectMany(AgentParameters));
        }));

    [Fact]
    public async Task A_running_daemon_serves_the_released_metrics_with_their_types_and_labels()
    {
        const string File = "metrics-served.txt";
        string[] recorded = await RecordedNames.ReadAsync(File, programs => ScrapeAsync(programs, []));
        RecordedNames.AssertKept(File, recorded, await ScrapeAsync(ProgramSet.Current, recorded));
    }

    /// <summary>Covers metrics that need a watchdog, an archive or a failure; MetricsPageTests checks the page.</summary>
    [Fact]
    public Task The_metrics_page_keeps_the_released_metrics_with_their_types_and_labels() =>
        RecordedNames.AssertKeptInSourceAsync("metrics.txt", root => MetricNames.OnPage($"{root}/docs/reference/metrics.md"));

    [Fact]
    public Task Protobuf_messages_and_gRPC_services_keep_their_names_numbers_and_types() =>
        RecordedNames.AssertKeptInSourceAsync("protobuf.txt", ProtobufNames.InSource);

    [Fact]
    public Task The_Python_client_keeps_its_names_signatures_and_defaults() =>
        RecordedNames.AssertKeptInSourceAsync("python.txt", ReleaseHistory.V080, async root =>
            (await Command.RunAsync("python3", "-B", $"{Recordings.Sources}/Surface/python_names.py", $"{root}/api/Python"))
                .Split('\n', StringSplitOptions.RemoveEmptyEntries));

    private static async Task<IEnumerable<string>> AskDaemonAsync(ProgramSet programs, Func<Node, Task<IEnumerable<string>>> ask)
    {
        using TemporaryFolder folder = new();
        await using Node node = new(1, folder.Path, programs);
        node.Configure([node], "quorum: { votersWanted: 1 }");
        await node.LaunchDaemonAsync();
        return await ask(node);
    }

    /// <summary>Scrapes a leader that has a peer and a lock space, once it serves the awaited lines.</summary>
    private static Task<IEnumerable<string>> ScrapeAsync(ProgramSet programs, string[] awaited) =>
        AskDaemonAsync(programs, async node =>
        {
            await using Node peer = new(2, Path.GetDirectoryName(node.Folder)!, programs);
            await node.UntilMemberAsync();
            await Task.WhenAll(node.AdmitAsync(peer), node.StartLockdAsync());
            string[] last = ["cluster_lock_held label group", "cluster_peer_path_round_trip_seconds label peer", .. awaited];
            string[] names = [];
            await Eventually.Holds(
                async () => !last.Except(names = [.. MetricNames.InScrape(await node.GetTextAsync("/metrics"))]).Any(),
                "the released metrics",
                () => $"These are missing:\n{string.Join('\n', last.Except(names))}");

            // These depend on whether the machine has stalled.
            return names.Where(name => !name.StartsWith("cluster_stall_", StringComparison.Ordinal));
        });

    private static async Task<IEnumerable<string>> ClusterctlFieldsAsync(ProgramSet programs)
    {
        using StoredFiles files = await StoredFiles.UnpackAsync(ReleaseHistory.Latest);
        using TemporaryFolder shares = await ShareTests.UnpackAsync(ReleaseHistory.Latest);
        string[] confirm = ["--who", "operator", "--yes", Node.ClusterName];
        List<string> names = [];
        await AddAsync("backup --check", "backup", files.Backup, "--check");
        await AddAsync("restore", ["restore", files.Backup, "--data-dir", $"{files.Folder}/new", "--node", "n1", .. confirm]);
        await AddAsync("disk dump", "disk", "dump", files.PillDisk);
        await AddAsync("wal check", "wal", "check", files.DataFolder);
        await AddAsync("recover --check", "recover", files.DataFolder, "--check");
        names.AddRange(Fields("init", JsonElement.Parse(await ShareTests.InitAsync(programs, shares, "again"))));
        await AddAsync("install", "install", shares["again/n1.share"], "--root", shares["root"], "--clusterd", programs.Clusterd);
        await AddAsync("pki show", "pki", "show", shares["root/etc/cluster/pki/n1.crt"]);
        return await AskDaemonAsync(programs, async node =>
        {
            await node.UntilMemberAsync();
            await AddAsync("doctor", [.. node.Endpoint, "doctor"]);
            return names;
        });

        async Task AddAsync(string name, params string[] arguments)
        {
            // doctor exits with 4: it warns of a cluster of one node.
            ProcessResult result = await ProcessRunner.RunAsync(
                programs.Clusterctl, [.. arguments, "--json"], Eventually.Deadline);
            Assert.True(result.ExitCode is 0 or 4, $"clusterctl {name}: {result.Output}{result.Error}");
            names.AddRange(Fields(name, JsonElement.Parse(result.Output)));
        }
    }

    private static IEnumerable<string> AgentParameters(JsonElement agent) => agent.Items("parameters")
        .SelectMany(parameter => parameter.Items("choices")
            .Select(choice => $"{parameter.Text("name")} = {choice}")
            .Prepend($"{parameter.Text("name")}: {parameter.Text("form")}"))
        .Select(line => $"agent {agent.Text("agent")} {line}")
        .Prepend($"agent {agent.Text("agent")}");

    private static IEnumerable<string> Fields(string document, JsonElement json) => json.Leaves().Select(leaf =>
    {
        string type = leaf.Value.ValueKind is JsonValueKind.True or JsonValueKind.False ? "Boolean" : $"{leaf.Value.ValueKind}";
        return $"{document} {ArrayIndex().Replace(leaf.Path, "[]")}: {type.ToLowerInvariant()}";
    });

    [GeneratedRegex(@"\[\d+\]")]
    private static partial Regex ArrayIndex();
}
