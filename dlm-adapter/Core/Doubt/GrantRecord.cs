using Cluster.Membership;

namespace Cluster.Locks.Hosting;

/// <summary>
/// What the processes of one node may hold in one lock space. Each member on the node continues the record of the one before, so
/// that a process which does not come back blocks only its own locks (L6).
/// <para>
/// A registration is written before the daemon is asked for it, a grant before the client learns of it, and a conversion before
/// the core does. A lock is erased before it is released. So the record has all that a process in it may rely on, and nothing
/// that another holder has got since. An entry is replaced by writing the new one first.
/// </para>
/// <para>
/// A successor restores a session's locks (<see cref="Place"/>), registers its process, records that (<see cref="Protect"/>),
/// and only then releases the process from the former member (<see cref="Releasable"/>). Whenever it is killed, the session's
/// protector is a member that the daemon still waits for, which is what <see cref="Mastering.InheritedLocks"/> needs (S3). A
/// record that is damaged or was full counts as empty: it releases no process, and the daemon waits for each.
/// </para>
/// </summary>
internal sealed class GrantRecord
{
    private readonly RecordBlocks _blocks;
    private readonly DoubtMutations _mutations;
    private readonly List<RecordedSession> _unplaced = [];
    private readonly List<RecordedRegistration> _formers = [];

    // Placed or not, those whose protector is a former member.
    private readonly List<RecordedSession> _unprotected = [];
    private ulong _stamp;

    /// <summary>Reads what former members have left.</summary>
    /// <param name="memory">Where it is.</param>
    /// <param name="mutations">Deliberate faults.</param>
    /// <param name="newest">A member that is known to have run. If it has not continued the record, that is out of date.</param>
    public GrantRecord(IRecordMemory memory, DoubtMutations mutations = default, MemberId newest = default)
    {
        (_blocks, _mutations) = (new RecordBlocks(memory, mutations), mutations);
        if (_blocks.Load() is { } found && _blocks.Member.Value >= newest.Value)
        {
            Read(found);
        }
        else
        {
            WasDiscarded = !memory.Bytes.IsEmpty;
            _blocks.Clear();
        }
    }

    /// <summary>The memory held something that could not be trusted.</summary>
    public bool WasDiscarded { get; }

    /// <inheritdoc cref="RecordBlocks.IsWhole"/>
    public bool IsWhole => _blocks.IsWhole;

    /// <summary>
    /// A plain lock takes a form of half the size. Releases before 0.10.0 discard a record that has one, so this is set only once
    /// the upgrade is finalized.
    /// </summary>
    public bool WritesBriefly { get; set; }

    public bool IsEmpty => _blocks.Count == 0;

    /// <inheritdoc cref="RecordBlocks.Member"/>
    public MemberId Member { get => _blocks.Member; set => _blocks.Member = value; }

    /// <summary>The sessions of former members whose locks are in no core.</summary>
    public IReadOnlyList<RecordedSession> Unplaced => _unplaced;

    /// <summary>The registrations with former members that are not known to be released.</summary>
    public IReadOnlyList<RecordedRegistration> Formers => _formers;

    /// <summary>Returns the slot, to be erased when the daemon has confirmed the release.</summary>
    public int AddRegistration(MemberId member, RecordedProcess process)
    {
        if (_blocks.TryReserve(RecordCodec.RegistrationBytes, out int slot, out Span<byte> body))
        {
            RecordCodec.WriteRegistration(body, ++_stamp, member, process);
            _blocks.Commit(slot, RecordKind.Registration, body);
        }

        return slot;
    }

    /// <summary>A session of the present member. Its locks count once it is saved.</summary>
    public RecordedSession NewSession(SessionName name, RecordedProcess process) =>
        new(++_stamp, process) { Name = name, Protector = name.Member };

