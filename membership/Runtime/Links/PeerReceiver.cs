using System.Net;
using Cluster.Client;
using Cluster.Consensus;
using Cluster.Runtime.Loop;
using Cluster.Runtime.Wire;
using Cluster.Transport;
using Cluster.Transport.Pulse;
using Google.Protobuf;
using Microsoft.Extensions.Logging;

namespace Cluster.Runtime.Links;

/// <summary>Takes what arrives from peers, and hands messages to the inbox. On the links' threads.</summary>
internal sealed partial class PeerReceiver(
    NodeId self, PeerTable table, PeerAdmission admission, Inbox inbox, StallBoard stalls, Action<IReadOnlyList<PeerPath>> over, ILogger logger)
    : ILinkReceiver, IPulseReceiver
{
    private readonly RefusalLog _refusals = new(TimeProvider.System);

    /// <summary>Takes what is for no core; must not wait.</summary>
    public Action<NodeId, PeerEnvelope>? Aside { get; set; }

    /// <inheritdoc/>
    public void Received(LinkPeer peer, ReadOnlyMemory<byte> body) => Received(peer, body, byPulse: false);

    /// <inheritdoc/>
    void IPulseReceiver.Received(LinkPeer peer, ReadOnlyMemory<byte> body) => Received(peer, body, byPulse: true);

    /// <inheritdoc/>
    TimeSpan? IPulseReceiver.Idle() => inbox.StandIn(BootTime.Now) - BootTime.Now;

    /// <inheritdoc/>
    void IPulseReceiver.Delayed(TimeSpan delay) => stalls.Note(StallPlace.Pulse, delay);

    private void Received(LinkPeer peer, ReadOnlyMemory<byte> body, bool byPulse)
    {
        if (!table.TryFind(peer.Node, out PeerLink? sender))
        {
            // It was taken off the list of nodes; its connections end.
            return;
        }

        if (peer.FeatureLevel < admission.FeatureFloor)
        {
            // It was admitted before the cluster went on to this level.
            Interlocked.Increment(ref sender.DroppedCount);
            return;
        }

        // Twenty-five heartbeats: longer than an election, during which nodes have little to say to each other.
        sender.Contact.Heard(Environment.TickCount64, 10 * sender.Patience);
        sender.Restraint.Lift();
        try
        {
            Deliver(sender, peer, body, byPulse);
        }
        catch (InvalidProtocolBufferException e)
        {
            RuntimeLog.MessageDropped(logger, peer.Node, e.Message);
        }
    }

    private void Deliver(PeerLink sender, LinkPeer peer, ReadOnlyMemory<byte> body, bool byPulse)
    {
        PeerMessage? other = null;
        if (!RaftFrameReader.TryRead(body, out RaftMessage raft) && !PeerCodec.TryDecode(body.Span, out raft, out other))
        {
            if (!byPulse)
            {
                DeliverAside(sender, peer, PeerEnvelope.Parser.ParseFrom(body.Span));
            }

            return;
        }

        if (byPulse && other is null && !PeerCodec.IsPulse(raft))
        {
            // Others may refer to the bytes they came in, and those are used again.
            RuntimeLog.MessageDropped(logger, peer.Node, "a log message arrived as a heartbeat datagram");
            return;
        }

        (NodeId from, NodeId to) = other is null ? (raft.From, raft.To) : (other.From, other.To);
        if (from != sender.Node.Id || to != self)
        {
            RuntimeLog.MessageDropped(logger, sender.Node.Id.Value, $"it claims to go from {from.Value} to {to.Value}");
            return;
        }

        Interlocked.Increment(ref sender.ReceivedCount);
        if (!(other is null ? inbox.TryPost(raft) : inbox.TryPost(other)))
        {
            Interlocked.Increment(ref sender.DroppedCount);
        }
    }

    /// <summary>What is for no core.</summary>
    private void DeliverAside(PeerLink sender, LinkPeer peer, PeerEnvelope envelope)
    {
        if (PeerCodec.TryDecodeOffer(envelope) is not { } offer)
        {
            Aside?.Invoke(sender.Node.Id, envelope);
        }
        else if (!sender.Pulse.Accept(offer, peer))
        {
            RuntimeLog.MessageDropped(logger, peer.Node, "its heartbeat key does not match this node's peerTls setting");
        }
    }

    /// <inheritdoc/>
    public void Connected(LinkPeer peer, LinkIdentity identity)
    {
        List<PeerAddress> addresses = [];
        foreach (string text in identity.Addresses)
        {
            if (PeerAddress.TryParse(text, out PeerAddress address))
            {
                addresses.Add(address);
            }
        }

        // A peer of an earlier release says no address; it can still be listened to.
        bool known = table.TryFind(peer.Node, out _);
        PeerLink link = table.Keep(new NodePeer(new NodeId(peer.Node), $"node-{peer.Node}", addresses));
        if (!known)
        {
            RuntimeLog.PeerKept(logger, link.Node.ToString());
        }
    }

    /// <inheritdoc/>
    public void Disconnected(LinkPeer peer, string reason) => over(table.Release(peer.Node));

    /// <inheritdoc/>
    public void PortChecked(EndPoint? remote) => LogPortCheck(logger, remote);

    /// <inheritdoc/>
    public void Refused(EndPoint? remote, string reason)
    {
        if (_refusals.IsDue(remote, reason))
        {
            RuntimeLog.PeerRefused(logger, remote?.ToString() ?? "unknown", reason);
        }
    }

    [LoggerMessage(1058, LogLevel.Debug, "{Remote} connected to the peer port and sent nothing, as a port check does")]
    private static partial void LogPortCheck(ILogger logger, EndPoint? remote);
}
