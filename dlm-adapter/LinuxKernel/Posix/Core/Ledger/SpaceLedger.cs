using Cluster.Membership;

namespace Cluster.Locks.LinuxKernel.Posix;

/// <summary>One node's locks and unanswered records in one lock space, and the rules that need no other node.</summary>
internal sealed class SpaceLedger(uint id, PosixMutation mutation)
{
    private readonly List<PendingRecord> _unanswered = [];

    public uint Id => id;

    /// <summary>The newest generation that a process on this node has begun.</summary>
    public Generation Generation { get; set; }

    public HeldRanges Held { get; } = new();

    /// <summary>In the order in which they were read.</summary>
    public IReadOnlyList<PendingRecord> Unanswered => _unanswered;

    /// <summary>Null while no generation runs here, as during a replay.</summary>
    public ILedgerWatcher? Watcher { get; set; }

    /// <summary>For metrics. Not stored.</summary>
    public long Grants { get; private set; }

    /// <summary>Requests of this node that were refused with EDEADLK. Not stored.</summary>
    public long Deadlocks { get; private set; }

    /// <summary>One more record might make a line that no single write can answer.</summary>
    public bool IsFull =>
        _unanswered.Count >= IPlockDevice.MaxWrite && _unanswered.Count(each => !each.Record.Waits) >= IPlockDevice.MaxWrite;

    public void Take(in PlockRecord record)
    {
        if (record.IsClose)
        {
            Close(record with { Operation = PlockOperation.Unlock, First = 0, Last = PlockRecord.EndOfFile });
            return;
        }

        PendingRecord pending = Add(record);
        if (!record.IsValid)
        {
            pending.Decide(PlockResult.Invalid);
        }
        else if (record.Operation == PlockOperation.Unlock)
        {
            Decide(pending, record with { Result = PlockResult.Success });
        }
        else if (record.Operation == PlockOperation.Cancel)
        {
            pending.Decide(Cancel(record with { Waits = true }));
        }
        else if (_unanswered.Exists(each => Passes(pending, each)))
        {
            pending.Decide(PlockResult.Again);
        }
        else if (!record.Waits || !TryEndWithCanceled(pending))
        {
            Watcher?.Asked(pending);
        }
    }

    public PendingRecord Add(in PlockRecord record)
    {
        _unanswered.Add(new PendingRecord(record));
        return _unanswered[^1];
    }

    public int PlaceOf(PendingRecord pending) => _unanswered.LastIndexOf(pending);

    public void Decide(PendingRecord pending, in PlockRecord answer)
    {
        pending.Decide(answer);
        Deadlocks += answer.Result == PlockResult.Deadlock ? 1 : 0;
        if (pending.ChangesLocks)
        {
            Grants += answer.Operation == PlockOperation.Lock ? 1 : 0;
            RangeChange change = Held.Replace(answer);
            if (answer is { Operation: PlockOperation.Lock, IsExclusive: false })
            {
                pending.Downgraded = change.Removed.FindAll(each => each.IsExclusive);
                _unanswered.FindAll(each => Passes(each, pending)).ForEach(each => End(each, PlockResult.Again));
            }

            Watcher?.Replaced(change, pending);
        }
    }

    /// <summary>The place of a record whose whole line is ready; -1 if there is none.</summary>
    public int FindReadyLine()
    {
        bool hasSeenOrdered = false;
        for (int place = 0; place < _unanswered.Count; place++)
        {
            PendingRecord pending = _unanswered[place];
            bool isCandidate = pending.IsReady && (pending.Record.Waits || !hasSeenOrdered);
            hasSeenOrdered |= !pending.Record.Waits;
            if (isCandidate && LineOf(pending.Record).TrueForAll(each => each.IsReady))
            {
                return place;
            }

            if (Mutants.IsOn(mutation, PosixMutation.AnswersOneByOne) && isCandidate)
            {
                return place;
            }
        }

        return -1;
    }

    /// <summary>Takes out the line of the record at a place. A record of it that is undecided is refused.</summary>
    public void TakeLine(int place, List<PlockRecord> answers)
    {
        List<PendingRecord> line = LineOf(_unanswered[place].Record);
        if (Mutants.IsOn(mutation, PosixMutation.AnswersOneByOne))
        {
            line = [_unanswered[place]];
        }

        if (Mutants.IsOn(mutation, PosixMutation.AnswersOutOfOrder))
        {
            line.Reverse();
        }

        foreach (PendingRecord pending in line)
        {
            _unanswered.Remove(pending);
            answers.Add(pending.IsDecided ? pending.Record : pending.Record with { Result = PlockResult.NoLocks });
        }
    }

    // The kernel lists a lock when its process has the answer. It would fail to list an F_SETLK that overtook a downgrade on
    // this node, yet return success, and never pass on its unlock. F_SETLKW waits there instead.
    private static bool Passes(PendingRecord asked, PendingRecord downgrade) =>
        downgrade.Downgraded.Count > 0
        && asked is { IsDecided: false, Record: { Operation: PlockOperation.Lock, Waits: false } wanted }
        && wanted.Inode == downgrade.Record.Inode
        && wanted.Owner != downgrade.Record.Owner
        && downgrade.Downgraded.Any(held => held.First <= wanted.Last && wanted.First <= held.Last);

    private List<PendingRecord> LineOf(PlockRecord record) => _unanswered.FindAll(each => each.Record.SharesLineWith(record));

    // Linux 6.1 reports a killed waiter as a close, so the owner's waiters must go. But they may be live threads of a process
    // that has closed another descriptor, so they are answered. The kernel ignores an answer to one that it has forgotten.
    private void Close(PlockRecord close)
    {
        List<PendingRecord> waiters = _unanswered.FindAll(each => each.Record.Waits && each.Record.Holder == close.Holder);
        if (Mutants.IsOn(mutation, PosixMutation.CloseKeepsWaiters))
        {
            waiters.Clear();
        }

        waiters.ForEach(Interrupt);
        RangeChange change = Held.Replace(close);
        Watcher?.Replaced(change, cause: null);
    }

    private PlockResult Cancel(in PlockRecord waiter)
    {
        List<PendingRecord> line = LineOf(waiter);
        if (line is [{ IsDecided: false } only] && !Held.Contains(waiter))
        {
            Watcher?.Withdrawn(only);
            _unanswered.Remove(only);
            return PlockResult.Success;
        }

        // With equal requests, the cancel does not show whose it is, and a grant could go to the thread that gives up. If the
        // lock is held, the cancel may be that of one which is answered already.
        line.FindAll(each => !each.IsDecided).ForEach(Interrupt);
        return PlockResult.NotFound;
    }

    // The kernel keeps a canceled request until the cancel is answered, and would give it the answer to an equal one.
    private bool TryEndWithCanceled(PendingRecord asked)
    {
        PendingRecord? cancel = _unanswered.Find(each =>
            each.Record is { Operation: PlockOperation.Cancel, Result: PlockResult.Success }
            && asked.Record.SharesLineWith(each.Record with { Waits = true }));
        if (cancel is null)
        {
            return false;
        }

        cancel.Decide(PlockResult.NotFound);
        asked.Decide(PlockResult.Interrupted);
        Add(asked.Record).Decide(PlockResult.Interrupted);
        return true;
    }

    private void Interrupt(PendingRecord waiter) => End(waiter, PlockResult.Interrupted);

    private void End(PendingRecord pending, PlockResult result)
    {
        if (!pending.IsDecided)
        {
            Watcher?.Withdrawn(pending);
        }

        pending.Decide(result);
    }
}
