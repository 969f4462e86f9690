namespace Cluster.Locks.Contract;

/// <summary>How to ask for a lock or a conversion. Immutable; one instance may serve many requests.</summary>
public sealed record LockRequestOptions
{
    /// <summary>Fail with <see cref="LockNotAvailableException"/> rather than wait.</summary>
    public static readonly LockRequestOptions NoQueue = new() { Flags = LockFlags.NoQueue };

    /// <summary>The longest <see cref="Owner"/>, in characters.</summary>
    public const int MaxOwnerLength = 64;

    /// <summary>
    /// The flags of the lock model. <see cref="LockFlags.Persistent"/> and <see cref="LockFlags.Orphan"/> are for clients of lockd: an orphan
    /// stays with the lockd of its node, as long as that runs.
    /// </summary>
    public LockFlags Flags { get; init; }

    /// <summary>
    /// The part of the resource to lock; null: all of it. Only locks that overlap conflict, wait for each other, cause blocking
    /// notices, and have ordered tokens. A range lock has no value block, is not persistent and takes no alternate mode. It fails
    /// with <see cref="LockRefusedException"/> while a member of the lock space runs a release without ranges.
    /// </summary>
    public LockRange? Range { get; init; }

    /// <summary>
    /// Grants the largest range around <see cref="Range"/> that conflicts with no holder and delays no other waiter, so that one
    /// request serves many accesses: see <see cref="HeldLock.Range"/>. Give such a lock up on <see cref="OnBlocking"/>.
    /// </summary>
    public bool Grow { get; init; }

    /// <summary>With <see cref="LockFlags.Orphan"/>: adopts only an orphan that this process id has left; 0: any.</summary>
    public int FormerProcess { get; init; }

    /// <summary>See <see cref="RangeTerms.Family"/>.</summary>
    internal ulong Family { get; init; }

    /// <summary>See <see cref="RangeTerms.Process"/>; 0: the process that asks.</summary>
    internal int Process { get; init; }

    /// <summary>See <see cref="RangeTerms.Tests"/>.</summary>
    internal LockMode? Tests { get; init; }

    /// <summary>A lock that the same call has taken. A drain that waits for that lock does not refuse this request.</summary>
    internal HeldLock? Beside { get; init; }

    /// <summary>How long to wait for the grant; null: without end. Must be positive.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>
    /// Whose lock this is, for the search for deadlocks: a transaction, a task, a thread. All locks that were asked for through
    /// one <see cref="ILockSpace"/> with the same owner count as one's that gives none of them up while a request of his waits.
    /// Null: the parent's owner for a sub-lock, else the lock space's own setting, and without one the lock stands for itself; then it is part of no deadlock over several
    /// resources. Give none to locks that a blocking notice makes their holder give up. Conversions keep the lock's owner.
    /// </summary>
    public string? Owner { get; init; }

    /// <summary>Of the requests in a deadlock the one with the lowest priority is refused; of several, the youngest.</summary>
    public int DeadlockPriority { get; init; }

    /// <summary>
    /// How long to wait before a search for a deadlock, and between searches; at most a day. Null: the lock space's setting; <see
    /// cref="System.Threading.Timeout.InfiniteTimeSpan"/>: never. A deadlock is broken within two intervals of any request in it; when
    /// members come or go meanwhile, within two of the end of the recovery.
    /// </summary>
    public TimeSpan? DeadlockInterval { get; init; }

    /// <summary>
    /// Called when the held lock blocks somebody who asked for the mode given: the holder may release or convert down. Called on
    /// a thread of the space, one notice after the other: it must be short; start longer work elsewhere. An exception it throws
    /// is logged and has no other effect. A notice may come late, when the lock has been released or converted meanwhile.
    /// </summary>
    public Action<HeldLock, LockMode>? OnBlocking { get; init; }

    /// <summary>
    /// A cache's hook: called at once on a blocking notice, so never behind a user's <see cref="OnBlocking"/>. It runs on the
    /// manager's thread, perhaps under its gate: it may release or convert, and must neither wait nor throw. A try that the
    /// lock is in the way of calls it too. It returns true if the lock has no user, and is being released.
    /// </summary>
    internal Func<HeldLock, bool>? OnRecall { get; init; }

    /// <summary>
    /// Others are meant to wait for this lock for long, as for a leader's: lockd's <c>--notice-timeout</c> does not apply to it.
    /// Ignored in a conversion.
    /// </summary>
    public bool NoNoticeTimeout { get; init; }

    /// <summary>
    /// Answers a glimpse (<see cref="ILockSpace.GlimpseAsync"/>) while the lock is held in PW or EX: gets the resource's name, and
    /// returns at most <see cref="ILockSpace.ValueBlockSize"/> bytes. Called like <see cref="OnBlocking"/>, and also while a
    /// <see cref="LockCache"/> keeps the lock unused. Null: <see cref="HeldLock.ValueBlock"/> is the answer.
    /// </summary>
    public Func<string, ReadOnlyMemory<byte>>? OnGlimpse { get; init; }

    /// <summary>Null for a plain lock.</summary>
    /// <param name="isLocal">The lock manager is in this process. Otherwise lockd fills in the process id.</param>
    internal RangeTerms? ToRangeTerms(bool isLocal) => Range is not { } range ? null : new RangeTerms(range)
    {
        Grows = Grow,
        Family = Family,
        Process = Process == 0 && isLocal ? Environment.ProcessId : Process,
        Tests = Tests,
    };

    /// <exception cref="ArgumentException">Something is out of its bounds.</exception>
    internal void Check()
    {
        if (Range is { } range && RangeTerms.FindFault(range, Flags) is { } fault)
        {
            throw new ArgumentException(fault);
        }

        if (Timeout is { } timeout && (timeout <= TimeSpan.Zero || timeout.TotalMilliseconds > int.MaxValue))
        {
            throw new ArgumentException(
                $"a lock's timeout must be positive and less than 24 days, not {timeout}; "
                + $"use {nameof(NoQueue)} to fail without waiting");
        }

        if (Owner is { Length: 0 or > MaxOwnerLength })
        {
            throw new ArgumentException(
                $"a lock's owner has 1 to {MaxOwnerLength} characters, not {Owner.Length}; leave it null for none");
        }

        if (DeadlockInterval is { } interval
            && interval != System.Threading.Timeout.InfiniteTimeSpan
            && (interval <= TimeSpan.Zero || interval > TimeSpan.FromDays(1)))
        {
            throw new ArgumentException(
                $"a deadlock interval is positive and at most a day, not {interval}; use {nameof(System.Threading.Timeout.InfiniteTimeSpan)} for no search");
        }
    }
}
