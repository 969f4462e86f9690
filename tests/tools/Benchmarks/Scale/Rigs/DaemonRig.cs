using Cluster.Api.Contract;
using Cluster.Benchmarks.Detection;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;
using Cluster.Tests.Support.Network;

namespace Cluster.Benchmarks.Scale.Rigs;

/// <summary>
/// Our daemons with <c>wan</c>, mutual TLS and the default tolerance and fencing limits. A node fails by hanging, so only its BMC
/// ends its processes.
/// </summary>
internal sealed class DaemonRig(int size, string folder, bool hasBmcs) : ScaleRig(size)
{
    private const int InitialMembers = 5;

    // Elsewhere each has a machine of its own to start on.
    private const int StartingAtOnce = 4;

    private readonly Dictionary<int, EventEar> _ears = [];
    private readonly Dictionary<int, int?> _processes = [];
    private LocalCluster? _cluster;
    private HttpClient? _http;

    /// <summary>The events that any living node has published, each with its first arrival.</summary>
    public IEnumerable<(CloudEvent Event, long At)> Events =>
        _ears.Values.SelectMany(ear => ear.Heard).OrderBy(heard => heard.At).DistinctBy(heard => heard.Event.Id);

    public NodeDefinition this[int node] => _cluster!.Nodes[node - 1];

    /// <exception cref="TimeoutException">No living node knows a leader.</exception>
    public async Task<ClusterDocument> AskAsync()
    {
        ClusterDocument? view = null;
        int turn = 0;
        return await WaitAsync(async () => (view = await TryAskAsync(turn++))?.Nodes.Any(node => node.Leader) == true)
            ? view!
            : throw new TimeoutException("no daemon knows a leader");
    }

    /// <summary>The living nodes other than the leader, those without a vote first.</summary>
    public async Task<IEnumerable<int>> FollowersAsync() => (await AskAsync()).Nodes.Where(node => !node.Leader)
        .OrderBy(node => node.Voting).ThenByDescending(node => node.Id).Select(node => (int)node.Id).Intersect(Living);

    public override async Task<int> ChooseVictimAsync() => (await FollowersAsync()).First();

    public override async Task<long?> CommitIndexAsync() => (long?)(await TryAskAsync(0))?.Quorum.CommitIndex;

    public override int? ProcessOf(int node) =>
        _processes.GetValueOrDefault(node) is { } known && Directory.Exists($"/proc/{known}")
            ? known
            : _processes[node] = this[node].Power.FindProgram("clusterd");

    /// <summary>Adds a node's BMC as a fence device, as an operator would.</summary>
    public Task AddDeviceAsync(int node)
    {
        FenceDeviceSpec device = new()
        {
            Agent = "ipmi",
            Targets = new() { Names = [this[node].Name] },
            Parameters = new Dictionary<string, string>
            {
                ["address"] = NamespaceNetwork.BmcAddress(node),
                ["user"] = LocalCluster.BmcUser,
                ["password"] = "file:secrets/bmc",
                ["cipherSuite"] = "3",
            },
        };
        FenceDeviceRequest request = new() { Who = "bench", Device = device };
        Uri url = UrlOf($"/v1/fencing/devices/bmc-{this[node].Name}");
        return ChangeAsync(() => _http!.PutAsJsonAsync(url, request, ApiJson.Default.FenceDeviceRequest));
    }

    /// <summary>How many nodes are ready to be fenced.</summary>
    public async Task<int> CountReadyAsync()
    {
        FenceReadinessList? list = await WholeAnswer.TryGetAsync(
            _http!, UrlOf("/v1/fencing/readiness"), ApiJson.Default.FenceReadinessList, CancellationToken.None);
        return list?.Nodes.Count(node => node.Readiness == FenceReadiness.Ready) ?? 0;
    }

    public override async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_ears.Values.Select(ear => ear.DisposeAsync().AsTask()));
        _http?.Dispose();
        await (_cluster?.DisposeAsync() ?? ValueTask.CompletedTask);
        await base.DisposeAsync();
    }

    protected override async Task<bool> FormAsync()
    {
        int initial = Math.Min(Network.Nodes, InitialMembers);
        LocalClusterOptions options = new()
        {
            NodeCount = Network.Nodes,
            FounderCount = initial,
            Network = Network,
            Folder = folder,
            WithFenceDevices = false,
            WithLockd = false,
            Timing = "wan",
            OnDown = "off",
            BmcTrouble = hasBmcs ? BmcTrouble.None : BmcTrouble.Unreachable,
        };
        _cluster = await LocalCluster.StartAsync(options, CancellationToken.None);
        _http = _cluster.NewHttpClient(TimeSpan.FromSeconds(30));
        foreach (NodeDefinition node in _cluster.Nodes.Skip(initial))
        {
            if (!await WaitUntilUpAsync(Math.Max(initial, node.Id - StartingAtOnce)))
            {
                return false;
            }

            string address = $"{node.Hosts[0]}:{node.PeerPort}";
            NodeAddRequest request = new() { Who = "bench", Id = (uint)node.Id, Name = node.Name, Addresses = [address] };
            await ChangeAsync(() => _http.PostAsJsonAsync(UrlOf("/v1/nodes"), request, ApiJson.Default.NodeAddRequest));
            node.Power.On();
        }

        bool isFormed = await WaitUntilUpAsync(Network.Nodes);
        foreach (int node in Living)
        {
            // One by one: a development build compiles what serves the stream.
            EventEar ear = _ears[node] = new EventEar(_cluster, this[node]);
            isFormed = isFormed && await WaitAsync(() => Task.FromResult(!ear.Heard.IsEmpty), everyMs: 10);
        }

        return isFormed;
    }

    protected override Task StopAsync(int node)
    {
        if (ProcessOf(node) is not null)
        {
            this[node].Power.Hang();
        }

        return _ears.Remove(node, out EventEar? ear) ? ear.DisposeAsync().AsTask() : Task.CompletedTask;
    }

    protected override long? ReportedAt(int node, int victim, long after) => _ears[node].Heard
        .Where(heard => heard.At > after && heard.Event.Data is NodeDownData down && down.Node == this[victim].Name)
        .Min(heard => (long?)heard.At);

    // A daemon answers 503 during an election, and 429 to a quick succession of changes.
    private static async Task ChangeAsync(Func<Task<HttpResponseMessage>> send)
    {
        for (int attempt = 1; ; attempt++)
        {
            using HttpResponseMessage answer = await send();
            if (answer.IsSuccessStatusCode || (attempt > 1 && (int)answer.StatusCode == 409))
            {
                return;
            }

            if (attempt == 30 || (int)answer.StatusCode is not (429 or >= 500))
            {
                throw new InvalidOperationException($"a daemon refused a change: {await answer.Content.ReadAsStringAsync()}");
            }

            await Task.Delay(TimeSpan.FromSeconds(1));
        }
    }

    private Task<bool> WaitUntilUpAsync(int count) =>
        WaitAsync(async () => (await TryAskAsync(0))?.Nodes.Count(node => node.State == NodeState.Up) >= count);

    private Task<ClusterDocument?> TryAskAsync(int turn) =>
        WholeAnswer.TryGetAsync(_http!, UrlOf("/v1/cluster", turn), ApiJson.Default.ClusterDocument, CancellationToken.None);

    private Uri UrlOf(string path, int turn = 0) => new(this[Living[turn % Living.Count]].ApiUrl, path);
}
