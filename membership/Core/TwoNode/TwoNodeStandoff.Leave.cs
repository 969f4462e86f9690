using Cluster.Consensus;

namespace Cluster.Membership;

/// <content>
/// One of two voters can't commit its leave while the other has failed. If it exited then, a peer that recovers would fence a
/// healthy machine (L7).
/// </content>
internal sealed partial class TwoNodeStandoff
{
    // Covers a fence or the replacement of a hung daemon, and ends before the unit's stop timeout.
    private static readonly TimeSpan s_leaveWait = TimeSpan.FromSeconds(40);

    private MonotonicTime? _stoppingSince;

    /// <inheritdoc cref="ClusterNode.WaitsToLeave"/>
    public bool WaitsToLeave(bool hasRequests, MonotonicTime now)
    {
        if (Mutants.IsOn(options.RestartMutations, RestartMutations.StopWithoutPeer))
        {
            return false;
        }

        MonotonicTime since = _stoppingSince ??= now;
        turns.IsStopping = true;

        // A hung disk stops commits long before it ends the lease.
        return state.FindNode(Other()) is { State: not NodeLifeState.Left }
            && (hasRequests || !HasQuorum(now))
            && now < MonotonicTime.Max(since, holder.Deadline) + s_leaveWait
            && now < since + (2 * s_leaveWait);
    }
}
