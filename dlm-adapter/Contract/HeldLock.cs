namespace Cluster.Locks.Contract;

/// <summary>
/// A granted lock. Disposing it unlocks it. One operation at a time: a conversion while another is in flight is refused with
/// <see cref="LockBusyException"/>.
/// </summary>
public abstract class HeldLock : IAsyncDisposable
{
    /// <summary>What is locked; for a sub-lock the name below <see cref="Parent"/>'s resource.</summary>
    public abstract string Resource { get; }

    /// <summary>The lock that this one is a sub-lock of; null for none.</summary>
    public abstract HeldLock? Parent { get; }

    /// <summary>
    /// The mode that is held now. With <see cref="LockFlags.AltPr"/> or <see cref="LockFlags.AltCw"/> it may not be the one that was
    /// asked for.
    /// </summary>
    public abstract LockMode Mode { get; }

    /// <summary>
    /// The part of the resource that is locked: <see cref="LockRequestOptions.Range"/>, or more with <see
    /// cref="LockRequestOptions.Grow"/>; all of it for a lock without a range. Conversions do not change it.
    /// </summary>
    public virtual LockRange Range => RangeTerms?.Range ?? LockRange.Whole;

    /// <summary>As granted; null for a plain lock.</summary>
    internal virtual RangeTerms? RangeTerms => null;

    /// <summary>
    /// The token of the newest grant of this lock. Whoever protects something by the lock hands the token on with each write, and
    /// what is protected refuses tokens smaller than the greatest it has seen.
    /// </summary>
    public abstract FencingToken Token { get; }

    /// <summary>
    /// True when the newest conversion gave up the mode held before, to break a deadlock (<see cref="LockFlags.ConvDeadlk"/>):
    /// others may have held the resource meanwhile, so what was read under the lock before counts no more. True as well when
    /// nobody can tell, because the resource's master failed during such a conversion, or during one between PR and CW; then also
    /// after a conversion that was refused.
    /// </summary>
    public abstract bool WasDemoted { get; }

    /// <summary>
    /// The value block: a few bytes that travel with the locks of a resource. Since the newest grant with <see
    /// cref="LockFlags.ValBlk"/>, or as set here since. A grant brings what others have left there, unless it converts down.
    /// Empty when the newest request or conversion was without that flag. It lasts as long as anybody holds a lock on the resource:
    /// who needs it keeps one in NL.
    /// </summary>
    public abstract ReadOnlyMemory<byte> ValueBlock { get; }

    /// <summary>
    /// False when <see cref="ValueBlock"/> is not to be relied on: somebody said so, or who may have changed it is gone. The next
    /// one who sets it makes it valid again.
    /// </summary>
    public abstract bool IsValueValid { get; }

    /// <summary>Signalled when the lock is lost without having been released: see <see cref="ILockSpace.Lost"/>.</summary>
    public abstract CancellationToken Lost { get; }

    /// <summary>
    /// True while the lock is held and this node may act on it: not released, not lost, and the node's lease runs. A false answer may
    /// become true again after the lease is renewed. A lock held through lockd does not ask the lease here: it is valid until lockd says
    /// otherwise or the connection breaks, and what it protects must check <see cref="Token"/>.
    /// </summary>
    public abstract bool IsValid { get; }

    /// <summary>
    /// Sets <see cref="ValueBlock"/>. Others get it when the lock is released or converted down; a release doesn't wait until that
    /// is so, and when the resource's master fails before, the value block is not valid.
    /// </summary>
    /// <param name="contents">As many bytes as <see cref="ILockSpace.ValueBlockSize"/> says; they are copied.</param>
    /// <exception cref="ValueBlockException">
    /// The contents have another size, or the lock is not held in PW or EX with <see cref="LockFlags.ValBlk"/>.
    /// </exception>
    /// <exception cref="LockReleasedException">The lock was released before.</exception>
    /// <exception cref="LockLostException">The lock is lost.</exception>
    public abstract void SetValueBlock(ReadOnlySpan<byte> contents);

