using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// Finds the members that this one waits for (L4). Through the heartbeats, a hung member or a partition is named within
/// 5.5 s even if no lock is asked for. A member that was itself paused counts from the end of its pause: the answers that it
/// misses may lie unread in its own sockets (L3).
/// </summary>
internal sealed class PeerWatch(LockSpaceView view, ReliableChannel channel, LockSpaceRecovery recovery, Heartbeats heartbeats)
{
    private static readonly TimeSpan UnreachableAfter = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan AwaitedAfter = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(250);

    // A longer gap between two ticks is a pause. A shorter one can't by itself reach either timeout.
    private static readonly TimeSpan MaxTickGap = TimeSpan.FromSeconds(1);

    // The members that no stop has named since the start.
    private readonly List<MemberId> _watched = [];
    private MonotonicTime _tickedAt = MonotonicTime.DistantPast;
    private MonotonicTime _runningSince;

    public void BeginGeneration()
    {
        _watched.Clear();
        _watched.AddRange(view.Peers);
        heartbeats.Watch(_watched);
        ArmWhileWatching();
    }

    /// <summary>The cluster is already dealing with these members.</summary>
    public void NoteDeparted(IReadOnlyList<MemberId> departed)
    {
        if (Mutants.IsOn(view.Mutations, LockSpaceMutations.WatchDeparted))
        {
            return;
        }

        _watched.RemoveAll(departed.Contains);
        heartbeats.Watch(_watched);
    }

    public void Tick()
    {
        _runningSince = RunningSince();
        _tickedAt = view.Now;
        ArmWhileWatching();
        if (Mutants.IsOn(view.Mutations, LockSpaceMutations.NoHeartbeats))
        {
            return;
        }

        heartbeats.Tick(_runningSince);
    }

    public StalledPeers FindStalled() => new(
        _watched.FindAll(peer => HasLasted(channel.SilentSince(peer), UnreachableAfter)),
        _watched.FindAll(peer => HasLasted(recovery.AwaitedSince(peer), AwaitedAfter)));

    private bool HasLasted(MonotonicTime? since, TimeSpan timeout) =>
        since is { } start && view.Now - MonotonicTime.Max(start, RunningSince()) >= timeout;

    // The end of this member's last pause, which the current input may be the first to see.
    private MonotonicTime RunningSince()
    {
        MonotonicTime since = view.Now - _tickedAt > MaxTickGap ? view.Now : _runningSince;
        if (Mutants.IsOn(view.Mutations, LockSpaceMutations.CountOwnPause))
        {
            since = MonotonicTime.DistantPast;
        }

        return since;
    }

    private void ArmWhileWatching()
    {
        if (_watched.Count > 0)
        {
            view.Arm(view.Now + TickInterval);
        }
    }
}
