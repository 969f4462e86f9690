using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using Cluster.Client;
using Cluster.Consensus;
using Cluster.Locks.Contract;
using Cluster.Membership;
using Cluster.Transport;
using Cluster.Transport.Polling;
using Cluster.Transport.Security;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.Hosting;

/// <summary>
/// One process's links to the members of all its lock spaces: one listener, one outbound link for each process it talks to. A
/// frame is the receiver's member number, the sender's (8 bytes each, little-endian) and the message. Member numbers are
/// positions in the cluster's log, so no two stays in any group share one, and a frame for a former user of an address finds
/// nobody.
/// </summary>
/// <remarks>
/// Each network has a key of its own, whose fingerprint its members publish through the log when they join.
/// <see cref="PeerAdmission"/> decides about connections, and <see cref="MemberPort.Check"/> about the sender of each frame.
/// </remarks>
internal sealed class MemberNetwork : IAsyncDisposable, ILinkReceiver
{
    /// <summary>Bytes in front of each message.</summary>
    public const int HeaderBytes = 16;

    /// <summary>The most connections that are not admitted yet, or two for each peer; each takes about 200 KB.</summary>
    public const int MaxPendingHellos = 64;

    // Far longer than a heartbeat's interval: a link that the core watches stays open, as do all in a small lock space.
    private static readonly TimeSpan s_idleAfter = TimeSpan.FromSeconds(60);

    // Who got the last frame on this thread and has not been told that no other follows.
    [ThreadStatic]
    private static MemberPort? t_reading;

    private readonly ConcurrentDictionary<MemberId, MemberPort> _ports = new();
    private readonly LinkKey _key = new();
    private readonly PeerAdmission _admission = new();
    private readonly LogBudget _refusals = new(TimeProvider.System);
    private readonly ILogger _logger;
    private readonly LinkOptions _options;
    private readonly NodeListener? _listener;
    private readonly Func<MembershipSnapshot>? _cluster;
    private readonly Lock _gate = new();
    private readonly Dictionary<LinkAddress, SharedLink> _links = [];
    private readonly List<Task> _closing = [];
    private readonly Timer? _sweep;
    private IDisposable? _names;
    private long _refused;
    private long _ownScope;
    private bool _disposed;

    private MemberNetwork(IPEndPoint? endPoint, NodeId self, ILogger logger, NodeNetworks networks, bool defersAcks)
    {
        (_logger, _cluster) = (logger, networks.Cluster);
        Span<byte> session = stackalloc byte[8];
        RandomNumberGenerator.Fill(session);
        _options = new LinkOptions
        {
            Identity = new LinkIdentity
            {
                ClusterId = LinkProbe.LockManagers,
                Node = self.Value,
                Session = BinaryPrimitives.ReadUInt64LittleEndian(session),
                ProtocolVersion = LinkProbe.LockManagersVersion,
            },

            // The cores send again what was not acknowledged: what waits longest is worth most.
            Overflow = QueueOverflow.DropNewest,
            DefersAcks = defersAcks,
            SharesPool = networks.SharesPool,
            GathersFrames = true,
            LendsFrames = true,
        };
        if (endPoint is null)
        {
            return;
        }

        Loop = new SocketLoop { PollsBriefly = true };
        LinkOptions listening = _options with
        {
            Loop = Loop,
            Key = _key,
            BeforeAdmission = _admission.WaitForStartAsync,
            Admission = _admission.RefusalOf,
            MaxPendingHellos = MaxPendingHellos,
            ExpectedHellos = () => 2 * _admission.PeerCount,
            EvictsPendingHellos = true,
        };
        try
        {
            _listener = new(at => LinkListener.Start(listening, at, this), endPoint, networks, logger);
        }
        catch
        {
            Loop.Dispose();
            throw;
        }

        _ownScope = LinkAddress.ScopeOf($"{_listener.EndPoint}");
        _sweep = new Timer(_ => CloseUnusedLinks(), null, s_idleAfter, s_idleAfter);
    }

    /// <summary>Reads the connections of all peers, until the network is disposed; null without sockets.</summary>
    public SocketLoop? Loop { get; }

    /// <summary>Where this process listens.</summary>
    public IPEndPoint EndPoint => _listener!.EndPoint;

