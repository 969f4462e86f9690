using System.Runtime.CompilerServices;

namespace Cluster.Locks.Mastering;

/// <summary>Limits how many entries one input visits in walks over whole tables. Ticks do the rest.</summary>
internal sealed class WorkSlice(LockSpaceView view)
{
    private const int PrefetchRun = 64;

    /// <summary>The entries that the current input has visited.</summary>
    public int Visited { get; set; }

    /// <summary>A walk was interrupted, and no tick has come since.</summary>
    public bool HasBacklog { get; set; }

    /// <summary>
    /// Visits a table from the last place to the first. If it changes meanwhile, an entry may come twice. It counts its entries
    /// itself, and yields only when the slice is spent, because a step through nested walks costs more than most visits.
    /// </summary>
    public IEnumerable<int> Walk(Func<int> count, Action<int> visit)
    {
        for (int place = count() - 1; place >= 0; place = Math.Min(place, count()) - 1)
        {
            visit(place);
            if (Visited < view.Options.SliceSize)
            {
                Visited++;
            }
            else
            {
                yield return place;
            }
        }
    }

    /// <summary>At a place, a <see cref="Walk"/> prefetches from this one up to it. Mostly that is nothing.</summary>
    public static int FirstAhead(int place) => place % PrefetchRun == 0 ? Math.Max(0, place - PrefetchRun) : place;

    /// <summary>Visits entries in order. Filter them in <paramref name="visit"/>, so that each one counts.</summary>
    public static IEnumerable<int> Each<T>(IEnumerable<T> entries, Action<T> visit)
    {
        foreach (T entry in entries)
        {
            visit(entry);
            yield return 0;
        }
    }

    /// <summary>Counts one entry. False, with a tick due at once, if this input has done its share.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public bool TryVisit()
    {
        bool isSpent = Visited >= view.Options.SliceSize;
        if (Mutants.IsOn(view.Options.RecoveryMutations, RecoveryMutations.Unsliced))
        {
            isSpent = false;
        }

        if (isSpent)
        {
            HasBacklog = true;
            view.Arm(view.Now);
            return false;
        }

        Visited++;
        return true;
    }

    /// <summary>Continues a walk that yields after each entry or counts it, and sets it to null at its end.</summary>
    public bool TryFinish(ref IEnumerator<int>? walk)
    {
        while (walk is not null && TryVisit())
        {
            if (!walk.MoveNext())
            {
                walk = null;
            }
        }

        return walk is null;
    }
}
