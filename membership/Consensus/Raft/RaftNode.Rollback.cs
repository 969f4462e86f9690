namespace Cluster.Consensus;

// This engine as its RollbackGuard sees it.
public sealed partial class RaftNode : IGuardedReplica
{
    private readonly RollbackGuard _rollback;

    /// <inheritdoc/>
    public IReadOnlyList<NodeId> RolledBack => _rollback.RolledBack;

    RaftOptions IGuardedReplica.Options => _options;

    MonotonicTime IGuardedReplica.Now => _now;

    RaftLog IGuardedReplica.Entries => _log;

    Term IGuardedReplica.Term => _term;

    NodeId IGuardedReplica.Leader => _leader;

    LogIndex IGuardedReplica.Commit => _commit;

    bool IGuardedReplica.IsNewcomer => _isNewcomer;

    LogIndex IGuardedReplica.MatchOf(NodeId peer) => _peers.Find(peer)?.Progress.Match ?? LogIndex.Zero;

    void IGuardedReplica.Send(in RaftMessage message) => Send(message);

    void IGuardedReplica.Withdraw()
    {
        _held.Clear();
        if (_role != LogRole.Follower)
        {
            BecomeFollower(NodeId.None);
        }
    }

    void IGuardedReplica.SaveVote(NodeId votedFor)
    {
        _votedFor = votedFor;
        WriteHardState();
    }
}
