using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Integration.Tests.Namespaces;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Services;

/// <summary>
/// Three nodes with supervisors, and a client, in network namespaces. Their one service is <c>web</c>. All questions go to n1,
/// which no test harms. Disposing writes the logs to the test's output, and fails if two machines ever had the address.
/// </summary>
internal sealed class ServiceCluster : IAsyncDisposable
{
    private const int NodeCount = 3;
    private const int Client = NodeCount + 1;

    /// <summary>Supervisors, agents and commands start beside the daemons, and must not get one declared down.</summary>
    private static readonly TimeSpan s_tolerance = TimeSpan.FromSeconds(3);

    private readonly ITestOutputHelper _output;
    private readonly AddressWatch _watch;
    private readonly HttpClient _http;
    private ServiceList? _lastSeen;

    private ServiceCluster(NamespacedCluster network, ITestOutputHelper output)
    {
        Network = network;
        Hosts = [.. network.Nodes.Select(node => new ServiceHost(node, network.NamespaceOf(node.Id)))];
        _output = output;
        _watch = new AddressWatch(Hosts);
        _http = network.Running.Cluster.NewHttpClient(TimeSpan.FromSeconds(15));
    }

    public NamespacedCluster Network { get; }

    public IReadOnlyList<ServiceHost> Hosts { get; }

    public ServiceHost N1 => Hosts[0];

    public ServiceHost N2 => Hosts[1];

    public ServiceHost N3 => Hosts[2];

    /// <summary>The nodes that have the address now.</summary>
    public IReadOnlyList<string> Holders => [.. Hosts.Where(host => host.HasAddress).Select(host => host.Name)];

    /// <summary>The nodes that have got the address so far, in order. A restart counts again.</summary>
    public IReadOnlyList<string> Route => [.. _watch.Arrivals.Select(each => each.Node)];

