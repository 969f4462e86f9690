using Cluster.Membership;

namespace Cluster.Locks.LinuxKernel.Posix;

/// <summary>
/// All that must survive the process: this node's POSIX locks, and what it owes the kernel. It changes only by
/// <see cref="Apply"/>, so a replay of the same entries restores it.
/// </summary>
internal sealed class PosixLedger(PosixMutation mutation)
{
    private readonly List<SpaceLedger> _spaces = [];

    public IReadOnlyList<SpaceLedger> Spaces => _spaces;

    /// <summary>
    /// The answers since the last read, line by line. A successor can't know whether they were written, and writes them again.
    /// That is harmless only because each line had all its records: the kernel has none left to give a repeated answer to.
    /// </summary>
    public List<PlockRecord> LastAnswers { get; } = [];

    /// <summary>How many of <see cref="LastAnswers"/> this process has written. Not stored.</summary>
    public int Written { get; set; }

    public SpaceLedger? Find(uint id)
    {
        foreach (SpaceLedger space in _spaces)
        {
            if (space.Id == id)
            {
                return space;
            }
        }

        return null;
    }

    public void Apply(in JournalEntry entry)
    {
        SpaceLedger? space = Find(entry.Record.Space);
        switch (entry.Kind)
        {
            case EntryKind.Read:
                Read(entry.Record, space);
                break;
            case EntryKind.LastAnswer:
                LastAnswers.Add(entry.Record);
                break;
            case EntryKind.Begun:
                if (space is null)
                {
                    _spaces.Add(space = new SpaceLedger(entry.Record.Space, mutation));
                }

                space.Generation = new Generation(entry.Record.First);
                break;
            default:
                Invariant.Check(space is not null, "an entry about locks names a lock space that is served");
                Change(space, entry);
                break;
        }
    }

    /// <summary>Entries that bring an empty ledger to this state.</summary>
    public IEnumerable<JournalEntry> Snapshot()
    {
        foreach (SpaceLedger space in _spaces)
        {
            yield return new(EntryKind.Begun, new PlockRecord { Space = space.Id, First = space.Generation.Value });
            foreach (PlockRecord held in space.Held.All)
            {
                yield return new(EntryKind.Held, held);
            }

            foreach (PendingRecord pending in space.Unanswered)
            {
                yield return new(EntryKind.Unanswered, pending.Record, pending.IsDecided ? 1 : 0);
                foreach (PlockRecord downgraded in pending.Downgraded)
                {
                    yield return new(EntryKind.Downgraded, downgraded);
                }
            }
        }

        foreach (PlockRecord answer in LastAnswers)
        {
            yield return new(EntryKind.LastAnswer, answer);
        }
    }

    private void Read(in PlockRecord record, SpaceLedger? space)
    {
        LastAnswers.Clear();
        Written = 0;
        if (space is not null)
        {
            space.Take(record);
        }
        else if (!record.IsClose)
        {
            PlockResult result = record.Operation switch
            {
                PlockOperation.Unlock => PlockResult.Success,
                PlockOperation.Cancel => PlockResult.NotFound,
                _ => PlockResult.NoLocks,
            };
            LastAnswers.Add(record with { Result = result });
        }
    }

    private void Change(SpaceLedger space, in JournalEntry entry)
    {
        switch (entry.Kind)
        {
            case EntryKind.Decided:
                space.Decide(space.Unanswered[entry.Number], entry.Record);
                break;
            case EntryKind.Answered:
                space.TakeLine(entry.Number, LastAnswers);
                break;
            case EntryKind.Closed:
                _spaces.Remove(space);
                while (space.Unanswered.Count > 0)
                {
                    space.TakeLine(0, LastAnswers);
                }

                break;
            case EntryKind.Held:
                space.Held.Replace(entry.Record);
                break;
            case EntryKind.Downgraded:
                space.Unanswered[^1].Downgraded = [.. space.Unanswered[^1].Downgraded, entry.Record];
                break;
            case EntryKind.Unanswered when entry.Number == 0:
                space.Add(entry.Record);
                break;
            default:
                Invariant.Check(entry.Kind == EntryKind.Unanswered, "the journal has only entries of its format");
                space.Add(entry.Record).Decide(entry.Record);
                break;
        }
    }
}
