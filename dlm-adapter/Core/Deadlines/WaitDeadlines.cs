using Cluster.Consensus;

namespace Cluster.Locks;

/// <summary>The waits that have a deadline, the earliest first; of equal ones, the one that began first. A binary heap.</summary>
internal sealed class WaitDeadlines(LockTableMutations mutations)
{
    private Entry[] _heap = new Entry[4];
    private int _count;
    private ulong _began;

    public MonotonicTime? Next => _count == 0 ? null : _heap[0].Deadline;

    public MonotonicTime DeadlineOf(TimedWait waiting) => _heap[waiting.DeadlineAt - 1].Deadline;

    public void Add(TimedWait waiting, MonotonicTime deadline)
    {
        if (_count == _heap.Length)
        {
            Array.Resize(ref _heap, _count * 2);
        }

        Rise(_count++, new Entry(deadline, _began++, waiting));
    }

    /// <summary>Removes and returns the most overdue wait; null when all deadlines are after <paramref name="now"/>.</summary>
    public TimedWait? TakeOverdue(MonotonicTime now)
    {
        if (_count == 0 || _heap[0].Deadline > now)
        {
            return null;
        }

        TimedWait overdue = _heap[0].Wait;
        Remove(overdue);
        if (Mutants.IsOn(mutations, LockTableMutations.ConversionsWaitOn) && overdue.IsConversion)
        {
            return TakeOverdue(now);
        }

        return overdue;
    }

    /// <summary>The wait is over; nothing when it has no deadline.</summary>
    public void Remove(TimedWait waiting)
    {
        if (waiting.DeadlineAt == 0)
        {
            return;
        }

        int hole = waiting.DeadlineAt - 1;
        waiting.DeadlineAt = 0;
        Entry last = _heap[--_count];
        _heap[_count] = default;
        if (hole == _count)
        {
            return;
        }

        if (hole > 0 && last.IsBefore(_heap[(hole - 1) / 2]))
        {
            Rise(hole, last);
        }
        else
        {
            Sink(hole, last);
        }
    }

    private void Rise(int at, Entry entry)
    {
        while (at > 0 && entry.IsBefore(_heap[(at - 1) / 2]))
        {
            Put(at, _heap[(at - 1) / 2]);
            at = (at - 1) / 2;
        }

        Put(at, entry);
    }

    private void Sink(int at, Entry entry)
    {
        while (true)
        {
            int child = (at * 2) + 1;
            if (child + 1 < _count && _heap[child + 1].IsBefore(_heap[child]))
            {
                child++;
            }

            if (child >= _count || !_heap[child].IsBefore(entry))
            {
                break;
            }

            Put(at, _heap[child]);
            at = child;
        }

        Put(at, entry);
    }

    private void Put(int at, Entry entry)
    {
        _heap[at] = entry;
        entry.Wait.DeadlineAt = at + 1;
    }

    private readonly record struct Entry(MonotonicTime Deadline, ulong Began, TimedWait Wait)
    {
        public bool IsBefore(Entry other) =>
            Deadline < other.Deadline || (Deadline == other.Deadline && Began < other.Began);
    }
}
