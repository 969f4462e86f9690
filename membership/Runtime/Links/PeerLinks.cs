using System.Net;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Runtime.Loop;
using Cluster.Runtime.Wire;
using Cluster.Transport;
using Cluster.Transport.Pulse;
using Cluster.Transport.Security;
using Google.Protobuf;
using Microsoft.Extensions.Logging;

namespace Cluster.Runtime.Links;

/// <summary>
/// The ways to and from the other nodes. Sending never waits and may lose, as the cores expect of a network; what arrives goes to
/// the inbox.
/// </summary>
internal sealed class PeerLinks : IAsyncDisposable
{
    // Two a peer: enough for eight peers, and never many.
    private const int MaxReaderThreads = 16;
    private const long ChoosePathsAfterMs = 20;
    private const int MaxPeersLogged = 16;

    private readonly ILogger _logger;
    private readonly LinkOptions _options;
    private readonly PeerTable _table;
    private readonly PeerAdmission _admission;
    private readonly PeerReceiver _receiver;
    private readonly PeerListeners _listeners;
    private readonly PulseHub _pulse;
    private readonly PeerLinkNews _news;
    private readonly PeerCredentials? _credentials;
    private readonly PeerTls? _tls;
    private readonly RevocationKeeper _revocations;
    private readonly BackgroundWork _background;
    private readonly LoopbackCheck _loopback;
    private readonly NodePeer _own;
    private readonly string _peersFile;
    private readonly AddressFile _addresses;
    private readonly IDisposable _ownNames;
    private readonly List<PeerLink> _unflushed = [];
    private long _pathsChosenAtMs;
    private MonotonicTime _saveAgainAt = MonotonicTime.DistantPast;
    private volatile NodePeer[] _listed = [];
    private TimeSpan _heartbeat;
    private volatile bool _isListed;
    private volatile bool _lacksQuorum;

    /// <summary>Listens, and prepares the links; they connect with the first message.</summary>
    /// <exception cref="CertificateException">The certificates can't be used.</exception>
    /// <exception cref="IOException">This node's first peer endpoint can't be bound.</exception>
    public PeerLinks(NodeRuntimeOptions options, ulong session, Inbox inbox, StallBoard stalls, ILogger logger)
    {
        _logger = logger;
        _news = new PeerLinkNews(options.Self, logger);
        _own = options.Own;
        _heartbeat = options.Timing.HeartbeatInterval;
        _background = new BackgroundWork(logger);
        _credentials = options.PeerTls is { } files
            ? PeerCredentials.Load(files, new PeerName(options.ClusterId, _own.Name), changed: change => _news.Changed(_credentials!, change))
            : null;
        _table = new PeerTable(options.Self, Make);
        Idle = new IdleLinks(_table, options.MaxMeshNodes, options.LinkIdleAfter);
        _revocations = new RevocationKeeper(options.DataDirectory, options.MemberSocketPath);
        _admission = new PeerAdmission(_table) { Revocations = _revocations };
        _tls = _credentials is null ? null : new PeerTls(_credentials, _table.NameOf, IsFree);
        _tls?.Revoke(Revoked);
        _options = new LinkOptions
        {
            Identity = new LinkIdentity
            {
                ClusterId = options.ClusterId,
                Node = options.Self.Value,
                Session = session,
                ProtocolVersion = PeerProtocol.Of(options.Engine),
                RefusalOfVersion = (node, version) => PeerProtocol.RefusalOf(options.Engine, node, version),
                FeatureLevel = options.FeatureLevel,
                Addresses = [.. _own.Addresses.Select(address => address.ToString())],
            },
            Names = options.Names,
            MaxQueuedFrames = 4096,
            MaxBackoff = TimeSpan.FromMilliseconds(200),
            ReaderThreads = MaxReaderThreads,
            ExpectedHellos = () => 2 * _table.All.Length,
            Upgrade = _tls is null ? null : _tls.UpgradeAsync,
            History = () => _admission.History.Value,
            Admission = _admission.RefusalOf,
        };
        _receiver = new PeerReceiver(options.Self, _table, _admission, inbox, stalls, Close, logger);
        _pulse = new PulseHub(options.Self.Value, _credentials is not null, _receiver, _heartbeat);
        _listeners = new PeerListeners(_options, _receiver, _pulse, _background, problem => RuntimeLog.NoPulse(logger, problem));
        _peersFile = PeersFile.Of(options.DataDirectory);
        _addresses = new AddressFile(options.DataDirectory, Names);
        _addresses.Load();
        IReadOnlyList<NodePeer> known = KnownPeers();
        _isListed = options.IsFounder || known.Any(node => node.Id == _own.Id);
        _table.Update(PeersFile.Merge(options.Nodes, known));
        Listen();
        _pulse.Start();
        _ownNames = Names.Keep(() => _own.Addresses.Select(address => address.Host));
        Names.Changed += FollowNames;
        FollowNames(this, EventArgs.Empty);

        // Not waited for: name lookups may be slow, and delay neither the start nor the end.
        _loopback = new LoopbackCheck(host => Names.ResolveAsync(host, CancellationToken.None), logger);
        _ = _loopback.RunAsync(_own.Addresses[0], _listeners.EndPoints, _table.All.Select(static peer => peer.Node));
        if (_credentials is null)
        {
            RuntimeLog.PlainLinks(logger, EndPoint.ToString()!);
        }
        else
        {
            _news.Changed(_credentials, new CredentialsChange(_credentials.NotAfter, null));
        }
    }

