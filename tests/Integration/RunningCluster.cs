using System.Net;
using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Locks.UserSpace.Client;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests;

/// <summary>A cluster of real processes for one test, and what a test asks of it.</summary>
internal sealed class RunningCluster : IAsyncDisposable
{
    /// <summary>A timing for tests that expect a valid lease at some instant: it outlasts a busy machine's stalls.</summary>
    public const string LongLeases = "{ profile: lan, lease: 4s, electionTimeoutMin: 1s, electionTimeoutMax: 2s }";

    private static readonly TimeSpan s_limit = 2 * Eventually.Deadline;
    private readonly HttpClient _http;

    private RunningCluster(LocalCluster cluster)
    {
        Cluster = cluster;
        _http = cluster.NewHttpClient(TimeSpan.FromSeconds(15));
    }

    public LocalCluster Cluster { get; }

    public IReadOnlyList<NodeDefinition> Nodes => Cluster.Nodes;

    /// <summary>What tests start from: the product's timing and tolerance.</summary>
    public static LocalClusterOptions OptionsIn(string folder) => new() { Folder = folder, WithLockd = false };

    /// <summary>Without a tolerance, a lapsed lease is a verdict. Only for tests that have the machine to themselves.</summary>
    public static Task<RunningCluster> StartStrictAsync(Func<LocalClusterOptions, LocalClusterOptions>? change = null) =>
        StartAsync(options => (change?.Invoke(options) ?? options) with { Tolerance = TimeSpan.Zero });

