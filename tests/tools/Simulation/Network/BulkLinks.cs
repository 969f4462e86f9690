using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Network;

/// <summary>
/// The connections that carry entries, snapshots, forwarded requests and link probes, on a network that drops large packets. As
/// with TCP, the first message that is too large blocks all that follow it. Heartbeats, leases and votes travel apart, and pass.
/// </summary>
internal sealed class BulkLinks(Timeline time)
{
    private readonly SortedSet<(uint From, uint To)> _blocked = [];
    private int _maxBytes;

    /// <summary>When the newest fault ends.</summary>
    public long FaultyUntil { get; private set; } = long.MinValue;

    /// <summary>The machine whose links it strikes; null for all links.</summary>
    public Machine? Victim { get; private set; }

    /// <summary>Drops messages with at least so many bytes of payload for a while.</summary>
    public void Drop(Machine? victim, int bytes, long span)
    {
        time.Trace.Line(victim?.Number ?? 0, $"bulk messages from {bytes} bytes on are dropped for {SimTime.Text(span)}");
        (Victim, _maxBytes, FaultyUntil) = (victim, bytes - 1, time.Now + span);
        _blocked.Clear();
    }

    /// <summary>A daemon starts, with new connections.</summary>
    public void Reconnect(NodeId node) => _blocked.RemoveWhere(link => link.From == node.Value || link.To == node.Value);

    public bool Carries(in RaftMessage message) => time.Now >= FaultyUntil || message.Kind switch
    {
        RaftMessageKind.AppendRequest => Carries(message.From, message.To, message.Entries.Sum(entry => entry.Payload.Length)),
        RaftMessageKind.AppendResponse or RaftMessageKind.SnapshotChunk or RaftMessageKind.SnapshotResponse
            or RaftMessageKind.Proposal => Carries(message.From, message.To, message.Data.Length),
        _ => true,
    };

    public bool Carries(PeerMessage message) => time.Now >= FaultyUntil || message switch
    {
        LinkProbe probe => Carries(probe.From, probe.To, probe.Padding.Length),
        LinkProbeAnswer => Carries(message.From, message.To, 0),
        _ => true,
    };

    private bool Carries(NodeId from, NodeId to, int bytes)
    {
        if (bytes > _maxBytes && (Victim is null || Victim.Id == from || Victim.Id == to))
        {
            _blocked.Add((from.Value, to.Value));
        }

        return !_blocked.Contains((from.Value, to.Value));
    }
}