    /// <inheritdoc cref="PeerAdmission.FeatureFloor"/>
    public uint FeatureFloor
    {
        get => _admission.FeatureFloor;
        set => _admission.FeatureFloor = value;
    }

    /// <inheritdoc cref="PeerAdmission.Overtaken"/>
    public Action<Founding, string>? Overtaken
    {
        set => _admission.Overtaken = value;
    }

    /// <summary>The founding of the cluster that this node goes by. Connections of peers that go by another one end. On the loop's thread.</summary>
    public LinkHistory History
    {
        get => _admission.History;
        set
        {
            if (value != _admission.History)
            {
                _admission.History = value;
                EndRefused();
            }
        }
    }

    /// <summary>Takes what peers say that is for no core, on the links' threads; must not wait.</summary>
    public Action<NodeId, PeerEnvelope>? Aside
    {
        set => _receiver.Aside = value;
    }

    /// <summary>Closes the links that are not needed.</summary>
    public IdleLinks Idle { get; }

    /// <summary>The addresses of host names.</summary>
    public NameCache Names => _options.Names;

    /// <summary>This node.</summary>
    public NodeId Self => _own.Id;

    /// <summary>The first address at which this node listens.</summary>
    public EndPoint EndPoint => _listeners.EndPoints[0];

    /// <summary>All addresses at which this node listens.</summary>
    public IReadOnlyList<IPEndPoint> EndPoints => _listeners.EndPoints;

    /// <inheritdoc cref="LoopbackCheck.Found"/>
    public string? LoopbackListener => _loopback.Found;

    /// <summary>How many of the links are plain.</summary>
    public int PlainLinks => _credentials is null ? _table.All.Length : 0;

    /// <summary>When this node's certificate for peer links ends to be good; null on plain links.</summary>
    public DateTimeOffset? CertificateNotAfter => _credentials?.NotAfter;

    /// <summary>The certificates that this node refuses.</summary>
    public RevocationList Revoked => _revocations.Current;

    /// <summary>Messages handed to links.</summary>
    public long MessagesSent => _table.All.Sum(static peer => Volatile.Read(ref peer.SentCount));

    /// <summary>Messages that arrived and were understood.</summary>
    public long MessagesReceived => _table.All.Sum(static peer => Volatile.Read(ref peer.ReceivedCount));

    /// <summary>The state of each way, ordered by node.</summary>
    public IReadOnlyList<PeerLinkStatus> Status
    {
        get
        {
            IReadOnlySet<uint> heard = _listeners.Heard;
            return [.. _table.All.Select(peer => PeerStatus.Of(peer, heard.Contains(peer.Node.Id.Value)))];
        }
    }

    /// <summary>
    /// Between heartbeats. A path that carries nothing for two and a half of them is left: a single one that is lost does not count.
    /// </summary>
    public TimeSpan HeartbeatInterval
    {
        get => _heartbeat;
        set
        {
            _heartbeat = value;
            foreach (PeerLink peer in _table.All)
            {
                peer.Patience = Patience;
            }
        }
    }

    private enum Way
    {
        Bulk,
        Urgent,
        Pulse,
    }

    /// <summary>Whether the kernel runs the pulse thread before what has no deadline.</summary>
    public bool IsPulseRealtime => _pulse.IsRealtime;

    /// <summary>Datagrams that came in the name of no peer.</summary>
    public long StrangePulses => _pulse.Strangers;

    private TimeSpan Patience => 2.5 * _heartbeat;

