using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Runtime.Links;

/// <summary>
/// What a node tells its peers of the founding of the cluster that it goes by (<see cref="Founding"/>): nodes of different ones have nothing to say to each other. One whose log is empty goes by
/// none yet, and is let in wherever the cluster has begun. The top bit marks one that takes no part yet.
/// </summary>
internal readonly record struct LinkHistory(ulong Value)
{
    private const ulong NoPartYet = 1UL << 63;

    /// <summary>That of a node whose log is empty.</summary>
    public static readonly LinkHistory None = new(NoPartYet);

    /// <summary>Which founding it is of; the first one for <see cref="None"/>.</summary>
    public Founding Founding => new(Value & ~NoPartYet);

    /// <summary>Whether it is a founder that was made from a backup and waits for the others.</summary>
    private bool IsRestored => this != None && !TakesPart;

    private bool TakesPart => (Value & NoPartYet) == 0;

    /// <summary>That of a node as it is now.</summary>
    /// <param name="node">The node.</param>
    /// <param name="last">The last entry of its log.</param>
    public static LinkHistory Of(ClusterNode node, LogIndex last)
    {
        Founding founding = node.State.Founding;
        if (last == LogIndex.Zero || last.Value >> Founding.IndexBits != founding.Number)
        {
            // It has just begun to take what a leader sends, and will know when it has the state.
            return None;
        }

        return new LinkHistory(node.TakesPart ? founding.Value : founding.Value | NoPartYet);
    }

    /// <summary>Why a peer that goes by another history is not listened to; null admits it.</summary>
    public string? RefusalOf(LinkHistory peer, uint node)
    {
        // Empty founders and restored ones would take each other for equals, and the empty ones could elect a cluster that knows nothing of what may be held (S3).
        if (IsRestored && peer == None)
        {
            return $"node {node} has an empty data folder, and this one was restored from a backup and waits for the other initial members: "
                + $"restore node {node} too if it is one; other nodes can join after the bootstrap";
        }

        if (this == None && peer.IsRestored)
        {
            return $"node {node} was restored from a backup, and this one has an empty data folder: restore this one too if it is an initial member; other nodes can join after the bootstrap";
        }

        if (this == None || peer == None || Founding == peer.Founding)
        {
            return null;
        }

        return peer.Founding.Number == Founding.Number
            ? $"node {node} and this one were recovered or restored separately ({Founding}): keep one of the two clusters, and give the nodes of the other empty data folders"
            : peer.Founding.Number < Founding.Number
                ? $"node {node} has data of {peer.Founding} of the cluster, which has since been recovered or restored without that data ({Founding}), or an older release: give it an empty data folder and this release"
                : $"node {node} belongs to {peer.Founding} of the cluster, this node's data is of {Founding}: the cluster was recovered or restored without that data";
    }

    /// <summary>Whether a peer shows that the cluster goes on without what this node holds. One that takes no part yet shows nothing: anybody can have restored a backup.</summary>
    public bool IsOvertakenBy(LinkHistory peer) => this != None && peer.TakesPart && peer.Founding.Number > Founding.Number;

    /// <summary>The same in words for whoever looks after this node.</summary>
    public string OvertakenBy(LinkHistory peer, uint node) =>
        $"its data is of {Founding} of the cluster, but node {node} belongs to {peer.Founding}: the cluster was recovered or restored without that data, by 'clusterctl recover' or 'restore'. "
        + "Move this data folder away and start the node with an empty one";
}
