using System.Diagnostics;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Chart.Tests;

/// <summary>The chart in mode workers on a real API server. This class does the work of controllers and kubelets.</summary>
internal sealed class WorkerSite(ControlPlane kubernetes, string space) : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly Dictionary<string, NativePod> _pods = [];
    private readonly Dictionary<string, string> _addresses = [];
    private readonly int _peerPort = FreePorts.Take();
    private readonly int _apiPort = FreePorts.Take();
    private int _serial = 1;

    public NativePod this[string worker] => _pods[worker];

    public string NodeOf(string worker) => $"{worker}.{space}";

    public Task<string> KubectlAsync(params string[] arguments) => kubernetes.RunAsync("kubectl", ["-n", space, .. arguments]);

    public Task InstallAsync() => kubernetes.RunAsync(
        "helm", "upgrade", "--install", "locks", Path.Combine(RepositoryLayout.Root, "helm", "cluster"), "-n", space,
        "--create-namespace", "--set", $"mode=workers,timing=wan,quorum.votersWanted=3,nodeSelector.site={space}");

    /// <summary>Creates a selected Node, or selects it again. It gets a new address.</summary>
    public async Task AddNodeAsync(string worker, string ready = "True")
    {
        _addresses[worker] = $"127.0.0.{++_serial}";
        await kubernetes.ApplyAsync($$"""
            { "apiVersion": "v1", "kind": "Node",
              "metadata": { "name": "{{NodeOf(worker)}}", "labels": { "site": "{{space}}" } } }
            """);
        await KubectlAsync("patch", "node", NodeOf(worker), "--subresource=status", "--type=merge", "--patch", $$"""
            { "status": {
              "addresses": [{ "type": "InternalIP", "address": "{{_addresses[worker]}}" }],
              "conditions": [{ "type": "Ready", "status": "{{ready}}" }] } }
            """);
    }

    public async Task StartIssuerAsync(string name = "issuer") =>
        (await CreatePodAsync(name, "deployments")).Start("issuer", "--api-port", $"{_apiPort}");

    /// <summary>Gives a worker a new pod, whose daemon listens only on the worker's loopback address.</summary>
    public async Task<NativePod> PrepareAsync(string worker)
    {
        NativePod pod = await CreatePodAsync(worker, "daemonsets");
        JsonNode[] maps = await kubernetes.ListAsync($"api/v1/namespaces/{space}/configmaps");
        JsonNode common = ManifestSet.ParseOne(maps.Single(map => map.Name() == "locks-cluster").Text("data", "clusterd.yaml"))!;
        common["api"]!["listen"] = $"{pod.Address}:{_apiPort}";
        common["kubernetes"] = new JsonObject { ["tokenFile"] = "/etc/account/token", ["caFile"] = "/etc/account/ca.crt" };
        pod.Write("/etc/cluster/common/clusterd.yaml", pod.Local(common.ToJsonString()));
        return pod;
    }

    public void Enroll(NativePod pod) => pod.Start("enroll", "--api-port", $"{_apiPort}", "--peer-port", $"{_peerPort}");

    public async Task RunAsync(NativePod pod)
    {
        Enroll(pod);
        Assert.Equal(0, await pod.ExitAsync("enroll"));
        pod.Start("clusterd");
        pod.Start("renew");
    }

    public async Task StartAsync(params string[] workers)
    {
        foreach (string worker in workers)
        {
            await PrepareAsync(worker);
        }

        await Task.WhenAll(workers.Select(worker => RunAsync(this[worker])));
    }

    public Task StopAsync(params string[] workers) => Task.WhenAll(workers.Select(async worker =>
        Assert.All(await Task.WhenAll(this[worker].StopAsync("clusterd"), this[worker].StopAsync("renew")), Succeeded)));

    /// <summary>Waits until a worker has quorum and lists exactly these members, as in <c>a=1:up</c>.</summary>
    public Task ShowsAsync(string worker, string members, int voters) => UntilAsync($"{members}, {voters} vote", async () =>
    {
        JsonNode[] nodes = await NodesAsync(worker);
        IEnumerable<string> shown = nodes.Select(n => $"{n.Text("name").Split('.')[0]}={n.Text("id")}:{n.Text("state")}"
            + (n.Text("draining") == "true" ? ":drained" : ""));
        return $"{string.Join(' ', shown.Order())}, {nodes.Count(node => node.Text("voting") == "true")} vote";
    });

    public Task LogsAsync(string pod, string container, string text) => UntilAsync(text, async () =>
    {
        string file = _folder[$"{pod}/{container}.log"];
        return File.Exists(file) && (await File.ReadAllTextAsync(file)).Contains(text, StringComparison.Ordinal) ? text : "";
    });

    public void Dispose()
    {
        foreach (NativePod pod in _pods.Values)
        {
            pod.Dispose();
        }

        foreach (string log in _pods.Keys.SelectMany(machine => Directory.GetFiles(_folder[machine], "*.log")).Order())
        {
            TestContext.Current.TestOutputHelper?.WriteLine($"{log}:\n{string.Join('\n', File.ReadLines(log).TakeLast(30))}");
        }

        _folder.Dispose();
    }

    private static void Succeeded(int exitCode) => Assert.Equal(0, exitCode);

    private static async Task UntilAsync(string expected, Func<Task<string>> read)
    {
        var waited = Stopwatch.StartNew();
        while (await read() is var found && found != expected)
        {
            Assert.True(waited.Elapsed < TimeSpan.FromMinutes(2), $"Waited for '{expected}', but found '{found}'");
            await Task.Delay(TimeSpan.FromMilliseconds(300));
        }
    }

    private async Task<JsonNode[]> NodesAsync(string worker)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        using var handler = new SocketsHttpHandler { UseProxy = false };
        handler.ConnectCallback = async (_, token) =>
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(this[worker].Local("/run/cluster-admin/api.sock")), token);
            return new NetworkStream(socket);
        };
        using var http = new HttpClient(handler);
        try
        {
            string answer = await http.GetStringAsync(new Uri("http://localhost/v1/nodes?consistency=linearizable"));
            return [.. JsonNode.Parse(answer).Items("nodes")];
        }
        catch (HttpRequestException)
        {
            return [];
        }
    }

    private async Task<NativePod> CreatePodAsync(string machine, string owners)
    {
        _pods.GetValueOrDefault(machine)?.Dispose();
        JsonNode owner = Assert.Single(await kubernetes.ListAsync($"apis/apps/v1/namespaces/{space}/{owners}"));
        JsonNode manifest = owner.At("spec", "template")!;
        string name = $"{machine}-{++_serial}";
        (manifest["apiVersion"], manifest["kind"], manifest["metadata"]!["name"]) = ("v1", "Pod", name);
        manifest["spec"]!["nodeName"] = NodeOf(machine);
        string file = _folder.Secret($"{name}.json", manifest.ToJsonString());
        JsonNode created = JsonNode.Parse(await KubectlAsync("create", "--validate=false", "-f", file, "-o", "json"))!;
        var pod = new NativePod(created, _folder[machine], _addresses.GetValueOrDefault(machine, ""), kubernetes.Port);
        _pods[machine] = pod;
        pod.Write("/etc/account/ca.crt", await File.ReadAllTextAsync(kubernetes.CaFile));
        pod.Write("/etc/account/token", await KubectlAsync(
            "create", "token", created.Text("spec", "serviceAccountName"),
            "--bound-object-kind=Pod", "--bound-object-name", name));
        return pod;
    }
}
