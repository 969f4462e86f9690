namespace Cluster.Locks;

/// <summary>
/// A lock's place in the <see cref="RangeIndex"/> of its resource. It replaces the lock's <see cref="TableBranch"/>, so that
/// locks on other resources need no field for it.
/// </summary>
internal sealed class RangeEntry(RangeIndex index, TableLock owner, RangeTerms? terms, long key) : TableBranch
{
    public readonly RangeIndex Index = index;
    public readonly TableLock Lock = owner;

    /// <summary>Orders entries that begin at one position. Positive, and unique in the index.</summary>
    public readonly long Key = key;

    /// <summary>Null for a plain lock that shares its resource with range locks.</summary>
    public RangeTerms? Terms = terms;

    /// <summary>Changes only while the entry is in no tree.</summary>
    public LockRange Range = terms?.Range ?? LockRange.Whole;

    /// <summary>The order within its queue. Last of all while it is in none.</summary>
    public long Turn = long.MaxValue;

    /// <summary>Conversions before new requests, each in the order of their queue.</summary>
    public static int CompareTurns(RangeEntry left, RangeEntry right) =>
        left.Lock.IsHeld == right.Lock.IsHeld ? left.Turn.CompareTo(right.Turn) : left.Lock.IsHeld ? -1 : 1;

    /// <summary>True when the two locks concern each other at all; their modes decide the rest.</summary>
    public bool Meets(RangeEntry other) => other != this && Range.Overlaps(other.Range) && !IsRelatedTo(other);

    public bool IsRelatedTo(RangeEntry other) =>
        Terms is { Family: not 0 } own
        && other.Terms is { } others
        && (own.Family, own.Scope, Lock.Id.Owner) == (others.Family, others.Scope, other.Lock.Id.Owner);

    /// <summary>
    /// True when this lock's operation must let a queued one go first. A new request follows only what conflicts with it. Two
    /// plain locks keep the strict order that they have on any resource. So do conversions: then every cycle among them includes
    /// a pair that is detected on arrival.
    /// </summary>
    public bool Follows(RangeEntry queued) =>
        Meets(queued)
        && CompareTurns(queued, this) < 0
        && (Lock.IsHeld
            || (Terms is null && queued.Terms is null)
            || !LockCompatibility.AreCompatible(Lock.Requested, queued.Lock.Requested));
}
