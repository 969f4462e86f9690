using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Cluster.Tests.Support;

namespace Cluster.Tests.DevCluster;

/// <summary>
/// The cluster of real processes that the demo, tests and benchmarks share. Each node is a simulated machine (<c>machine.sh</c>)
/// behind the power switch of a BMC of its own; disposing kills all of it.
/// </summary>
public sealed class LocalCluster : IAsyncDisposable
{
    /// <summary>The BMCs' user.</summary>
    public const string BmcUser = "admin";

    /// <summary>The BMCs' password.</summary>
    public const string BmcPassword = "correct-horse";

    /// <summary>The lock space of the in-process managers.</summary>
    public const string InProcessSpace = "demo-in-process";

    /// <summary>The lock space that lockd serves.</summary>
    public const string UserSpaceSpace = "demo-user-space";

    private const int IpmiPort = 623;

    private static readonly ConcurrentDictionary<LocalCluster, bool> s_running = new();

    private readonly List<BmcProcess> _bmcs = [];

    private LocalCluster(LocalClusterOptions options, IReadOnlyList<NodeDefinition> nodes)
    {
        Options = options;
        Nodes = nodes;
    }

    /// <summary>What it is made of.</summary>
    public LocalClusterOptions Options { get; }

    /// <summary>The nodes, ordered by number.</summary>
    public IReadOnlyList<NodeDefinition> Nodes { get; }

    /// <summary>Those of them that begin the cluster.</summary>
    public IEnumerable<NodeDefinition> Founders => Nodes.Take(Options.FounderCount ?? Options.NodeCount);

    /// <summary>The "shared disk": the folder that all nodes write to.</summary>
    public string SharedFolder => Path.Combine(Options.Folder, "shared");

    /// <summary>The workloads end in good order when this file is there.</summary>
    public string StopFile => Path.Combine(Options.Folder, "stop");

    /// <summary>Whether the nodes are emulated machines.</summary>
    public bool IsInGuests => Options.Machines is not null;

    /// <summary>What plays the BMCs.</summary>
    public string BmcKind { get; private set; } = "";

    /// <summary>The numbers of the processes that play the BMCs.</summary>
    public IReadOnlyList<int> BmcProcesses => [.. _bmcs.Select(bmc => bmc.ProcessId)];

