using Cluster.Locks;
using Cluster.Locks.Mastering.Tests.Simulation;

namespace Cluster.Simulation.Sessions;

/// <summary>
/// The requests and conversions that have no reason to wait. A try never has one. Another waits for a mode that a client may
/// hold, or in the queue behind one that does. Conversions come before requests; any other order may change in a restart.
/// </summary>
/// <param name="running">The locks of the clients that run.</param>
/// <param name="paused">The locks of the paused clients, which may have been granted what they wait for.</param>
internal sealed class OwedAnswers(UserLock[] running, UserLock[] paused)
{
    private readonly ILookup<string, UserLock> _byName = running.Concat(paused).ToLookup(each => each.Resource);

    public IEnumerable<UserLock> Waiters => running.Where(each => each.IsAsking && !(Queues(each) && MayWait(each)));

    private static bool Queues(UserLock entry) => entry.IsAsking && !entry.Flags.HasFlag(LockFlags.NoQueue);

    private bool MayWait(UserLock waiter) =>
        _byName[waiter.Resource].Any(head => Queues(head) && (head.IsHeld || !waiter.IsHeld) && IsBlocked(head));

    private bool IsBlocked(UserLock waiter) =>
        _byName[waiter.Resource].Any(other => other != waiter && MayExclude(other, waiter.Asked));

    private bool MayExclude(UserLock other, LockMode mode) =>
        (other.IsHeld && !LockCompatibility.AreCompatible(other.IsAsking ? other.Before : other.Mode, mode))
        || (other.IsAsking && paused.Contains(other) && !LockCompatibility.AreCompatible(other.Asked, mode));
}