    public void Save(RecordedSession session)
    {
        if (_blocks.TryReserve(RecordCodec.SessionBytes, out int slot, out Span<byte> body))
        {
            RecordCodec.WriteSession(body, ++_stamp, session);
            _blocks.Commit(slot, RecordKind.Session, body);
            _blocks.Free(session.Slot);
            session.Slot = slot;
        }
    }

    /// <summary>Adds a lock, or replaces the one in a slot. Returns its new slot.</summary>
    public int Write(RecordedSession session, int replaced, in RecordedLock entry)
    {
        bool isBrief = WritesBriefly && RecordCodec.IsBrief(entry);
        int size = isBrief ? RecordCodec.BriefSizeOf(entry) : RecordCodec.SizeOf(entry);
        if (_blocks.TryReserve(size, out int slot, out Span<byte> body))
        {
            if (isBrief)
            {
                RecordCodec.WriteBriefLock(body, ++_stamp, session.Id, entry);
            }
            else
            {
                RecordCodec.WriteLock(body, ++_stamp, session.Id, entry);
            }

            _blocks.Commit(slot, isBrief ? RecordKind.BriefLock : RecordKind.Lock, body);
            _blocks.Free(replaced);
        }

        return slot;
    }

    /// <summary>Erases a registration or a lock. The lock's sub-locks count no more, and are to be erased next.</summary>
    public void Erase(int slot)
    {
        if (Mutants.IsOn(_mutations, DoubtMutations.ReleaseNotErased))
        {
            return;
        }

        _blocks.Free(slot);
    }

    /// <summary>Its process uses none of its locks any more. Those that are in a core are to be erased next.</summary>
    public void End(RecordedSession session)
    {
        _blocks.Free(session.Slot);
        session.Slot = 0;
        Place(session).ForEach(each => _blocks.Free(each.Slot));
        _unprotected.Remove(session);
    }

    /// <summary>Hands out the locks of an unplaced session, parents first. <see cref="Restore"/> all in one step.</summary>
    public List<(int Slot, RecordedLock Lock)> Place(RecordedSession session)
    {
        List<(int, RecordedLock)> locks = session.Locks;
        session.Locks = [];
        _unplaced.Remove(session);
        return locks;
    }

    /// <summary>Makes a new lock what the entry describes. Only while the core takes replays.</summary>
    public void Restore(UserLocks users, HostedLock added, HostedLock? parent, in RecordedLock entry, MemberId protector)
    {
        users.Counters.Requests++;
        LockFlags flags = entry.IsPersistent ? LockFlags.Persistent : LockFlags.None;
        users.Request(added, entry.Resource, entry.Held.Mode, flags, new(entry.Owner) { Range = entry.Held.Range }, parent);
        users.Restore(added, entry.Held, entry.ValueSequence, protector);
        if (Mutants.IsOn(_mutations, DoubtMutations.ConversionNotRestored))
        {
            return;
        }

        if (entry.Conversion is { } conversion)
        {
            users.Convert(added, conversion.Mode, conversion.Flags, conversion.Terms, conversion.Value);
            users.RestoreConversion(added, protector);
        }
    }

    /// <summary>The daemon has registered the process of a placed session for the present member.</summary>
    public void Protect(RecordedSession session, MemberId self)
    {
        if (_unprotected.Remove(session))
        {
            session.Protector = self;
            Save(session);
        }
    }

    /// <summary>The registrations with former members that protect no lock.</summary>
    public List<RecordedRegistration> Releasable()
    {
        HashSet<(MemberId, int, ulong)> needed =
            [.. _unprotected.Select(each => (each.Protector, each.Process.Id, each.Process.StartTicks))];
        if (Mutants.IsOn(_mutations, DoubtMutations.FormerReleasedEarly))
        {
            needed.Clear();
        }

        if (Mutants.IsOn(_mutations, DoubtMutations.FormerNeverReleased))
        {
            return [];
        }

        return _formers.FindAll(each => !needed.Contains((each.Member, each.Process.Id, each.Process.StartTicks)));
    }