    public static async Task<RunningCluster> StartAsync(Func<LocalClusterOptions, LocalClusterOptions>? change = null)
    {
        LocalClusterOptions options = OptionsIn(Directory.CreateTempSubdirectory("cluster-it-").FullName);
        RunningCluster running = await LaunchAsync(change?.Invoke(options) ?? options);
        try
        {
            ClusterDocument formed = await running.AllUpAsync();
            await Task.WhenAll(running.Nodes.Where(node => formed.Nodes.Any(up => up.Name == node.Name)).Select(running.ProbeAsync));
            return running;
        }
        catch
        {
            await running.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts it and waits for nothing.</summary>
    public static async Task<RunningCluster> LaunchAsync(LocalClusterOptions options) =>
        new(await LocalCluster.StartAsync(options, TestContext.Current.CancellationToken));

    /// <summary>Waits for a lockd that has just started: it may be a member before it serves clients.</summary>
    public static Task<LockdClient> ConnectLockdAsync(NodeDefinition node) => Eventually.Gives<LockdClient>(
        async () =>
        {
            try
            {
                LockdClientOptions options = new() { ConnectTimeout = Eventually.Deadline };
                return await LockdClient.ConnectAsync(
                    node.LockdSocket, LocalCluster.UserSpaceSpace, options, TestContext.Current.CancellationToken);
            }
            catch (LockdConnectException error) when (error.MayRetry)
            {
                return null;
            }
        },
        $"lockd of {node.Name} to serve");

    public async Task<ClusterDocument> AllUpAsync() => await UntilAsync(
        "all nodes are up under a leader",
        Nodes,
        document => document.Nodes.All(node => node.State == NodeState.Up) && document.Nodes.Any(node => node.Leader));

    /// <summary>Waits until what one of the nodes says fits.</summary>
    public async Task<ClusterDocument> UntilAsync(string what, IReadOnlyList<NodeDefinition> askable, Func<ClusterDocument, bool> fits)
    {
        long deadline = Environment.TickCount64 + (long)s_limit.TotalMilliseconds;
        ClusterDocument? last = null;
        while (Environment.TickCount64 < deadline)
        {
            foreach (NodeDefinition node in askable)
            {
                if (await TryGetAsync(node) is { } document)
                {
                    last = document;
                    if (fits(document))
                    {
                        return document;
                    }
                }
            }

            await Task.Delay(50, TestContext.Current.CancellationToken);
        }

        string seen = last is null ? "nobody answered" : JsonSerializer.Serialize(last, ApiJson.Default.ClusterDocument);
        throw new WaitTimeoutException($"waited {s_limit.TotalSeconds} s in vain until {what}; last seen: {seen}\n{LogTails()}");
    }

    /// <summary>A node that loses its power before its BMC was seen to report it as on needs an operator, so no test starts earlier.</summary>
    private async Task ProbeAsync(NodeDefinition target)
    {
        if (Nodes.FirstOrDefault(node => node.Name != target.Name) is not { } prober)
        {
            return;
        }

        await UntilAsync($"{prober.Name} knows that {target.Name} is up", [prober], document =>
            document.Nodes.Any(node => node.Name == target.Name && node.State == NodeState.Up));

        // With a silent BMC, the daemon's own probe and then this one run into their timeouts.
        using HttpClient http = Cluster.NewHttpClient(s_limit);
        using HttpResponseMessage answer = await http.PostAsync(
            new Uri(prober.ApiUrl, $"/v1/fencing/devices/bmc-{target.Name}/probe"), null, TestContext.Current.CancellationToken);
    }

    /// <summary>The newest lines of every daemon's log: the folder does not outlive the test.</summary>
    private string LogTails() => string.Join('\n', Nodes.Select(node =>
    {
        string path = Path.Combine(node.Folder, "clusterd.log");
        IEnumerable<string> tail = File.Exists(path) ? File.ReadLines(path).TakeLast(25) : ["no log"];
        return $"--- {node.Name} (power {(node.Power.IsOn ? "on" : "off")})\n{string.Join('\n', tail)}";
    }));

    public Task<ClusterDocument?> TryGetAsync(NodeDefinition node) =>
        WholeAnswer.TryGetAsync(_http, new Uri(node.ApiUrl, "/v1/cluster"), ApiJson.Default.ClusterDocument, TestContext.Current.CancellationToken);

    /// <summary>All events a node holds, each as the text it answers with.</summary>
    public async Task<List<string>> EventsAsync(NodeDefinition node)
    {
        List<string> events = [];
        string after = "0";
        while (true)
        {
            using JsonDocument page = JsonDocument.Parse(await GetTextAsync(node, $"/v1/events?after={after}&limit=500"));
            JsonElement list = page.RootElement.GetProperty("events");
            foreach (JsonElement cloudEvent in list.EnumerateArray())
            {
                // Who answers is part of the text ("source"); everything else must be equal everywhere.
                events.Add($"{cloudEvent.GetProperty("id")} {cloudEvent.GetProperty("type")} {cloudEvent.GetProperty("time")} {cloudEvent.GetProperty("data").GetRawText()}");
            }

            if (list.GetArrayLength() == 0)
            {
                return events;
            }

            after = page.RootElement.GetProperty("next").GetString()!;
        }
    }

    /// <summary>The newest part of the fence ledger as a node tells it, oldest first.</summary>
    public async Task<IReadOnlyList<FenceOperationDocument>> LedgerAsync(NodeDefinition node, ulong after = 0) => JsonSerializer.Deserialize(
        await GetTextAsync(node, $"/v1/fencing/operations?limit=500&after={after}"), ApiJson.Default.FenceOperationPage)!.Operations;

    public async Task<string> GetTextAsync(NodeDefinition node, string path)
    {
        using HttpResponseMessage answer = await LiveAnswer.SendAsync(async () =>
        {
            using HttpRequestMessage request = new(HttpMethod.Get, new Uri(node.ApiUrl, path));
            request.Headers.Accept.ParseAdd("application/json");
            return await _http.SendAsync(request, TestContext.Current.CancellationToken);
        });
        return await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
    }

    public async Task<(HttpStatusCode Status, string Body, Uri? Location)> PostAsync(NodeDefinition node, string path, string json, string? key = null)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, new Uri(node.ApiUrl, path));
        request.Content = new StringContent(json, System.Text.Encoding.UTF8, "application/json");
        if (key is not null)
        {
            request.Headers.Add("Idempotency-Key", key);
        }

        using HttpResponseMessage answer = await _http.SendAsync(request, TestContext.Current.CancellationToken);
        return (answer.StatusCode, await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken), answer.Headers.Location);
    }

    /// <summary>What an operator types, asked of one node.</summary>
    /// <returns>What was answered.</returns>
    public static async Task<string> CtlAsync(NodeDefinition node, params string[] arguments)
    {
        ProcessResult result = await TryCtlAsync(node, arguments);
        Assert.True(result.ExitCode == 0, $"clusterctl {string.Join(' ', arguments)} ended with {result.ExitCode}: {result.Output}{result.Error}");
        return result.Output;
    }

    /// <summary>The same, when it may be refused.</summary>
    public static Task<ProcessResult> TryCtlAsync(NodeDefinition node, params string[] arguments) => ProcessRunner.RunAsync(
        RepositoryLayout.Program("api/Cli", "clusterctl"), ["--endpoint", $"unix:{node.ApiSocket}", .. arguments], s_limit);

    /// <summary>Has a node admitted by a member, under its name and addresses and with the certificate that it has, and switches it on.</summary>
    public static async Task JoinAsync(NodeDefinition node, NodeDefinition member)
    {
        string configuration = Path.Combine(node.Folder, "clusterd.yaml");
        string former = await File.ReadAllTextAsync(configuration, TestContext.Current.CancellationToken);
        File.Delete(configuration);
        await CtlAsync(
            member, "join", "--server", $"unix:{member.ApiSocket}", "--certificate", Path.Combine(node.Folder, "pki", $"{node.Name}.crt"), "--name", node.Name,
            "--address", $"{node.Hosts[0]}:{node.PeerPort}", "--data", Path.Combine(node.Folder, "data"), "--config-out", configuration,
            "--api-listen", $"127.0.0.1:{node.ApiPort}", "--run-dir", Path.Combine(node.Folder, "run"));

        // Which devices there are is a node's own business: the section is carried over from the old file.
        await File.AppendAllTextAsync(configuration, former[former.IndexOf("fencing:", StringComparison.Ordinal)..], TestContext.Current.CancellationToken);
        node.Power.On();
    }

    public NodeDefinition Leader(ClusterDocument document) => Nodes.Single(node => node.Name == document.Nodes.Single(entry => entry.Leader).Name);

    public async ValueTask DisposeAsync()
    {
        await Cluster.DisposeAsync();
        _http.Dispose();
        Directory.Delete(Cluster.Options.Folder, recursive: true);
    }
}
