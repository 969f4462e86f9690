using Cluster.Client;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Runtime.Tests.Support;

/// <summary>Three nodes in this process, over real loopback sockets and real folders.</summary>
internal sealed class TestCluster : IAsyncDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("rt").FullName;
    private readonly List<NodePeer> _peers = [];
    private readonly List<MembershipClient> _clients = [];
    private readonly List<TestNode> _newcomers = [];

    private readonly bool _withDevices;

    private readonly ConsensusEngine _engine;

    public TestCluster(int size = 3, bool withDevices = true, ConsensusEngine engine = ConsensusEngine.BuiltIn)
    {
        _engine = engine;
        _withDevices = withDevices;
        for (uint number = 1; number <= size; number++)
        {
            _peers.Add(new NodePeer(new NodeId(number), $"n{number}", "127.0.0.1", FreePorts.Take()));
        }

        Nodes = [.. _peers.Select(peer => new TestNode(this, peer.Id))];
    }

    /// <summary>Roomier than the profiles: these tests share the machine with others, and none is about speed.</summary>
    public static MembershipTiming Timing { get; } = new()
    {
        HeartbeatInterval = TimeSpan.FromMilliseconds(50),
        ElectionTimeoutMin = TimeSpan.FromMilliseconds(500),
        ElectionTimeoutMax = TimeSpan.FromMilliseconds(900),
        Lease = TimeSpan.FromMilliseconds(2000),
        StallThreshold = TimeSpan.FromMilliseconds(450),
        Tolerance = TimeSpan.FromSeconds(4),
    };

    public IReadOnlyList<TestNode> Nodes { get; }

    public TestNode this[int number] => Nodes[number - 1];

    public static async Task<TestCluster> StartAsync(int size = 3, bool withDevices = true, ConsensusEngine engine = ConsensusEngine.BuiltIn)
    {
        var cluster = new TestCluster(size, withDevices, engine);
        try
        {
            await Task.WhenAll(cluster.Nodes.Select(node => node.StartAsync()));
            await cluster.WaitUntilUpAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    public NodeRuntimeOptions OptionsOf(NodeId id, MembershipTiming? timing = null) => new()
    {
        ClusterId = "test",
        Self = id,
        Nodes = _peers,
        Engine = _engine,
        DataDirectory = Path.Combine(_root, $"n{id.Value}"),
        MemberSocketPath = Path.Combine(_root, $"n{id.Value}.sock"),
        Timing = timing ?? Timing,
        LogSegmentBytes = 256 * 1024,
        Fencing = new FencePolicy
        {
            OnDown = FenceKind.Off,
            Levels = _peers.ToDictionary(peer => peer.Id, _ => (IReadOnlyList<int>)(_withDevices ? [1] : [])),
        },
        FailFast = (what, reason) => Console.Error.WriteLine($"node {id}: {what} failed: {reason}"),
    };

    /// <summary>A machine that is none of the founders, and is not started yet; the cluster does not know it before it is added.</summary>
    public (TestNode Node, NodePeer Peer) Newcomer(uint number)
    {
        var id = new NodeId(number);
        var peer = new NodePeer(id, $"n{number}", "127.0.0.1", FreePorts.Take());
        var node = new TestNode(this, id) { Options = OptionsOf(id) with { Nodes = [.. _peers, peer], IsFounder = false } };
        _newcomers.Add(node);
        return (node, peer);
    }

    /// <summary>Starts a cluster that ends a process at fault after a second, at a level that names it.</summary>
    public static async Task<TestCluster> StartEndingProcessesAsync()
    {
        var cluster = new TestCluster();
        try
        {
            foreach (TestNode node in cluster.Nodes)
            {
                node.Options = node.Options with { Groups = node.Options.Groups with { KillAfter = TimeSpan.FromSeconds(1) } };
            }

            await Task.WhenAll(cluster.Nodes.Select(node => node.StartAsync()));
            await cluster.WaitUntilUpAsync();
            await Eventually.Holds(
                () => cluster.Nodes.All(node => node.Runtime.Status.FeatureLevel >= FeatureLevels.Gate), "the feature level");
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    public async Task WaitUntilUpAsync()
    {
        foreach (TestNode node in Nodes.Where(node => node.IsRunning))
        {
            await node.WaitUntilUpAsync();
        }
    }

    public Task<TestNode> LeaderAsync() => Eventually.Gives(
        () => Task.FromResult(Nodes.FirstOrDefault(node => node.IsRunning && node.Runtime.Status.Log.IsLeader)), "a leader");

    public async Task<MembershipClient> ConnectAsync(TestNode node)
    {
        MembershipClient client = await Eventually.Ends(
            MembershipClient.ConnectAsync(node.SocketPath, CancellationToken.None), $"a client of {node.Name}");
        _clients.Add(client);
        return client;
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_clients.Select(client => client.DisposeAsync().AsTask()));
        await Task.WhenAll(Nodes.Concat(_newcomers).Select(node => node.DisposeAsync().AsTask()));
        Directory.Delete(_root, recursive: true);
    }
}