    /// <summary>
    /// Whether a process must stay registered for a former member although it reports its last session there. It does not count
    /// those that have a key, or that the member has restored in its absence.
    /// </summary>
    public bool ProtectsUncounted(MemberId former, RecordedProcess process)
    {
        bool protects = _unprotected.Exists(each =>
            each.Protector == former && each.Process.IsSame(process) && (each.Key != 0 || each.Name.Member != former));
        if (Mutants.IsOn(_mutations, DoubtMutations.LastReportTrusted))
        {
            protects = false;
        }

        return protects;
    }

    /// <summary>The daemon has confirmed the release.</summary>
    public void Released(RecordedRegistration former)
    {
        if (_formers.Remove(former))
        {
            _blocks.Free(former.Slot);
        }
    }

    /// <summary>Takes root locks, with their sub-locks, out of an unplaced session.</summary>
    public void EraseRoots(RecordedSession session, Predicate<RecordedLock> match)
    {
        bool IsErased((int Slot, RecordedLock Lock) each) => each.Lock.Parent == 0 && match(each.Lock);
        session.Locks.FindAll(IsErased).ForEach(each => _blocks.Free(each.Slot));
        session.Locks.RemoveAll(IsErased);
        OrderLocks(session);
    }

    /// <inheritdoc cref="RecordBlocks.Trim"/>
    public void Trim() => _blocks.Trim();

    /// <summary>Stops writing. Only when the member grants nothing any more.</summary>
    public void Close() => _blocks.Close();

    private void Read(List<(int Slot, RecordKind Kind)> found)
    {
        Dictionary<ulong, RecordedSession> sessions = [];
        HashSet<(ulong, ulong)> locks = [];

        // Sessions before their locks. Of two entries for one lock the newer counts, whichever form each has.
        foreach ((int slot, RecordKind kind) in found
            .OrderBy(each => RecordCodec.IsLock(each.Kind)).ThenByDescending(each => StampOf(each.Slot)))
        {
            _stamp = Math.Max(_stamp, StampOf(slot));
            ReadOnlySpan<byte> body = _blocks.Read(slot);
            if (kind == RecordKind.Registration)
            {
                _formers.Add(RecordCodec.ReadRegistration(body, slot));
            }
            else if (kind == RecordKind.Session && RecordCodec.ReadSession(body, slot) is var session
                && sessions.TryAdd(session.Id, session))
            {
                _unplaced.Add(session);
            }
            else if (RecordCodec.IsLock(kind) && RecordCodec.ReadLock(kind, body, out ulong id) is var entry
                && sessions.TryGetValue(id, out RecordedSession? holder) && locks.Add((id, entry.Number)))
            {
                holder.Locks.Add((slot, entry));
            }
            else
            {
                _blocks.Free(slot); // It was being replaced, or its session was ending.
            }
        }

        _unprotected.AddRange(_unplaced);
        Array.ForEach([.. _unplaced], OrderLocks);
    }

    private ulong StampOf(int slot) => RecordCodec.StampOf(_blocks.Read(slot));

    // Parents first. Erases the sub-locks of erased locks, and ends a session that has no lock.
    private void OrderLocks(RecordedSession session)
    {
        var below = session.Locks.ToLookup(each => each.Lock.Parent);
        List<(int Slot, RecordedLock Lock)> ordered = [.. below[0].OrderBy(each => each.Lock.Number)];
        for (int next = 0; next < ordered.Count; next++)
        {
            ordered.AddRange(ordered[next].Lock.Number == 0 ? [] : below[ordered[next].Lock.Number]);
        }

        foreach (int slot in session.Locks.Select(each => each.Slot).Except(ordered.Select(each => each.Slot)))
        {
            _blocks.Free(slot);
        }

        session.Locks = ordered;
        if (ordered.Count == 0)
        {
            End(session);
        }
    }
}
