namespace Cluster.Locks.Contract;

/// <summary>What a lock or an unlock does to one owner's locks on one file, by the rules of fcntl(2). Pure.</summary>
/// <param name="At">The first lock that is replaced.</param>
/// <param name="Count">How many are replaced.</param>
/// <param name="Parts">What replaces them, in order: at most the new lock and a remainder on each side.</param>
/// <param name="Weakens">Some byte becomes free, or shared instead of exclusive.</param>
internal sealed record PosixChange(int At, int Count, List<PosixLock> Parts, bool Weakens)
{
    /// <summary>Plans a change.</summary>
    /// <param name="held">Ordered and disjoint; no two of one kind touch. The change keeps that so.</param>
    /// <param name="range">The bytes that change.</param>
    /// <param name="added">The lock on them; null to unlock them.</param>
    public static PosixChange Plan(List<PosixLock> held, LockRange range, PosixLock? added)
    {
        int from = CountWhile(held, each => each.Range.Last < range.First);
        int to = CountWhile(held, each => each.Range.First <= range.Last);
        bool weakens = added is null ? to > from : !added.IsExclusive && held.FindIndex(from, to - from, IsExclusive) >= 0;
        from -= from > 0 && Joins(held[from - 1]) && held[from - 1].Range.Last + 1 == range.First ? 1 : 0;
        to += to < held.Count && Joins(held[to]) && held[to].Range.First - 1 == range.Last ? 1 : 0;

        PosixLock? before = null, after = null;
        LockRange merged = range;
        if (to > from && held[from] is var first && first.Range.First < range.First)
        {
            merged = Joins(first) ? merged with { First = first.Range.First } : merged;
            before = Joins(first) ? null : first with { Range = first.Range with { Last = range.First - 1 } };
        }

        if (to > from && held[to - 1] is var last && last.Range.Last > range.Last)
        {
            merged = Joins(last) ? merged with { Last = last.Range.Last } : merged;
            after = Joins(last) ? null : last with { Range = last.Range with { First = range.Last + 1 } };
        }

        PosixLock?[] parts = [before, added is null ? null : added with { Range = merged }, after];
        return new PosixChange(from, to - from, [.. parts.OfType<PosixLock>()], weakens);

        bool Joins(PosixLock other) => other.IsExclusive == added?.IsExclusive;
    }

    private static bool IsExclusive(PosixLock each) => each.IsExclusive;

    // A binary search: the condition holds for a prefix.
    private static int CountWhile(List<PosixLock> held, Predicate<PosixLock> condition)
    {
        int low = 0;
        for (int high = held.Count; low < high;)
        {
            int middle = (low + high) / 2;
            (low, high) = condition(held[middle]) ? (middle + 1, high) : (low, middle);
        }

        return low;
    }
}