    /// <summary>What this process sends in its hellos.</summary>
    public LinkIdentity Identity => _options.Identity;

    /// <summary>The fingerprint of this process's key.</summary>
    public string KeyFingerprint => _key.Fingerprint;

    /// <summary>The processes that are connected to this one.</summary>
    public IReadOnlyList<LinkPeer> Peers => _listener?.Links.Peers ?? [];

    /// <summary>Frames that came for nobody here.</summary>
    public long Refused => Interlocked.Read(ref _refused);

    /// <summary>Its end of an in-memory link; null without one.</summary>
    public Inbox? Inbox { get; private set; }

    /// <summary>Opens the listener.</summary>
    /// <param name="endPoint">Where to listen; port 0 takes a free one.</param>
    /// <param name="self">This node.</param>
    /// <param name="logger">Where to log.</param>
    /// <param name="networks">Further paths; by default there are none.</param>
    /// <param name="defersAcks">See <see cref="LinkOptions.DefersAcks"/>.</param>
    /// <exception cref="IOException">The address cannot be used.</exception>
    public static MemberNetwork Listen(
        IPEndPoint endPoint, NodeId self, ILogger logger, NodeNetworks networks = default, bool defersAcks = false) =>
        new(endPoint, self, logger, networks, defersAcks);

    /// <summary>Makes a network that neither listens nor connects: its member reaches only those on its in-memory link.</summary>
    public static MemberNetwork WithoutSockets(NodeId self, ILogger logger) =>
        new(null, self, logger, default, defersAcks: false);

    /// <summary>Puts the member that is about to join with this endpoint on an in-memory link, if one is given.</summary>
    /// <exception cref="ArgumentException">Another member on the link has that endpoint.</exception>
    public void Attach(InProcess.InMemoryLink? link, string endpoint)
    {
        // A listener on all addresses has no scope.
        _ownScope = _ownScope != 0 ? _ownScope : LinkAddress.ScopeOf(endpoint);
        Inbox = link?.Open(new LinkAddress(new NodeId(Identity.Node), endpoint));
    }

    /// <summary>Keeps these host names resolved from now on.</summary>
    public void KeepNames(Func<IEnumerable<string>> hosts) =>
        Interlocked.Exchange(ref _names, _options.Names.Keep(hosts))?.Dispose();

    /// <summary>Gives a member of this process its way to the others. Frames for it are dropped until then.</summary>
    public MemberPort Open(MemberId self, IMemberPortReceiver receiver)
    {
        MemberPort port = new(this, self, receiver);
        if (!_ports.TryAdd(self, port))
        {
            throw new InvalidOperationException($"{self} has a port already");
        }

        return port;
    }

    /// <summary>Answers a joiner's admission question, and prepares for its links while the group still grants. Blocks.</summary>
    /// <returns>The objection; empty when there is none.</returns>
    public string Answer(JoinProbe probe)
    {
        IReadOnlyList<EndPoint> others = new MemberPaths(probe.Joiner, _cluster, _options.Names).Others();
        Task<string> objection = (probe with { Joiner = probe.Joiner.Within(_ownScope) }).ObjectionAsync(Identity, others);
        _key.PrepareHandshakes();

        // The pool adds a thread for one that waits for a task, so this delays no grant.
        return objection.GetAwaiter().GetResult();
    }

    /// <summary>Cuts all links; what waits is dropped.</summary>
    public async ValueTask DisposeAsync()
    {
        Inbox?.Close();
        _names?.Dispose();
        _sweep?.Dispose();
        List<Task> closing;
        lock (_gate)
        {
            _disposed = true;
            closing = [.. _closing, .. _links.Values.Select(l => l.DisposeAsync().AsTask())];
            _links.Clear();
            _closing.Clear();
        }

        if (_listener is not null)
        {
            await _listener.DisposeAsync().ConfigureAwait(false);
        }

        Loop?.Dispose();
        await Task.WhenAll(closing).ConfigureAwait(false);
    }

