namespace Cluster.Locks.Ranges.Tests;

/// <summary>The rules of range locks on one resource, with one list and no index: each call scans every lock.</summary>
internal sealed class RangeModel
{
    /// <summary>No request begins or ends above this, except at the end of the resource.</summary>
    public const ulong MaxPosition = 24;

    /// <summary>Queued locks are in the order of their arrival.</summary>
    public List<Entry> Locks { get; } = [];

    public List<(LockId Id, LockStatus Status, LockMode Mode)> Completions { get; } = [];

    public List<BlockingNotice> Notices { get; } = [];

    private IEnumerable<Entry> Queue => Locks.Where(each => each.Wants is not null).OrderBy(each => each.Holds is null);

    public IEnumerable<Entry> InWayOf(Entry asker, LockMode mode) => Locks.Where(other =>
        other.Holds is { } held && !LockCompatibility.AreCompatible(held, mode) && asker.Meets(other));

    public void Ask(Entry asker, LockMode mode, LockFlags flags)
    {
        Locks.Remove(asker);
        Locks.Add(asker);
        (asker.Wants, asker.IsOrdered) = (mode, !flags.HasFlag(LockFlags.NoOrder));
        if (asker.Holds is null ? IsGrantable(asker) : !InWayOf(asker, mode).Any())
        {
            Grant(asker);
            GrantAll();
        }
        else if (flags.HasFlag(LockFlags.NoQueue))
        {
            End(asker, LockStatus.Again);
        }
        else if (asker.Holds is not null && Queue.Any(other => IsConversionDeadlock(asker, other)))
        {
            End(asker, LockStatus.Deadlock);
        }
        else
        {
            InWayOf(asker, mode).ToList().ForEach(holder => Notify(holder, mode));
        }
    }

    public void End(Entry asker, LockStatus status)
    {
        asker.Wants = null;
        Completions.Add((asker.Id, status, asker.Holds ?? LockMode.NL));
        Locks.RemoveAll(each => each == asker && asker.Holds is null);
        GrantAll();
    }

    public void Unlock(Entry released)
    {
        Locks.Remove(released);
        GrantAll();
    }

    private bool IsConversionDeadlock(Entry asker, Entry other) =>
        other.Holds is not null
        && InWayOf(other, other.Wants!.Value).Contains(asker)
        && (asker.IsOrdered || InWayOf(asker, asker.Wants!.Value).Contains(other));

    private bool IsGrantable(Entry asker) =>
        !InWayOf(asker, asker.Wants!.Value).Any()
        && !(asker.IsOrdered && Queue.TakeWhile(other => other != asker).Any(other => asker.Meets(other)
            && (asker.Holds is not null
                || (asker.Terms ?? other.Terms) is null
                || !LockCompatibility.AreCompatible(asker.Wants.Value, other.Wants!.Value))));

    private void GrantAll()
    {
        while (Queue.FirstOrDefault(IsGrantable) is { } next)
        {
            Grant(next);
        }
    }

    private void Grant(Entry asker)
    {
        LockMode mode = asker.Wants!.Value;
        asker.Wants = null;
        if (asker is { Holds: null, Terms.Grows: true })
        {
            asker.Range = Grow(asker.Range, mode);
        }

        asker.Holds = mode;
        asker.Notified.Clear();
        Completions.Add((asker.Id, LockStatus.Granted, mode));
        foreach (LockMode wanted in Queue.Where(asker.Meets).Select(other => other.Wants!.Value).OrderDescending())
        {
            Notify(asker, wanted);
        }
    }

    // One position at a time.
    private LockRange Grow(LockRange asked, LockMode mode)
    {
        (ulong first, ulong last) = asked;
        while (first > 0 && IsFree(first - 1))
        {
            first--;
        }

        while (last != ulong.MaxValue && IsFree(last + 1))
        {
            last = last < MaxPosition ? last + 1 : ulong.MaxValue;
        }

        return new LockRange(first, last);

        bool IsFree(ulong position) => !Locks.Exists(other => other.Range.First <= position && position <= other.Range.Last
            && (Excludes(other.Holds) || (Excludes(other.Wants) && !other.Range.Overlaps(asked))));

        bool Excludes(LockMode? other) => other is not null && !LockCompatibility.AreCompatible(other.Value, mode);
    }

    private void Notify(Entry holder, LockMode wanted)
    {
        if (!LockCompatibility.AreCompatible(holder.Holds!.Value, wanted)
            && !holder.Notified.Exists(known => LockCompatibility.Covers(known, wanted)))
        {
            holder.Notified.Add(wanted);
            Notices.Add(new BlockingNotice(holder.Id, wanted));
        }
    }

    internal sealed class Entry(LockId id, RangeTerms? terms)
    {
        public LockId Id => id;

        public RangeTerms? Terms => terms;

        public LockRange Range { get; set; } = terms?.Range ?? LockRange.Whole;

        public LockMode? Holds { get; set; }

        public LockMode? Wants { get; set; }

        public bool IsOrdered { get; set; }

        public uint Operation { get; set; } = 1;

        public List<LockMode> Notified { get; } = [];

        public bool Meets(Entry other) => other != this
            && Math.Max(Range.First, other.Range.First) <= Math.Min(Range.Last, other.Range.Last)
            && !(terms is { Family: > 0 } && (terms.Family, id.Owner) == (other.Terms?.Family, other.Id.Owner));
    }
}
