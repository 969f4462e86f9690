namespace Cluster.Locks.Mastering;

/// <summary>A user's lock with a range. A class of its own, so that plain locks need no field for it.</summary>
internal sealed class LocalRangeLock(ulong number, Route route, string? owner, RangeTerms terms) : LocalLock(number, route, owner)
{
    /// <summary>As requested; from the first grant on, as granted. A new master is told exactly that.</summary>
    public RangeTerms Terms = terms;
}
