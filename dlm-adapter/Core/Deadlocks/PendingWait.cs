using Cluster.Consensus;

namespace Cluster.Locks.Mastering;

/// <summary>
/// An operation of this member's users that was not granted in the call that asked for it. Pooled: it ends with the operation.
/// </summary>
internal sealed class PendingWait
{
    // Enough to keep each search from coming twice; beyond that some repeats do no harm.
    private const int MostSeen = 1024;

    private readonly HashSet<(LockId Initiator, ulong Search)> _seen = [];

    public LocalLock? Lock;
    public int Priority;
    public TimeSpan Interval;
    public MonotonicTime Since;

    /// <summary>When it searches next.</summary>
    public MonotonicTime SearchAt;

    /// <summary>Its newest search.</summary>
    public ulong Search;

    /// <summary>The newest of its searches when one had found a deadlock: nothing more is expected of those up to it.</summary>
    public ulong Settled;

    // All waits, and those of one owner.
    public PendingWait? Previous;
    public PendingWait? Next;
    public PendingWait? PreviousOfOwner;
    public PendingWait? NextOfOwner;

    /// <summary>True when this search has not come by before.</summary>
    public bool IsNew(LockId initiator, ulong search)
    {
        if (_seen.Count >= MostSeen)
        {
            _seen.Clear();
        }

        return _seen.Add((initiator, search));
    }

    public void ForgetSearches()
    {
        _seen.Clear();
        Search = 0;
        Settled = 0;
    }

    public void Reset()
    {
        ForgetSearches();
        Lock = null;
        Previous = null;
        Next = null;
        PreviousOfOwner = null;
        NextOfOwner = null;
    }
}
