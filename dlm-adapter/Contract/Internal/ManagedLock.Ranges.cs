namespace Cluster.Locks.Contract;

/// <content>The range of a lock: it comes with the first grant and never changes.</content>
internal abstract partial class ManagedLock
{
    internal override RangeTerms? RangeTerms
    {
        get
        {
            lock (_gate)
            {
                return _held.Range;
            }
        }
    }

    // The options of the request may be used again, but a caller must not believe that a conversion extends the lock.
    private void CheckRangeOfConversion(LockRequestOptions options)
    {
        if (options.Range is { } range && !Range.Contains(range))
        {
            throw new ArgumentException(
                $"cannot convert the lock on '{Resource}' to the range {range}: a conversion keeps its range, {Range}; "
                + "take another lock for the rest");
        }

        if ((options.Flags & RangeTerms.InvalidFlags) != 0 && RangeTerms is not null)
        {
            throw new ArgumentException(RangeTerms.FindFault(Range, options.Flags));
        }
    }
}
