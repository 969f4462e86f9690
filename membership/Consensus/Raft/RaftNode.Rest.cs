namespace Cluster.Consensus;

// When the owner may let this engine be: between heartbeats an idle cluster has nothing to do.
public sealed partial class RaftNode
{
    /// <inheritdoc/>
    public MonotonicTime TickDue => _role == LogRole.Leader
        ? MonotonicTime.Min(_rounds.Due, MonotonicTime.Min(_noticeDue, _heartbeatDue))
        : MonotonicTime.DistantFuture;

    /// <inheritdoc/>
    public bool IsAtRest => _commit == _log.LastIndex && !Configuration.IsJoint && (_role == LogRole.Leader ? LeaderIsAtRest : FollowerIsAtRest);

    // Every peer answers from the end of the log: nothing is under way that might have to be sent again.
    private bool LeaderIsAtRest
    {
        get
        {
            if (IsHandingOver || _reads.AreWaiting || _reads.IsRoundOpen)
            {
                return false;
            }

            foreach (Peer peer in _peers.All)
            {
                if (peer.Progress.State != ProgressState.Replicate || peer.Progress.Match != _log.LastIndex || peer.RemovedBy is not null)
                {
                    return false;
                }
            }

            return true;
        }
    }

    private bool FollowerIsAtRest =>
        _role == LogRole.Follower && !_leader.IsNone && _incoming is null && !_forwardedReads.IsAsking && !_forwardedReads.AreWaiting && !_isNewcomer
        && !_rollback.IsRolledBack;

    /// <inheritdoc/>
    public void DelayHeartbeatsAtRest(TimeSpan delay)
    {
    }
}
