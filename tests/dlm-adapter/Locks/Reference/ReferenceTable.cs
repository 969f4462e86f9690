using static Cluster.Locks.LockFlags;

namespace Cluster.Locks.Tests.Reference;

/// <summary>
/// The rules once more, as plainly as they can be written: lists, and every question answered by walking them. Slow, and sharing
/// no code with the table.
/// </summary>
internal sealed partial class ReferenceTable(int maxDepth)
{
    private readonly Dictionary<string, ReferenceResource> _resources = [];

    /// <summary>What ended, by resource: nothing is said about the order between two of them.</summary>
    public List<(string Path, ReferenceOutcome Outcome)> Outcomes { get; } = [];

    public List<(LockId Holder, LockMode Blocked)> Notices { get; } = [];

    public IEnumerable<ReferenceLock> Locks => _resources.Values.SelectMany(resource => resource.All);

    public ReferenceLock? Find(LockId id) => Locks.SingleOrDefault(known => known.Id == id);

    public LockCallResult Request(
        string name, LockId id, LockMode mode, LockFlags flags, uint operation, LockId parentId, long deadline)
    {
        if (!ReferenceRules.RequestIsLegal(mode, flags))
        {
            return LockCallResult.InvalidArgument;
        }

        if (Find(id) is not null)
        {
            return LockCallResult.Busy;
        }

        ReferenceLock? parent = null;
        if (parentId != default)
        {
            parent = Find(parentId);
            bool mayOutliveOwner = ReferenceRules.HasAny(flags, Persistent | Orphan);
            if (parent?.Held is null
                || parent.IsOrphan
                || parent.Id.Owner != id.Owner
                || (mayOutliveOwner && !parent.IsPersistent))
            {
                return LockCallResult.InvalidParent;
            }

            if (parent.On.Level == maxDepth)
            {
                return LockCallResult.TooDeep;
            }
        }

        string path = parent is null ? name : $"{parent.On.Path}/{name}";
        if (flags.HasFlag(Orphan))
        {
            Adopt(path, id, mode, flags, operation, parent);
            return LockCallResult.Accepted;
        }

        ReferenceResource on = GetOrAdd(path);
        var asked = new ReferenceLock
        {
            Id = id,
            On = on,
            Parent = parent,
            Wanted = mode,
            Flags = flags,
            Operation = operation,
            IsPersistent = flags.HasFlag(Persistent),
        };
        bool nobodyQueued = on.Converting.Count + on.Waiting.Count == 0;
        if (flags.HasFlag(Expedite))
        {
            Grant(asked, mode);
        }
        else if ((nobodyQueued || flags.HasFlag(NoOrder)) && on.FittingMode(asked) is LockMode fitting)
        {
            Grant(asked, fitting);
        }
        else if (flags.HasFlag(NoQueue))
        {
            TellHolders(asked, only: flags.HasFlag(NoQueueBast));
            Say(asked, LockStatus.Again);
            Tidy();
        }
        else
        {
            Queue(asked, on.Waiting, deadline);
            Scan(on, anyOrder: false);
        }

        return LockCallResult.Accepted;
    }

    public LockCallResult Convert(LockId id, LockMode mode, LockFlags flags, uint operation, byte[] value, long deadline)
    {
        if (Find(id) is not { IsOrphan: false } converted)
        {
            return LockCallResult.NotFound;
        }

        if (operation <= converted.Operation)
        {
            return LockCallResult.Accepted;
        }

        if (!converted.On.Granted.Contains(converted))
        {
            return LockCallResult.Busy;
        }

        if (!ReferenceRules.ConversionIsLegal(converted.Held!.Value, mode, flags))
        {
            return LockCallResult.InvalidArgument;
        }

        if (ReferenceRules.ValueOn(converted.Held, mode) == 'W' && !Write(converted.On, flags, value))
        {
            return LockCallResult.InvalidArgument;
        }

        converted.Wanted = mode;
        converted.Flags = flags;
        converted.Operation = operation;
        converted.IsDemoted = false;
        Arrive(converted, deadline);
        return LockCallResult.Accepted;
    }

    // A conversion comes in.
    private void Arrive(ReferenceLock converted, long? deadline)
    {
        ReferenceResource on = converted.On;
        if (TryInPlace(converted))
        {
            return;
        }

        if (converted.Has(NoQueue))
        {
            TellHolders(converted, only: converted.Has(NoQueueBast));
            Say(converted, LockStatus.Again);
            return;
        }

        if (on.Converting.Any(other => converted.IsKeptOutBy(other.Held!.Value)))
        {
            converted.Flags &= ~HeadQue; // nobody stands before one he waits for
        }

        // Somebody queued waits for the newcomer's mode, and the newcomer for that one's: for its mode, or for its turn.
        bool inOrder = !converted.Has(NoOrder) && !converted.Has(HeadQue);
        bool deadlock = on.Converting.Any(other =>
            other.IsKeptOutBy(converted.Held!.Value) && (inOrder || converted.IsKeptOutBy(other.Held!.Value)));
        if (deadlock && !converted.Has(NoDlckWt))
        {
            if (!converted.Has(ConvDeadlk))
            {
                Say(converted, LockStatus.Deadlock);
                return;
            }

            converted.Held = LockMode.NL;
            converted.IsDemoted = true;
            converted.HasValue = false;
            converted.Told.Clear();
            if (TryInPlace(converted))
            {
                return;
            }
        }

        on.Granted.Remove(converted);
        Queue(converted, on.Converting, deadline);
        Scan(on, anyOrder: false);
    }