    void ILinkReceiver.Received(LinkPeer peer, ReadOnlyMemory<byte> body)
    {
        if (body.Length < HeaderBytes)
        {
            Interlocked.Increment(ref _refused);
            if (_refusals.TryTake(out string skipped))
            {
                NetworkLog.ShortFrame(_logger, peer.Node, body.Length, skipped);
            }

            return;
        }

        MemberId to = new(BinaryPrimitives.ReadUInt64LittleEndian(body.Span));
        MemberId from = new(BinaryPrimitives.ReadUInt64LittleEndian(body.Span[8..]));
        if (_ports.TryGetValue(to, out MemberPort? port))
        {
            if (t_reading != port)
            {
                CaughtUp();
                t_reading = port;
            }

            Completions.Keep();

            port.Receive(new ClaimedSender(from, peer.Node, peer.Key), body[HeaderBytes..]);
        }
        else
        {
            Interlocked.Increment(ref _refused);
        }
    }

    void ILinkReceiver.CaughtUp() => CaughtUp();

    IThreadPoolWorkItem? ILinkReceiver.TakeWork()
    {
        CaughtUp(); // nobody was told when the connection ended before its time
        Completions.TakeEach(Loop!, static (loop, ended) => loop.Run(ended));
        return null;
    }

    void ILinkReceiver.Connected(LinkPeer peer) => _admission.Connected(peer);

    void ILinkReceiver.Disconnected(LinkPeer peer, string reason) => _admission.Disconnected(peer);

    void ILinkReceiver.PortChecked(EndPoint? remote) => NetworkLog.PortCheck(_logger, remote);

    void ILinkReceiver.Refused(EndPoint? remote, string reason)
    {
        if (_refusals.TryTake(out string skipped))
        {
            NetworkLog.Refused(_logger, remote, reason, skipped);
        }
    }

    /// <summary>Replaces the processes that may connect for a port's sake, and ends connections that no port needs.</summary>
    internal void Expect(MemberPort port, LinkAddress[] peers)
    {
        if (_admission.Expect(port.Self, peers) && _listener is not null)
        {
            _ = Task.Run(() => _listener.Links.ReconsiderAsync().AsTask());
        }
    }

    /// <summary>Closes the links that have carried nothing since the last call.</summary>
    internal void CloseUnusedLinks()
    {
        lock (_gate)
        {
            foreach (SharedLink link in _links.Values)
            {
                link.CloseIfUnused();
            }
        }
    }

    internal void Remove(MemberPort port) => _ports.TryRemove(port.Self, out _);

    /// <summary>The link to a member's process, shared by all who talk to that process; null when there can be none.</summary>
    internal SharedLink? Borrow(GroupMember member, LinkAddress address, MemberPort port)
    {
        lock (_gate)
        {
            if (_disposed || _listener is null)
            {
                return null;
            }

            if (!_links.TryGetValue(address, out SharedLink? link))
            {
                try
                {
                    _links.Add(address, link = new SharedLink(OptionsFor(address), address, Reconnected, _ownScope));
                }
                catch (FormatException e)
                {
                    NetworkLog.BadEndpoint(_logger, e, member.Id.Value, member.NodeName);
                    return null;
                }
            }

            link.Users.Add((port.Self, member.Id));
            return link;
        }
    }

    internal void Return(SharedLink link, MemberPort port, MemberId member)
    {
        lock (_gate)
        {
            link.Users.Remove((port.Self, member));
            if (link.Users.Count == 0 && _links.Remove(link.Address))
            {
                _closing.RemoveAll(t => t.IsCompleted);
                _closing.Add(link.DisposeAsync().AsTask());
            }
        }
    }

    private static void CaughtUp()
    {
        t_reading?.CaughtUp();
        t_reading = null;
    }

    // Only a key proves that the process at an address that it has not advertised is the member.
    private LinkOptions OptionsFor(LinkAddress address) => address.Key is not { } key ? _options : _options with
    {
        Upgrade = _key.PinnedTo(Identity, key),
        OtherPaths = new MemberPaths(address, _cluster, _options.Names).Others,
    };

    private void Reconnected(SharedLink link)
    {
        IPEndPoint? path = link.Path;
        NetworkLog.Reconnected(_logger, link.Address.Node.Value, path);
        (MemberId From, MemberId To)[] users;
        lock (_gate)
        {
            users = [.. link.Users];
        }

        foreach ((MemberId from, MemberId to) in users)
        {
            if (_ports.TryGetValue(from, out MemberPort? port))
            {
                port.Reconnected(to);
            }
        }
    }
}
