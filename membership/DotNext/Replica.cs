using System.Collections.Immutable;

namespace Cluster.DotNext;

/// <summary>The parts of one node that DotNext's threads and the owner's share. Used inside <see cref="Gate"/> only.</summary>
internal sealed class Replica
{
    public Replica(RaftOptions options, RecoveredLog recovered, Gate gate, DotNextMutations mutations)
    {
        Mutations = mutations;
        Options = options;
        Gate = gate;
        Log = new LocalLog(this, recovered);
        Rollback = new RollbackGuard(new GuardedReplica(this), recovered.HardState);
        Snapshots = new LocalSnapshots(this, recovered.Snapshot);
        Bootstrap = new Bootstrap(this, recovered);
        Elections = new Elections(this);
        Follower = new Follower(this);
        Reads = new Reads(this);
    }

    public RaftOptions Options { get; set; }

    public Gate Gate { get; }

    public LocalLog Log { get; }

    public LocalSnapshots Snapshots { get; }

    public Bootstrap Bootstrap { get; }

    public RollbackGuard Rollback { get; }

    public Elections Elections { get; }

    public Follower Follower { get; }

    public Reads Reads { get; }

    /// <summary>Null unless this node leads.</summary>
    public Tenure? Tenure { get; private set; }

    /// <summary>What waits for the owner.</summary>
    public LogEffects Outbox { get; } = new();

    /// <summary>Requests of peers that wait for DotNext, in order.</summary>
    public Queue<RaftMessage> Requests { get; } = new();

    /// <summary>The members that DotNext goes by; none while they are being changed.</summary>
    public ImmutableArray<NodeId> Roster { get; set; } = [];

    public NodeId Self => Options.Self;

    public MonotonicTime Now => Gate.Now;

    /// <summary>The members that DotNext should go by. Without this node among them it stands by, and does not stand.</summary>
    public ImmutableArray<NodeId> WantedRoster =>
        !Bootstrap.HasBegun ? [] : Log.IsNewcomer ? Log.Configuration.Voters.Remove(Self) : Log.Configuration.Voters;

    public DotNextMutations Mutations { get; }

    /// <summary>DotNext has made this node the leader.</summary>
    public Tenure BeginTenure()
    {
        Invariant.Check(Log.Entries.LastTerm == Log.Term, "a leader has appended an entry of its own term");
        EndTenure();
        Gate.Ask(Errands.News);
        return Tenure = new Tenure(this);
    }

    public void EndTenure()
    {
        Rollback.Collect();
        Tenure?.ReleaseRound();
        Tenure = null;
        Gate.Ask(Errands.News);
    }

    /// <summary>Stops leading at once; DotNext follows.</summary>
    public void StepDown()
    {
        if (Tenure is not null)
        {
            EndTenure();
            Gate.Ask(Errands.Resign);
        }
    }

    /// <summary>The status for the owner. A leader is bound by what it says.</summary>
    public ReplicatedLogStatus PublishStatus()
    {
        MonotonicTime never = MonotonicTime.DistantPast;
        ReplicatedLogStatus status = Tenure is { } own
            ? new(LogRole.Leader, Log.Term, Self, own.LastIndex, Log.Commit, own.Since, own.Publish(), own.ConfirmedAt(), false)
            : new(Elections.Role, Log.Term, Follower.Leader, Log.Entries.LastIndex, Log.Commit, never, never, never, false);
        return status with
        {
            BarrierCommitted = Tenure?.IsBarrierCommitted ?? false,
            FirstIndex = Log.Entries.Before.Next,
            SnapshotIndex = Snapshots.Index,
        };
    }

    public void Enqueue(in RaftMessage request)
    {
        Elections.GiveWayTo(request);
        Requests.Enqueue(request);
        Gate.Ask(Errands.Drive);
    }
}