    /// <summary>Returns when every supervisor takes part.</summary>
    public static async Task<ServiceCluster> StartAsync(
        ITestOutputHelper output, Func<LocalClusterOptions, LocalClusterOptions>? change = null)
    {
        NamespacedCluster network = await NamespacedCluster.StartAsync(Client, output.WriteLine, change: options =>
        {
            LocalClusterOptions own = options with { NodeCount = NodeCount, Tolerance = s_tolerance, WithSupervisor = true };
            return change?.Invoke(own) ?? own;
        });
        ServiceCluster cluster = new(network, output);
        try
        {
            foreach (ServiceHost host in cluster.Hosts)
            {
                host.ConnectPower();
            }

            await network.Running.UntilAsync(
                "the cluster can have services",
                [cluster.N1.Node],
                seen => seen.FeatureLevel >= 12 && seen.Quorum.SettingsVersion > 0);
            await cluster.UntilAllTakeServicesAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Time for what must not happen: longer than a supervisor's poll and the next candidate's turn.</summary>
    public static Task DwellAsync() => Task.Delay(TimeSpan.FromSeconds(4.5), TestContext.Current.CancellationToken);

    /// <summary>Writes a file in which <c>web</c> is <c>resource.sh</c> and prefers n2, then n3.</summary>
    /// <param name="policies">Further lines of the service.</param>
    /// <returns>The file's path.</returns>
    public string Define(params string[] policies)
    {
        string path = Path.Combine(Network.Running.Cluster.Options.Folder, "services.yaml");
        string script = ServiceHost.Script("resource.sh");
        File.WriteAllText(path, $"""
            services:
              web:
                resources:
                  - name: address
                    start: [/bin/sh, '{script}', start, '{ServiceHost.Prefix}']
                    stop: [/bin/sh, '{script}', stop, '{ServiceHost.Prefix}']
                    check: [/bin/sh, '{script}', check, '{ServiceHost.Prefix}']
                    stopTimeout: 8s
                prefer: [n2, n3]
                checkEvery: 500ms
                {string.Join("\n    ", policies)}

            """);
        return path;
    }

    /// <summary>Applies such a file, and returns when the service runs on n2.</summary>
    public async Task RunOnN2Async(params string[] policies)
    {
        await OrderAsync("service", "apply", "-f", Define(policies), "--wait");
        await UntilRunningOnAsync(N2);
    }

    /// <summary>Runs a command of clusterctl that changes something, and expects it to succeed.</summary>
    public Task<string> OrderAsync(params string[] arguments) => RunningCluster.CtlAsync(N1.Node, [.. arguments, "--who", "Ada"]);

    public Task UntilAllTakeServicesAsync() => UntilListAsync(
        "every supervisor to take part",
        list => list.Hosts.Count == NodeCount && list.Hosts.All(host => host is { Supervisor: not null, Unavailable: null }));

    public async Task<ServiceDocument> UntilAsync(string what, Func<ServiceDocument, bool> fits) =>
        (await UntilListAsync(what, list => list.Services.Any(fits))).Services[0];

    /// <summary>Waits until the cluster reports it, and checks that the address is there alone.</summary>
    public async Task UntilRunningOnAsync(ServiceHost host)
    {
        await UntilAsync($"web to run on {host.Name}", web => web.State == ServiceState.Running && web.Node == host.Name);
        Assert.Equal([host.Name], Holders);
        await Eventually.Holds(() => _watch.Arrivals.LastOrDefault().Node == host.Name, "the watch to see the address");
    }

    /// <summary>Ends the holder's supervisor, and waits until the cluster has noticed.</summary>
    public Task<ServiceDocument> EndSupervisorAsync(ServiceHost holder, string signal)
    {
        holder.EndSupervisor(signal);
        return UntilAsync($"web to have no supervisor on {holder.Name}", web => web.Node == holder.Name && !web.Supervised);
    }

    /// <summary>Starts the holder's supervisor again, and waits for its own report that the service runs.</summary>
    public async Task AdoptAsync(ServiceHost holder)
    {
        ulong former = VersionOf(await UntilAsync("web to be listed", _ => true));
        holder.StartSupervisor();
        await UntilAsync($"{holder.Name} to adopt web", web => web.Supervised && VersionOf(web) > former);
        await UntilRunningOnAsync(holder);

        ulong VersionOf(ServiceDocument service) => service.Reports.Single(report => report.Node == holder.Name).Version;
    }

    /// <summary>The client connects to the address, at a port that is open only on this machine.</summary>
    public async Task ReachAsync(ServiceHost host)
    {
        using Socket server = host.Inside.Enter(NewSocket);
        using Socket client = Network.NamespaceOf(Client).Enter(NewSocket);
        server.Bind(new IPEndPoint(IPAddress.Any, 0));
        server.Listen();
        IPEndPoint target = new(IPAddress.Parse(ServiceHost.Address), ((IPEndPoint)server.LocalEndPoint!).Port);
        await Eventually.Ends(client.ConnectAsync(target), $"the client to reach the address on {host.Name}");

        static Socket NewSocket() => new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    }

    /// <summary>No node was declared down, and no fence operation was opened.</summary>
    public async Task AssertNoFencingAsync()
    {
        Assert.DoesNotContain(await Network.EventsAsync(N1.Node), each => NamespacedCluster.VictimOf(each) is not null);
        Assert.All(Hosts, host => Assert.Equal(["on"], host.Node.Power.Done));
    }

    /// <summary>Only this node was fenced, and the address made its last move after the evidence.</summary>
    public async Task AssertMovedAfterAsync(ServiceHost victim, Evidence evidence)
    {
        IReadOnlyList<CloudEvent> events = await Network.EventsAsync(N1.Node);
        Assert.DoesNotContain(events, each => NamespacedCluster.VictimOf(each) is { } node && node != victim.Name);
        CloudEvent? fenced = events.FirstOrDefault(each => each.Data is NodeFencedData data && data.Evidence == evidence);
        (string successor, DateTime seen) = _watch.Arrivals.Last();
        Promise.Kept(
            fenced is not null && fenced.Time <= seen,
            $"{successor} had the address at {seen:O}, before {victim.Name} was fenced with {evidence} ({fenced?.Time:O})");
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            await _watch.DisposeAsync();
            _output.WriteLine($"The address went to: {string.Join(", ", Route)}");
            _output.WriteLine(string.Join('\n', Hosts.Select(host => host.Logs)));
        }
        finally
        {
            _http.Dispose();
            await Network.DisposeAsync();
        }

        Promise.Kept(_watch.Violations);
    }

    private async Task<ServiceList> UntilListAsync(string what, Func<ServiceList, bool> fits)
    {
        Uri address = new(N1.Node.ApiUrl, "/v1/services");
        await Eventually.Holds(
            async () =>
            {
                await Task.Delay(50, TestContext.Current.CancellationToken);
                _lastSeen = await WholeAnswer.TryGetAsync(
                    _http, address, ApiJson.Default.ServiceList, TestContext.Current.CancellationToken);
                return _lastSeen is not null && fits(_lastSeen);
            },
            what,
            () => _lastSeen is null ? "n1 did not answer." : JsonSerializer.Serialize(_lastSeen, ApiJson.Default.ServiceList));
        return _lastSeen!;
    }
}