    /// <summary>
    /// Takes the whole new list of nodes, this one among them: links to new ones are prepared, those to removed ones close, and those to moved ones follow.
    /// The list is kept in the data folder for the next start. Never waits.
    /// </summary>
    /// <param name="peers">The nodes. One whose addresses are not known keeps those that were.</param>
    public void Update(IReadOnlyList<NodePeer> peers)
    {
        NodePeer[] nodes = [.. peers.Select(WithAddresses).Where(static node => node.Addresses.Count > 0)];
        Close(_table.Update(nodes));
        _isListed |= Array.Exists(nodes, node => node.Id == _own.Id);
        _listed = nodes;
        string earlier = nodes.Length > MaxPeersLogged ? $"{nodes.Length} nodes, the last of them " : "";
        RuntimeLog.PeersChanged(_logger, earlier + string.Join(", ", nodes.TakeLast(MaxPeersLogged)));

        // Where this machine listens is its own configuration's to say; an address that the cluster was told of is listened at too, if it is this machine's.
        PeerAddress[] listenAt = [.. _own.Addresses.Union(Array.Find(nodes, node => node.Id == _own.Id)?.Addresses ?? [])];
        _background.Run("updating the list of nodes", async () =>
        {
            if (nodes != _listed)
            {
                return; // A newer list follows.
            }

            PeersFile.Write(_peersFile, nodes);
            await _listeners.UpdateAsync(listenAt, NotListening).ConfigureAwait(false);
            await _listeners.ReconsiderAsync().ConfigureAwait(false);
        });
    }

    /// <summary>
    /// Takes what the replicated state shows of the nodes' processes. On the loop's thread. Connections of a process that is over end.
    /// </summary>
    public void Observe(ClusterState state, NodeEffects effects, MonotonicTime now)
    {
        bool hasChanged = _revocations.Observe(state.Revocations, isQuorate: !_lacksQuorum);
        if (hasChanged || (_revocations.HasFailed && now >= _saveAgainAt))
        {
            _saveAgainAt = now + TimeSpan.FromSeconds(10);
            _tls?.Revoke(Revoked);
            _background.Run("saving the list of revoked certificates", () =>
            {
                _revocations.Save();
                return Task.CompletedTask;
            });
        }

        if (_admission.Observe(state, effects, now) || (hasChanged && state.Revocations.Count > 0))
        {
            EndRefused();
        }
    }

    /// <inheritdoc cref="CertificateTrial.RunAsync"/>
    public Task<string?> TryCertificatesAsync()
    {
        _credentials?.Refresh();
        return CertificateTrial.RunAsync(_options, _credentials is null ? [] : _table.All);
    }

    /// <summary>Takes whether this node has quorum. Without it, its list of nodes may be outdated.</summary>
    public void NoteQuorum(bool isQuorate) => _lacksQuorum = !isQuorate;

    private void EndRefused()
    {
        foreach (PeerLink peer in _table.All)
        {
            peer.Pulse.Reconsider(process => _admission.RefusalOf(process) is null);
        }

        _background.Run("closing connections that are no longer admitted", _listeners.ReconsiderAsync);
    }

    /// <summary>Queues a message if there is room; <see cref="Flush"/> sends it.</summary>
    public void Send(in RaftMessage message)
    {
        if (_table.TryFind(message.To.Value, out PeerLink? peer))
        {
            // Only a leader or a candidate sends these to a silent node, so each such node has few that dial it eagerly.
            peer.Restraint.Lift();
            OutgoingFrame frame = RaftFrame.TryMake(message) as OutgoingFrame ?? new EncodedFrame(PeerCodec.Encode(message));
            Queue(peer, frame, PeerCodec.IsPulse(message) ? Way.Pulse : PeerCodec.IsUrgent(message) ? Way.Urgent : Way.Bulk);
        }
    }

    /// <summary>Queues a message if there is room; <see cref="Flush"/> sends it.</summary>
    public void Send(PeerMessage message)
    {
        if (_table.TryFind(message.To.Value, out PeerLink? peer))
        {
            Queue(peer, new EncodedFrame(PeerCodec.Encode(message)), PeerCodec.IsBulk(message) ? Way.Bulk : Way.Pulse);
        }
    }

    /// <summary>Sends something that is for no core, from any thread. False when there is no way or no room.</summary>
    public bool TrySend(NodeId to, PeerEnvelope envelope)
    {
        (envelope.FeatureLevel, envelope.From, envelope.To) = (PeerCodec.FeatureLevel, _own.Id.Value, to.Value);
        return _table.TryFind(to.Value, out PeerLink? peer) && peer.TrySend(envelope.ToByteArray());
    }

