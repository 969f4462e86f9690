namespace Cluster.Consensus;

/// <summary>What <see cref="RollbackGuard"/> needs of an engine.</summary>
internal interface IGuardedReplica
{
    RaftOptions Options { get; }

    MonotonicTime Now { get; }

    RaftLog Entries { get; }

    ClusterConfiguration Configuration { get; }

    Term Term { get; }

    /// <summary>The leader of the present term, which may be this node; none if it is unknown.</summary>
    NodeId Leader { get; }

    LogIndex Commit { get; }

    /// <summary>It came with an empty log, and has no vote yet for that reason.</summary>
    bool IsNewcomer { get; }

    /// <summary>On the leader: the peer's disk equals this log up to here.</summary>
    LogIndex MatchOf(NodeId peer);

    /// <summary>Sends once term and vote are on disk.</summary>
    void Send(in RaftMessage message);

    /// <summary>Ends a candidacy or leadership.</summary>
    void Withdraw();

    /// <summary>Replaces the vote of the present term, on disk too.</summary>
    void SaveVote(NodeId votedFor);
}
