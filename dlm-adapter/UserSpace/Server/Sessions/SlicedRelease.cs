using Cluster.Locks.Hosting;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// Releases all locks of a session, and leaves the gate between slices. The persistent locks go first, so that a process which
/// gets one of the others can adopt them. Adoptions wait until those have gone.
/// </summary>
/// <param name="space">The session's lock space.</param>
/// <param name="locks">The session's locks.</param>
/// <param name="release">Releases one, and removes it from <paramref name="locks"/>.</param>
internal sealed class SlicedRelease(ServedSpace space, SessionLocks locks, Action<SessionLock> release)
{
    private readonly TaskCompletionSource _orphaned = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private SessionLock[] _persistent = [];
    private int _next;

    private bool HasPersistent => _next < _persistent.Length;

    /// <summary>Blocks until all have gone.</summary>
    /// <param name="close">Ends the session, in one step with the first slice. It is given the persistent locks.</param>
    /// <param name="isUrgent">Whether a timeout runs until the last release. Called under the gate.</param>
    public void Run(Action<SessionLock[]> close, Func<bool> isUrgent)
    {
        lock (space.Host.Gate)
        {
            space.Orphaning = Task.WhenAll(space.Orphaning, _orphaned.Task);
        }

        try
        {
            _persistent = [.. locks.Select(each => each.Value).Where(each => each.IsPersistent).Distinct().Reverse()];
            lock (space.Host.Gate)
            {
                close(_persistent);
                ReleaseSlice();
            }

            ReleaseRest(isUrgent);
        }
        finally
        {
            _orphaned.TrySetResult();
        }
    }

    private void ReleaseRest(Func<bool> isUrgent)
    {
        using ReleasePause pause = new(space);
        while (HasPersistent || !locks.IsEmpty)
        {
            GateQueue.LetOthersIn();
            lock (space.Host.Gate)
            {
                if (HasPersistent || isUrgent() || !pause.IsDue())
                {
                    ReleaseSlice();
                }
            }
        }
    }

    private void ReleaseSlice()
    {
        int room = LockSpaceHost.SliceSize;
        for (; room > 0 && HasPersistent; room--)
        {
            release(_persistent[_next++]);
        }

        if (!HasPersistent)
        {
            space.Host.Users.Orphans.StopExpecting(_persistent);
            _orphaned.TrySetResult();
            Array.ForEach([.. locks.Take(room).Select(each => each.Value)], release);
        }
    }
}
