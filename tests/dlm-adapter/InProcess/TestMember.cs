using System.Net;
using Cluster.Consensus;
using Cluster.Locks.Contract;
using Cluster.Locks.Hosting;
using Cluster.Locks.Tests.Support;
using Cluster.Membership;

namespace Cluster.Locks.InProcess.Tests;

/// <summary>One member of a lock space on a node of its own, reached by the others over a wire that can be cut.</summary>
internal sealed class TestMember : IAsyncDisposable
{
    private readonly MemberNetwork _network;

    private TestMember(ScriptedNode node, MemberNetwork network, TcpCut wire, LockSpace space, CapturingLogger logger)
    {
        Node = node;
        _network = network;
        Wire = wire;
        Space = space;
        Logger = logger;
    }

    public ScriptedNode Node { get; }

    public TcpCut Wire { get; }

    public LockSpace Space { get; }

    public CapturingLogger Logger { get; }

    /// <summary>When set, the space's clock throws it.</summary>
    public Exception? ClockFailure { get; set; }

    /// <summary>Called by whoever is about to give the space's core an input, under the space's gate.</summary>
    public Action? BeforeInput { get; set; }

    public IPEndPoint EndPoint => _network.EndPoint;

    public MemberNetwork Network => _network;

    /// <summary>When set, new connections over <see cref="Wire"/> lead there.</summary>
    public IPEndPoint? Detour { get; set; }

    public static Task<TestMember> JoinAsync(ScriptedCluster cluster, string node, string space = "s", int valueBlockSize = 32) =>
        JoinAsync(cluster, cluster.AddNode(node), space, valueBlockSize);

    public static async Task<TestMember> JoinAsync(
        ScriptedCluster cluster, ScriptedNode joined, string space = "s", int valueBlockSize = 32)
    {
        CapturingLogger logger = new();
        MemberNetwork network = MemberNetwork.Listen(new IPEndPoint(IPAddress.Loopback, 0), joined.Id, logger);
        TestMember? member = null;
        TcpCut wire = new(() => Volatile.Read(ref member)?.Detour ?? network.EndPoint);
        LockSpaceSettings settings = new()
        {
            Name = space,
            Logger = logger,
            Advertise = wire.EndPoint.ToString(),
            ValueBlockSize = valueBlockSize,
        };
        LockSpace lockSpace = await LockManager.JoinAsync(
            cluster.Connect(joined),
            settings,
            network,
            () => Volatile.Read(ref member)?.ReadClock() ?? joined.Now,
            CancellationToken.None);
        Volatile.Write(ref member, new TestMember(joined, network, wire, lockSpace, logger));
        return member;
    }

    /// <summary>This member as the others know it, with its key.</summary>
    public GroupMember AsMember() => new(Space.Member, 0, Node.Id, Node.Name, Node.Incarnation, Wire.EndPoint.ToString())
    {
        KeyFingerprint = _network.KeyFingerprint,
    };

    /// <summary>Nothing leaves or reaches this member any more: its machine is dead. Its own side is only tidied up.</summary>
    public async Task DieAsync()
    {
        Wire.Cut();
        await _network.DisposeAsync();
    }

    public Task<HeldLock> Lock(string resource, LockMode mode, LockRequestOptions? options = null, CancellationToken cancellation = default) =>
        Space.LockAsync(resource, mode, options, cancellation).AsTask();

    private MonotonicTime ReadClock()
    {
        BeforeInput?.Invoke();
        return ClockFailure is { } failure ? throw failure : Node.Now;
    }

    public async ValueTask DisposeAsync()
    {
        await Space.DisposeAsync();
        await Wire.DisposeAsync();
    }
}
