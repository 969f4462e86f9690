using Cluster.Locks.Contract;

namespace Cluster.Locks.DistributedLock;

/// <summary>
/// A lock space with a count of its users. Disposing a lock space gives its locks away, even lost ones on which a user may
/// still act, so only the last user does it.
/// </summary>
internal sealed class SharedSession(Task<ILockSpace> space, bool isOwned)
{
    private int _users = 1;

    public Task<ILockSpace> Space => space;

    public bool HasEnded => space.IsCompleted && (!space.IsCompletedSuccessfully || space.Result.LostReason is not null);

    public void AddUser() => Interlocked.Increment(ref _users);

    public async Task RemoveUserAsync()
    {
        if (Interlocked.Decrement(ref _users) == 0 && isOwned)
        {
            await ((Task)space).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (space.IsCompletedSuccessfully)
            {
                await space.Result.DisposeAsync().ConfigureAwait(false);
            }
        }
    }
}
