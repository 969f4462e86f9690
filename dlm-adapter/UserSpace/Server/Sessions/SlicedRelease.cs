using Cluster.Locks.Hosting;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// Releases all locks of a session, and leaves the gate between slices. The persistent locks go first, so that a process which
/// gets one of the others can adopt them. Adoptions wait until those have gone. The others pause while a slice of operations
/// waits for the end of a recovery or for the lease, because one step carries all of those out.
/// </summary>
/// <param name="space">The session's lock space.</param>
/// <param name="locks">The session's locks.</param>
/// <param name="release">Releases one, and removes it from <paramref name="locks"/>.</param>
internal sealed class SlicedRelease(ServedSpace space, SessionLocks locks, Action<SessionLock> release)
{
    // A recovery that is stuck must not keep a session from closing.
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(5);

    private readonly TaskCompletionSource _orphaned = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private SessionLock[] _persistent = [];
    private int _next;
    private Task? _pause;

    private bool HasPersistent => _next < _persistent.Length;

    private bool HasMore => HasPersistent || !locks.IsEmpty;

    /// <summary>Ends when all have gone.</summary>
    /// <param name="close">Ends the session, in one step with the first slice. It is given the persistent locks.</param>
    /// <param name="isUrgent">Whether a timeout runs until the last release. Called under the gate.</param>
    public async Task RunAsync(Action<SessionLock[]> close, Func<bool> isUrgent)
    {
        lock (space.Host.Gate)
        {
            space.Orphaning = Task.WhenAll(space.Orphaning, _orphaned.Task);
        }

        try
        {
            _persistent = [.. locks.Where(each => each.IsPersistent).Distinct().Reverse()];
            lock (space.Host.Gate)
            {
                close(_persistent);
                ReleaseSlice();
            }

            while (HasMore)
            {
                Task resumed = await space.Host.GateQueue.RepeatAsync(() => ReleaseSliceOrPause(isUrgent)).ConfigureAwait(false);
                await resumed.ConfigureAwait(false);
            }
        }
        finally
        {
            _orphaned.TrySetResult();
        }
    }

    // Returns what the next slice waits for; null if it follows at once.
    private Task? ReleaseSliceOrPause(Func<bool> isUrgent)
    {
        LockSpaceHost host = space.Host;
        bool isHeldUp = host.Core.KeptOperations >= LockSpaceHost.SliceSize && !host.IsEnded && !HasPersistent && !isUrgent();
        _pause = isHeldUp ? _pause ?? Task.Delay(LongestPause) : null;
        if (_pause is { IsCompleted: false })
        {
            return Task.WhenAny(host.GateQueue.WhenResumed(), _pause);
        }

        ReleaseSlice();
        return HasMore ? null : Task.CompletedTask;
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
            Array.ForEach([.. locks.Take(room)], release);
        }
    }
}