    private bool TryInPlace(ReferenceLock converted)
    {
        bool inTurn = converted.On.Converting.Count == 0 || !converted.Has(QueCvt) || converted.Has(NoOrder);
        if (!inTurn || converted.On.FittingMode(converted) is not LockMode fitting)
        {
            return false;
        }

        Grant(converted, fitting);
        Scan(converted.On, anyOrder: false);
        return true;
    }

    private void Queue(ReferenceLock queued, List<ReferenceLock> queue, long? deadline)
    {
        queue.Insert(queued.Has(HeadQue) ? 0 : queue.Count, queued);
        queued.Deadline = queued.Has(LockFlags.Timeout) ? deadline : null;
        TellHolders(queued, only: true);
    }

    private void Grant(ReferenceLock granted, LockMode mode)
    {
        LockMode? before = granted.IsOrphan ? null : granted.Held;
        ReferenceResource on = granted.On;
        on.Remove(granted);
        on.Granted.Add(granted);
        granted.Held = mode;
        granted.Deadline = null;
        granted.IsOrphan = false;
        granted.HasValue = granted.Has(ValBlk);
        granted.Told.Clear();
        char transfer = granted.HasValue ? ReferenceRules.ValueOn(before, mode) : '-';
        if (granted is { HasValue: true, IsDemoted: true } && transfer == '-')
        {
            transfer = 'R';
        }

        Outcomes.Add((on.Path, new ReferenceOutcome(granted.Id, granted.Operation, LockStatus.Granted, mode, granted.IsDemoted)
        {
            AltMode = mode != granted.Wanted,
            ValueNotValid = granted.HasValue && on.IsNotValid,
            ValueSequence = transfer == '-' ? 0 : on.Writes,
            Value = transfer == 'R' ? System.Convert.ToHexString(on.Value) : string.Empty,
        }));
        foreach (ReferenceLock queued in on.Converting.Concat(on.Waiting).OrderByDescending(queued => queued.Wanted))
        {
            Tell(granted, queued.Wanted);
        }
    }

    private void Scan(ReferenceResource on, bool anyOrder)
    {
        while (on.Converting.FirstOrDefault(queued =>
            (anyOrder || queued == on.Converting[0] || queued.Has(NoOrder)) && on.FittingMode(queued) is not null) is { } next)
        {
            Grant(next, on.FittingMode(next)!.Value);
        }

        foreach (ReferenceLock waiter in on.Waiting.ToArray())
        {
            bool inTurn = (on.Converting.Count == 0 && waiter == on.Waiting[0]) || waiter.Has(NoOrder);
            if (inTurn && on.FittingMode(waiter) is LockMode fitting)
            {
                Grant(waiter, fitting);
            }
        }
    }

    private void TellHolders(ReferenceLock blocked, bool only)
    {
        foreach (ReferenceLock holder in blocked.On.Holders.Where(holder => only && holder != blocked))
        {
            Tell(holder, blocked.Wanted);
        }
    }

    private void Tell(ReferenceLock holder, LockMode blocked)
    {
        if (!holder.IsOrphan
            && !ReferenceRules.AreCompatible(holder.Held!.Value, blocked)
            && !holder.Told.Exists(known => ReferenceRules.SaysNoLess(known, blocked)))
        {
            holder.Told.Add(blocked);
            Notices.Add((holder.Id, blocked));
        }
    }

    private void Say(ReferenceLock ended, LockStatus status)
    {
        ended.Deadline = null;
        bool exists = ended.Held is not null;
        Outcomes.Add((ended.On.Path, new ReferenceOutcome(
            ended.Id, ended.Operation, status, ended.Held ?? LockMode.NL, exists && ended.IsDemoted)));
    }

    private ReferenceResource GetOrAdd(string path)
    {
        if (!_resources.TryGetValue(path, out ReferenceResource? known))
        {
            known = new ReferenceResource(path);
            _resources.Add(path, known);
        }

        return known;
    }

    // A resource without locks is forgotten, and its value block with it.
    private void Tidy()
    {
        foreach (ReferenceResource unused in _resources.Values.Where(resource => !resource.All.Any()).ToArray())
        {
            _resources.Remove(unused.Path);
        }
    }
}