    /// <summary>
    /// Says that the value block is not to be relied on; others are told when the lock is released or converted down. To be held as
    /// for <see cref="SetValueBlock"/>, which takes it back.
    /// </summary>
    /// <exception cref="ValueBlockException">The lock is not held in PW or EX with <see cref="LockFlags.ValBlk"/>.</exception>
    /// <exception cref="LockReleasedException">The lock was released before.</exception>
    /// <exception cref="LockLostException">The lock is lost.</exception>
    public abstract void InvalidateValueBlock();

    /// <summary>
    /// Changes the mode; ends when the new mode is granted. Until then, and after a failure, the old mode is held.
    /// </summary>
    /// <param name="mode">The mode asked for.</param>
    /// <param name="options">
    /// Flags, timeout and what concerns deadlocks; <see cref="LockRequestOptions.OnBlocking"/> and <see
    /// cref="LockRequestOptions.Owner"/> are ignored: those given with the lock stay.
    /// </param>
    /// <param name="cancellation">
    /// Asks the master to give the conversion up. When the grant was faster the conversion succeeds: look at <see cref="Mode"/>.
    /// </param>
    /// <exception cref="ArgumentException">The flags do not fit the conversion.</exception>
    /// <exception cref="LockNotAvailableException">
    /// Asked with <see cref="LockFlags.NoQueue"/>, and it cannot be granted now.
    /// </exception>
    /// <exception cref="LockTimeoutException">
    /// Not granted within the timeout; the old mode is held. If the resource's master is silent, it comes half a second later,
    /// as does a cancellation. Only a conversion that may give up some of the old mode waits for that master's answer.
    /// </exception>
    /// <exception cref="LockDeadlockException">Holders wait for each other; the old mode is held.</exception>
    /// <exception cref="ValueBlockException">
    /// The value block was set, and by <see cref="LockFlags.ConvDeadlk"/> others could have the resource before it.
    /// </exception>
    /// <exception cref="LockBusyException">Another conversion of this lock is in flight.</exception>
    /// <exception cref="LockReleasedException">The lock was released before.</exception>
    /// <exception cref="LockLostException">The lock is lost.</exception>
    /// <exception cref="OperationCanceledException">Given up; the old mode is held.</exception>
    public abstract ValueTask ConvertAsync(
        LockMode mode, LockRequestOptions? options = null, CancellationToken cancellation = default);

    /// <summary>
    /// Takes a sub-lock: on a resource below this one, which no other resource of that name has to do with. The whole tree has one
    /// master, so that below a lock whose master is this process all is memory operations. What the lock's own mode is makes no
    /// difference.
    /// </summary>
    /// <param name="name">Its name below this resource: 1 to 64 bytes of UTF-8.</param>
    /// <param name="mode">The mode asked for.</param>
    /// <param name="options">As for <see cref="ILockSpace.LockAsync"/>.</param>
    /// <param name="cancellation">As for <see cref="ILockSpace.LockAsync"/>.</param>
    /// <exception cref="ArgumentException">
    /// The name is empty or too long, the flags do not fit, or the tree would have more than 16 levels.
    /// </exception>
    /// <exception cref="LockReleasedException">This lock was released.</exception>
    /// <remarks>The other exceptions are those of <see cref="ILockSpace.LockAsync"/>.</remarks>
    public abstract ValueTask<HeldLock> LockAsync(
        string name, LockMode mode, LockRequestOptions? options = null, CancellationToken cancellation = default);

    /// <summary>
    /// Reports that the holder is still at work under this lock. That restarts the deadline of a blocking notice, if lockd sets one
    /// (<c>--notice-timeout</c>). Cheap enough to call after each step; never waits or throws.
    /// </summary>
    public virtual void ReportProgress()
    {
    }

    /// <summary>Releases all sub-locks, and theirs; gives up those that are asked for. This lock stays.</summary>
    public abstract ValueTask UnlockSubLocksAsync();

    /// <summary>
    /// Releases the lock: from the call on its user does not hold it. Never waits for another node. A second call, and a call
    /// after the lock was lost, does nothing.
    /// </summary>
    /// <exception cref="LockHasSubLocksException">It has sub-locks.</exception>
    public abstract ValueTask UnlockAsync();

    /// <summary>Releases the lock and all its sub-locks.</summary>
    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        await UnlockSubLocksAsync().ConfigureAwait(false);
        await UnlockAsync().ConfigureAwait(false);
    }
}
