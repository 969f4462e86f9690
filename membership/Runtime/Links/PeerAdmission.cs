using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Transport;

namespace Cluster.Runtime.Links;

/// <summary>Who is listened to. Asked by the links' threads.</summary>
internal sealed class PeerAdmission(PeerTable table)
{
    private readonly PeerSessions _sessions = new();
    private uint _featureFloor = FeatureLevels.First;
    private ulong _history = LinkHistory.None.Value;

    /// <summary>
    /// The feature level that the cluster has reached. A peer that understands less is refused: it would make another state of what the log holds.
    /// </summary>
    public uint FeatureFloor
    {
        get => Volatile.Read(ref _featureFloor);
        set => Volatile.Write(ref _featureFloor, value);
    }

    /// <summary>Asked here too, because the key of a peer's datagrams outlasts the connection that brought it.</summary>
    public RevocationKeeper? Revocations { get; init; }

    /// <summary>Told by which founding and why, when a peer shows that the cluster was founded anew without this node; must not wait.</summary>
    public Action<Founding, string>? Overtaken { get; set; }

    /// <summary>The founding of the cluster that this node goes by.</summary>
    public LinkHistory History
    {
        get => new(Volatile.Read(ref _history));
        set => Volatile.Write(ref _history, value.Value);
    }

    /// <summary>Takes what the replicated state shows. On the loop's thread.</summary>
    /// <returns>True when a process is over that was not before.</returns>
    public bool Observe(ClusterState state, NodeEffects effects, MonotonicTime now) => _sessions.Observe(state, effects, now);

    /// <summary>Why a peer is not listened to; null admits it.</summary>
    public string? RefusalOf(LinkPeer peer)
    {
        string? refusal = Judge(peer);
        if (refusal is not null && table.TryFind(peer.Node, out PeerLink? link))
        {
            link.Contact.Refused(Environment.TickCount64, refusal);
        }

        return refusal;
    }

    private string? Judge(LinkPeer peer)
    {
        if (table.RefusalOf(peer.Node) is { } refusal)
        {
            return refusal;
        }

        if (Revocations?.Current.Covers(peer.Certificate) == true)
        {
            return $"the certificate of node {peer.Node} was revoked; give it a new one from 'clusterctl pki issue'";
        }

        LinkHistory own = History;
        LinkHistory theirs = new(peer.History);
        if (own.RefusalOf(theirs, peer.Node) is { } foreign)
        {
            if (own.IsOvertakenBy(theirs))
            {
                Overtaken?.Invoke(theirs.Founding, own.OvertakenBy(theirs, peer.Node));
            }

            return foreign;
        }

        return peer.FeatureLevel < FeatureFloor
            ? $"node {peer.Node} understands feature level {peer.FeatureLevel}, but the cluster runs at {FeatureFloor}; install the other nodes' release on it"
            : _sessions.RefusalOf(peer);
    }
}