    /// <summary>Starts BMCs and switches the founders on. Does not wait for the cluster to form.</summary>
    public static async Task<LocalCluster> StartAsync(LocalClusterOptions options, CancellationToken cancellation)
    {
        LocalCluster cluster = new(options, options.Machines?.Nodes ?? options.Network?.NodesOf(options) ?? OnLoopback(options));
        s_running.TryAdd(cluster, true);
        try
        {
            await cluster.StartAsync(cancellation).ConfigureAwait(false);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Ends all clusters of this process, for one that is told to end: their nodes are sessions of their own and would live on.</summary>
    public static Task DisposeAllAsync() => Task.WhenAll(s_running.Keys.Select(cluster => cluster.DisposeAsync().AsTask()));

    /// <summary>A client for the nodes' <see cref="NodeDefinition.ApiUrl"/>. To a node in a namespace it goes by the Unix socket: cuts of the network do not concern it.</summary>
    public HttpClient NewHttpClient(TimeSpan timeout) =>
        Options.Network is null ? new HttpClient { Timeout = timeout } : NewSocketClient(timeout);

    /// <summary>A client that reaches each node's <see cref="NodeDefinition.ApiUrl"/> by its Unix socket, as an admin; a guest's by TCP, anonymously.</summary>
    public HttpClient NewSocketClient(TimeSpan timeout) =>
        new(new SocketsHttpHandler { ConnectCallback = IsInGuests ? null : ConnectAsync, UseProxy = false }) { Timeout = timeout };

    /// <summary>
    /// Has each node's BMC probed now, while all nodes are up. A node that loses its power before its BMC was seen to report it
    /// as on needs an operator, and the first regular probes take up to five seconds.
    /// </summary>
    public async Task ProbeBmcsAsync(CancellationToken cancellation)
    {
        using HttpClient http = NewSocketClient(TimeSpan.FromSeconds(60));
        await Task.WhenAll(Nodes.Select(async (target, at) =>
        {
            Uri address = new(Nodes[(at + 1) % Nodes.Count].ApiUrl, $"/v1/fencing/devices/bmc-{target.Name}/probe");
            using HttpResponseMessage answer = await http.PostAsync(address, null, cancellation).ConfigureAwait(false);
        })).ConfigureAwait(false);
    }

    /// <summary>Asks all nodes to stop in good order, and waits for it; what has not ended by then is killed by disposing.</summary>
    public async Task ShutdownAsync(TimeSpan limit)
    {
        foreach (NodeDefinition node in Nodes)
        {
            if (node.Power.IsOn)
            {
                node.Power.Shutdown();
            }
        }

        long deadline = Environment.TickCount64 + (long)limit.TotalMilliseconds;
        while (Environment.TickCount64 < deadline && Nodes.Any(node => node.Power.IsOn))
        {
            await Task.Delay(50).ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        try
        {
            // BMCs first: none of them may switch a node on behind our back.
            await Task.WhenAll(_bmcs.Select(async bmc => await bmc.DisposeAsync().ConfigureAwait(false))).ConfigureAwait(false);
        }
        finally
        {
            await PowerSwitch.AllOffAsync([.. Nodes.Select(node => node.Power)]).ConfigureAwait(false);
        }

        s_running.TryRemove(this, out _);
    }

    private static List<NodeDefinition> OnLoopback(LocalClusterOptions options)
    {
        IReadOnlyList<int> ports = FreePorts.Take(4 * options.NodeCount);
        return
        [
            .. Enumerable.Range(0, options.NodeCount).Select(i => new NodeDefinition(
                i + 1, NameOf(i + 1), Path.Combine(options.Folder, NameOf(i + 1)), ports[4 * i], ports[(4 * i) + 1], ports[(4 * i) + 2], ports[(4 * i) + 3])),
        ];
    }

    internal static string NameOf(int id) => $"n{id}";

    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellation)
    {
        NodeDefinition node = Nodes.First(each => each.ApiUrl.Authority == context.InitialRequestMessage.RequestUri!.Authority);
        Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(node.ApiSocket), cancellation).ConfigureAwait(false);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private async Task StartAsync(CancellationToken cancellation)
    {
        Directory.CreateDirectory(SharedFolder);
        NodeFiles.WriteAuthority(Options);
        Dictionary<string, BmcPlace> bmcs = [];
        Dictionary<string, BmcPlace> seconds = [];
        foreach (NodeDefinition node in Nodes)
        {
            NodeFiles.Write(node, Options, SharedFolder);
            BmcPlace bmc = await StartBmcAsync(node).ConfigureAwait(false);
            bmcs[node.Name] = bmc with { At = Options.Machines?.ConnectBmc(node, bmc.At) ?? bmc.At };
            if (Options.WithSecondLevel)
            {
                seconds[node.Name] = await StartOwnBmcAsync(node, FreeAddress(node), BmcTrouble.None).ConfigureAwait(false);
            }
        }

        if (Options.BmcTrouble == BmcTrouble.Swapped)
        {
            (bmcs[Nodes[^2].Name], bmcs[Nodes[^1].Name]) = (bmcs[Nodes[^1].Name], bmcs[Nodes[^2].Name]);
        }

        foreach (NodeDefinition node in Nodes)
        {
            cancellation.ThrowIfCancellationRequested();
            NodeFiles.WriteConfiguration(node, this, bmcs, seconds);
            if (Founders.Contains(node))
            {
                node.Power.On();
            }
        }
    }

    private async Task<BmcPlace> StartBmcAsync(NodeDefinition node)
    {
        IPEndPoint at = FreeAddress(node);
        if (Options.BmcTrouble == BmcTrouble.Unreachable)
        {
            BmcKind = "missing";
            return new BmcPlace(at, Options.BmcProtocol is null ? "" : new string('0', 64));
        }

        if (Options.BmcProtocol is { } model)
        {
            BmcKind = model.Description;
            return await AddBmcAsync(at, () => model.StartAsync(at, node, Options.BmcTrouble)).ConfigureAwait(false);
        }

        if (IpmiSimProcess.Installed && Options.BmcTrouble is not (BmcTrouble.StaysOn or BmcTrouble.Slow or BmcTrouble.Sluggish))
        {
            BmcKind = "ipmi_sim";
            IpmiSimOptions options = new()
            {
                User = BmcUser,
                Password = BmcPassword,
                ChassisControl = node.Power.CommandLine,
                Address = at.Address.ToString(),
                Port = at.Port,
            };
            options = Options.WithIdentities ? options with { Guid = node.SystemGuid.ToString("N") } : options;
            return await AddBmcAsync(at, () => IpmiSimProcess.StartAsync(options)).ConfigureAwait(false);
        }

        BmcKind = IpmiSimProcess.Installed ? "the built-in simulator" : "the built-in simulator (for ipmi_sim, install the package openipmi)";
        return await StartOwnBmcAsync(node, at, Options.BmcTrouble).ConfigureAwait(false);
    }

    private IPEndPoint FreeAddress(NodeDefinition node) => Options.Network is null
        ? new IPEndPoint(IPAddress.Loopback, FreePorts.Take())
        : new IPEndPoint(IPAddress.Parse(Options.Network.BmcAddressOf(node.Id)), IpmiPort);

    private Task<BmcPlace> StartOwnBmcAsync(NodeDefinition node, IPEndPoint at, BmcTrouble trouble) =>
        AddBmcAsync(at, () => BmcSimulatorProcess.StartAsync(
            at, BmcUser, BmcPassword, node.Power.CommandLine, node.Folder, trouble, Options.WithIdentities ? node.SystemGuid : null));

    /// <summary>Starts a process where the BMCs live; what <paramref name="start"/> does before its first await is done there.</summary>
    private async Task<BmcPlace> AddBmcAsync<T>(IPEndPoint at, Func<Task<T>> start)
        where T : BmcProcess
    {
        T bmc = await (Options.Network is { } network ? network.AmongBmcs(start) : start()).ConfigureAwait(false);
        _bmcs.Add(bmc);
        return new BmcPlace(at, bmc.Fingerprint);
    }
}
