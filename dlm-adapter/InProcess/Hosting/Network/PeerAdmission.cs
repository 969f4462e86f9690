using System.Diagnostics;
using Cluster.Membership;
using Cluster.Threading;
using Cluster.Transport;

namespace Cluster.Locks.Hosting;

/// <summary>
/// Decides which connections a <see cref="MemberNetwork"/> takes: those with the key of a member of one of its lock spaces, and
/// plain ones from a node with a member to which the plain protocol applies. Thread-safe.
/// </summary>
internal sealed class PeerAdmission
{
    /// <summary>Connections allowed beyond one for each process: a dead process's may linger, a joiner's come early.</summary>
    public const int SpareConnections = 4;

    // A commit reaches all daemons within milliseconds. A dialer that is refused all the same tries again.
    private static readonly TimeSpan s_maxWaitForStart = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<MemberId, LinkAddress[]> _peersOfPorts = [];
    private readonly HashSet<LinkPeer> _connected = [];
    private readonly Dictionary<(uint Node, string? Key), int> _connections = [];
    private Dictionary<(uint Node, string? Key), int> _processes = [];
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>How many processes may connect. Plain ones of one node count once.</summary>
    public int PeerCount => Volatile.Read(ref _processes).Count;

    /// <summary>Replaces the peers of one member of this process.</summary>
    /// <returns>True when connections that were admitted may have to end.</returns>
    public bool Expect(MemberId self, LinkAddress[] peers)
    {
        lock (_gate)
        {
            if (peers.Length == 0)
            {
                _peersOfPorts.Remove(self);
            }
            else
            {
                _peersOfPorts[self] = peers;
            }

            _processes = _peersOfPorts.Values.SelectMany(all => all).Distinct()
                .CountBy(peer => (peer.Node.Value, peer.Key)).ToDictionary();
            _changed.SetResult();
            _changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _connections.Keys.Any(origin => !_processes.ContainsKey(origin));
        }
    }

    /// <summary>Waits, for a short time at most, until the peer is expected: it may have seen a start first.</summary>
    public async Task WaitForStartAsync(LinkPeer peer, CancellationToken cancellation)
    {
        long began = Stopwatch.GetTimestamp();
        while (NextChangeIfUnknown(peer) is { } change)
        {
            TimeSpan left = s_maxWaitForStart - Stopwatch.GetElapsedTime(began);
            if (left <= TimeSpan.Zero)
            {
                return;
            }

            await change.Within(Lanes.Library, left, cancellation).EndOn(Lanes.Library);
            cancellation.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Why a peer is refused; null when it is admitted.</summary>
    public string? RefusalOf(LinkPeer peer)
    {
        lock (_gate)
        {
            if (!_processes.TryGetValue((peer.Node, peer.Key), out int processes))
            {
                return peer.Key is null
                    ? $"the connection is plain, and no lock space of this process has a member on node {peer.Node} that uses "
                        + "plain links; join the lock space through a daemon of this cluster"
                    : $"no member on node {peer.Node} of this process's lock spaces has the connection's key; it belongs to "
                        + "another cluster or lock space, or its member has departed";
            }

            int connections = _connections.GetValueOrDefault((peer.Node, peer.Key));
            return _connected.Contains(peer) || connections < processes + SpareConnections
                ? null
                : $"node {peer.Node} has {connections} such connections for {processes} processes; find what else connects here";
        }
    }

    /// <summary>Counts an accepted connection, until <see cref="Disconnected"/>.</summary>
    /// <exception cref="IOException">It must end: members or connections have changed since its admission.</exception>
    public void Connected(LinkPeer peer)
    {
        lock (_gate)
        {
            if (RefusalOf(peer) is { } refusal)
            {
                throw new IOException(refusal);
            }

            if (_connected.Add(peer))
            {
                _connections[(peer.Node, peer.Key)] = _connections.GetValueOrDefault((peer.Node, peer.Key)) + 1;
            }
        }
    }

    /// <summary>An accepted connection has ended.</summary>
    public void Disconnected(LinkPeer peer)
    {
        lock (_gate)
        {
            if (_connected.Remove(peer) && --_connections[(peer.Node, peer.Key)] == 0)
            {
                _connections.Remove((peer.Node, peer.Key));
            }
        }
    }

    private Task? NextChangeIfUnknown(LinkPeer peer)
    {
        lock (_gate)
        {
            return _processes.ContainsKey((peer.Node, peer.Key)) ? null : _changed.Task;
        }
    }
}
