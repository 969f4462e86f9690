using Cluster.Consensus;

namespace Cluster.Runtime.Links;

/// <summary>
/// Closes the links that a large cluster has opened for its bootstrap, a probe or a question, so that its connections grow as
/// voters times nodes. The next message opens such a link again. On the loop's thread.
/// </summary>
internal sealed class IdleLinks(PeerTable table, int maxMeshNodes, TimeSpan idleAfter)
{
    private MonotonicTime _sweepAt = MonotonicTime.DistantPast;

    /// <summary>From any thread.</summary>
    public bool IsLargeCluster => table.All.Length >= maxMeshNodes;

    public void Sweep(Predicate<NodeId> isNeeded, MonotonicTime now)
    {
        if (now < _sweepAt || !IsLargeCluster)
        {
            return;
        }

        _sweepAt = now + idleAfter;
        foreach (PeerLink peer in table.All)
        {
            if (!peer.TakeUse() && !isNeeded(peer.Node.Id))
            {
                peer.CloseIdle();
            }
        }
    }
}
