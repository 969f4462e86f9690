using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>How a duty has another voter lead.</summary>
internal static class Leadership
{
    /// <summary>
    /// Transfers leadership, or, where the engine can't choose the successor, steps down and leaves it to an election.
    /// </summary>
    public static void PassTo(IReplicatedLog log, NodeId successor, MonotonicTime now)
    {
        if (log.Traits.Has(EngineCapabilities.Transfer))
        {
            log.TryTransfer(successor, now, out _);
        }
        else
        {
            log.Abdicate(now);
        }
    }
}
