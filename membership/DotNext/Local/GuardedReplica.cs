namespace Cluster.DotNext;

/// <summary>This engine as its <see cref="RollbackGuard"/> sees it.</summary>
internal sealed class GuardedReplica(Replica replica) : IGuardedReplica
{
    public RaftOptions Options => replica.Options;

    public MonotonicTime Now => replica.Now;

    public RaftLog Entries => replica.Log.Entries;

    public ClusterConfiguration Configuration => replica.Log.Configuration;

    public Term Term => replica.Log.Term;

    public NodeId Leader => replica.Tenure is null ? replica.Follower.Leader : replica.Self;

    public LogIndex Commit => replica.Log.Commit;

    public bool IsNewcomer => replica.Log.IsNewcomer || !replica.Bootstrap.HasBegun;

    public LogIndex MatchOf(NodeId peer) => replica.Tenure?.Find(peer)?.Match ?? LogIndex.Zero;

    public void Send(in RaftMessage message) => replica.Log.Send(message);

    public void Withdraw()
    {
        replica.Elections.ForgetPreVote();
        replica.Elections.StopCollecting();
        replica.StepDown();
    }

    public void SaveVote(NodeId votedFor)
    {
        replica.Log.SaveHardState(Term, votedFor);
        replica.Gate.Ask(Errands.News);
    }
}
