namespace Cluster.Locks;

/// <summary>What a range lock has that a plain lock lacks. Wherever it is optional, null is a plain lock.</summary>
/// <param name="Range">The range requested; from the grant on, the range held.</param>
public sealed record RangeTerms(LockRange Range)
{
    /// <summary>
    /// Several locks on a resource may be exclusive at once, so none of them can own its value block. Orphans are adopted by name
    /// and mode, which does not identify a range. With an alternate mode, a grant could unblock waiters outside its own range.
    /// </summary>
    public const LockFlags InvalidFlags = LockFlags.ValBlk | LockFlags.IvValBlk | LockFlags.Persistent | LockFlags.Orphan
        | LockFlags.AltPr | LockFlags.AltCw;

    /// <summary>The first grant extends the range as far as it conflicts with no holder and no waiter.</summary>
    public bool Grows { get; init; }

    /// <summary>
    /// Locks of one member with the same family and <see cref="Scope"/> never conflict or wait for each other, so one can replace
    /// another without a gap. 0: none.
    /// </summary>
    public ulong Family { get; init; }

    /// <summary>Separates the families of users that choose their numbers independently: the sessions of a lockd.</summary>
    public ulong Scope { get; init; }

    /// <summary>Reported as <see cref="LockConflict.Process"/>.</summary>
    public int Process { get; init; }

    /// <summary>Asks that the grant name a lock in the way of this mode. A request for NL gets that without waiting.</summary>
    public LockMode? Tests { get; init; }

    /// <summary>The answer to <see cref="Tests"/>; null when nothing is in the way.</summary>
    public LockConflict? Conflict { get; init; }

    /// <summary>What is wrong with a request for this range with these flags; null when nothing is.</summary>
    public static string? FindFault(LockRange range, LockFlags flags) =>
        range.Last < range.First
            ? $"the range from {range.First} to {range.Last} is empty; give its first and its last position, inclusive"
        : (flags & InvalidFlags) != 0
            ? $"a range lock cannot have the flags {flags & InvalidFlags}; omit them, or lock the whole resource"
        : null;

    /// <summary>As <see cref="FindFault"/>, for all terms: a master must be able to decode each request that is sent.</summary>
    internal string? FindFaultOfRequest(LockFlags flags) =>
        Conflict is not null ? "a request names a conflict, which only a grant does; omit it"
        : Tests is { } tested && !LockCompatibility.IsDefined(tested) ? $"{(int)tested} is none of the six lock modes"
        : FindFault(Range, flags);
}