    /// <summary>Has all paths to a peer connected from here on. From any thread.</summary>
    public void KeepConnected(NodeId node)
    {
        if (_table.TryFind(node.Value, out PeerLink? peer))
        {
            peer.KeepConnected();
        }
    }

    /// <summary>Sends what was queued, as far as possible on this thread; never waits.</summary>
    public void Flush()
    {
        long nowMs = Environment.TickCount64;
        if (nowMs - _pathsChosenAtMs >= ChoosePathsAfterMs)
        {
            _pathsChosenAtMs = nowMs;
            foreach (PeerLink peer in _table.WithSeveralPaths)
            {
                peer.ChoosePath(nowMs);
            }
        }

        _unflushed.ForEach(static peer => peer.Flush());
        _unflushed.Clear();
    }

    /// <summary>Closes everything; nothing reaches the inbox after it.</summary>
    public async ValueTask DisposeAsync()
    {
        Names.Changed -= FollowNames;
        _ownNames.Dispose();
        _pulse.Dispose();
        await _background.DisposeAsync().ConfigureAwait(false);
        await _listeners.DisposeAsync().ConfigureAwait(false);
        await Task.WhenAll(_table.All.SelectMany(peer => peer.End()).Select(path => path.DisposeAsync().AsTask())).ConfigureAwait(false);
        await _background.Closing.ConfigureAwait(false);
    }

    /// <summary>The nodes as last known; the file is a help only, so trouble with it is told and no more.</summary>
    private IReadOnlyList<NodePeer> KnownPeers()
    {
        IReadOnlyList<NodePeer> known = PeersFile.Read(_peersFile, out string? problem);
        if (problem is not null)
        {
            RuntimeLog.PeersFileUnusable(_logger, problem);
        }

        return known;
    }

    /// <summary>At least the first address has to work: a node that hears nobody on the path that is preferred was set up wrongly.</summary>
    private void Listen()
    {
        _listeners.Add(_own.Addresses[0]);
        foreach (PeerAddress address in _own.Addresses.Skip(1))
        {
            try
            {
                _listeners.Add(address);
            }
            catch (IOException e)
            {
                NotListening(address, e.Message);
            }
        }
    }

    private void FollowNames(object? sender, EventArgs e) => _background.Run("saving the addresses of host names", async () =>
    {
        await _listeners.FollowNamesAsync(NotListening).ConfigureAwait(false);
        _addresses.Save();
    });

    private void NotListening(PeerAddress address, string problem) => RuntimeLog.NotListening(_logger, address.ToString(), problem);

    /// <summary>
    /// Until a joining node finds itself listed, its list is older than its admission. The leader may have replaced a node of
    /// that list, under the same name. The same holds for a node that was away, which hears neither a leader nor that node.
    /// </summary>
    private bool IsFree(string name) => !_isListed || _table.IsFree(name) || (_lacksQuorum && _table.IsSilent(name));

    private NodePeer WithAddresses(NodePeer node) => node.Addresses.Count > 0
        ? node
        : node with { Addresses = node.Id == _own.Id ? _own.Addresses : _table.TryFind(node.Id.Value, out PeerLink? peer) ? peer.Node.Addresses : [] };

    private PeerLink Make(NodePeer node, bool isProvisional)
    {
        LinkOptions options = _options with { Restraint = new DialRestraint(() => Idle.IsLargeCluster) };
        PeerLink? made = null;
        made = new PeerLink(
            node, isProvisional, _pulse.Peer(node.Id.Value), (number, address) => new PeerPath(options, node.Id.Value, number, address, (path, status) => _news.Changed(made, path, status)))
        {
            Patience = Patience,
            Restraint = options.Restraint,
            Moved = (peer, from, to) => RuntimeLog.PathMoved(_logger, peer.Node.Name, from.Address.ToString(), to.Address.ToString()),
        };
        return made;
    }

    private void Close(IReadOnlyList<PeerPath> paths)
    {
        foreach (PeerPath path in paths)
        {
            _background.Close(path);
        }
    }

    private void Queue(PeerLink peer, OutgoingFrame frame, Way way)
    {
        peer.NoteUse();
        _unflushed.Add(peer);
        if (frame.Length > _options.MaxFrameBytes)
        {
            RuntimeLog.MessageDropped(
                _logger, peer.Node.Id.Value, $"{frame.Length} bytes exceed the maximum message size ({_options.MaxFrameBytes})");
        }
        else if (!(way == Way.Pulse ? peer.Beat(frame) : way == Way.Urgent ? peer.QueueUrgent(frame) : peer.QueueBulk(frame)))
        {
            Interlocked.Increment(ref peer.DroppedCount);
        }
    }
}
