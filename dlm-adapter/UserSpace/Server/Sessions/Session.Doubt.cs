using Cluster.Client;
using Cluster.Client.Processes;
using Cluster.Locks.Hosting;
using Cluster.Locks.Mastering;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Membership;

namespace Cluster.Locks.UserSpace.Server;

/// <content>A session that is restored from a former lockd's record. It goes on like one whose connection has broken.</content>
internal sealed partial class Session
{
    private volatile bool _isInDoubt; // changes under the space's gate
    private LostLocks? _lost;
    private MemberId _origin;

    // The questions of glimpses that came between the recovery and the replay, or during a replay.
    private List<ServerMessage>? _unasked;

    /// <summary>It was restored, and its client has not replayed since: the client may or may not use its locks.</summary>
    public bool IsInDoubt => _isInDoubt;

    /// <summary>When it was restored, by <see cref="Environment.TickCount64"/>.</summary>
    public long RestoredAtMs { get; private set; }

    public SessionName Name => new(Space.Id, Number);

    /// <summary>While it is in doubt: the name under which its client releases it.</summary>
    public SessionName? NameInDoubt
    {
        get
        {
            lock (Space.Gate)
            {
                return _isInDoubt ? Record!.Entry.Name : null;
            }
        }
    }

    /// <summary>How its process is registered for it; see <see cref="Succession.Protect"/>.</summary>
    public HolderProcess Holder => client.Holder with { Origin = _origin };

    /// <summary>From the Hello.</summary>
    public ulong Key { get; init; }

    public SessionTraits Traits { get; init; }

    /// <summary>Locks in doubt leave no orphans, so they last until this parent of the process has ended too.</summary>
    public ProcessIdentity? Heir { get; init; }

    /// <summary>Null if the next lockd won't know its locks. Set before the session runs.</summary>
    public SessionRecord? Record { get; set; }

    /// <summary>Whether the next lockd learns of its release as well as this one would.</summary>
    public bool CanBeLeft => Record is { IsWhole: true } && (_isInDoubt || Traits != SessionTraits.None);

    /// <summary>Whether a restart waits for its release. The lock space waits too, so not for a paused process (L6).</summary>
    public bool DelaysRestart() => !CanBeLeft && !(Record is { IsWhole: true } && client.IsPaused());

    /// <summary>Takes the recorded locks. Under the gate, while the core takes replays.</summary>
    public void Restore(SpaceRecord record, RecordedSession entry, Task recovered)
    {
        (Record, _mastered, RestoredAtMs) = (new SessionRecord(record, entry), recovered, Environment.TickCount64);
        _isInDoubt = _wasAttached = true;
        _unasked = [];
        foreach ((int slot, RecordedLock recorded) in record.Read(grants => grants.Place(entry)))
        {
            SessionLock? parent = recorded.Parent == 0 ? null : _locks.GetValueOrDefault(recorded.Parent);
            SessionLock added = new(OwnerOf(recorded.Owner), recorded.Number)
            {
                Slot = slot,
                Operations = recorded.Operations,
                IsAdoption = recorded.IsAdoption,
                HasNoticeTimeout = recorded.HasNoticeTimeout,
            };
            _locks.TryAdd(added);
            client.CountLocks(1);
            Space.Step(Space.Users, (users, _) => record.Grants.Restore(users, added, parent, Adapt(recorded), entry.Protector));
            NoteIfAsking(added);
        }
    }

    /// <summary>Registers the process of a restored session. Null, or why that failed.</summary>
    public async Task<string?> ProtectAsync()
    {
        HolderTicket ticket = await Holders.ProtectAsync(Record!.Entry, client.Holder).ConfigureAwait(false);
        _origin = ticket.Name.Process.Origin;
        if (ticket.Problem is { } problem)
        {
            Holders.Return(ticket);
            return problem;
        }

        lock (Space.Gate)
        {
            _ticket = ticket;
            return null;
        }
    }

    /// <summary>
    /// Starts the holder timeout of a session in doubt whose client should come back. A caller with a key need not before it has
    /// finished its work. A paused process has lost nothing yet, so it must not cost its node the power (L8).
    /// </summary>
    public void EvictIfOverdue()
    {
        bool isSpared = (Key != 0 && Links is null) || (space.Settings.Holders.Action == LateHolder.Fence && client.IsPaused());
        lock (Space.Gate)
        {
            if (_isInDoubt && !isSpared)
            {
                Evict();
            }
        }
    }

    /// <summary>The client has come back with this greeting; its replay follows.</summary>
    public void NoteReturn(Hello hello)
    {
        lock (Space.Gate)
        {
            if (_isInDoubt)
            {
                (Former, Inquiries.Hello) = (hello.Resume, hello);
            }
        }
    }

    /// <summary>It has ended, and has no connection; see <see cref="LostLocks"/>.</summary>
    public LostLocks? NoteLoss(Task grace)
    {
        lock (Space.Gate)
        {
            if (Traits == SessionTraits.None && _lost is null)
            {
                space.Lost.Add(_lost = new LostLocks(this, grace, _mastered ?? Task.CompletedTask));
            }

            return _lost;
        }
    }

    /// <summary>Releases a lock of an ended session, with its sub-locks. The session closes with its last lock.</summary>
    public void Drop(SessionLock lost)
    {
        lock (Space.Gate)
        {
            if (Forget(lost.Number) is null)
            {
                return;
            }

            Array.ForEach([.. lost.SubLocks?.Cast<SessionLock>() ?? []], Drop);
            LetGo(lost);
            if (_locks.IsEmpty)
            {
                ClientReleased.TrySetResult();
            }
        }
    }

    // True: it became an orphan. One in doubt does not: its release may have been lost with the former lockd.
    private bool LetGo(SessionLock held)
    {
        held.IsPersistent &= !_isInDoubt;
        return Space.Abandon(held, Process.Id, held.IsPersistent ? client.User!.CountLocks : null);
    }

    // Owners and families belong to a session, and this lockd may have value blocks of another size.
    private RecordedLock Adapt(RecordedLock recorded)
    {
        string? owner = OwnerOf(recorded.Owner).Qualified;
        LockGrant held = recorded.Held;
        return recorded with
        {
            Owner = owner is { Length: > WaitTerms.MaxOwnerLength } ? null : owner,
            Held = held.Range is { Family: not 0 } range ? held with { Range = range with { Scope = Number } }
                : Fits(held.Value) ? held
                : held with { Value = default, IsValueValid = false },
            Conversion = recorded.Conversion is { } conversion && !Fits(conversion.Value)
                ? conversion with { Flags = conversion.Flags | LockFlags.IvValBlk, Value = default }
                : recorded.Conversion,
        };

        bool Fits(ValueContents value) => value.IsNone || value.Length == Space.ValueBlockSize;
    }

    // Under the gate, when the replay is accepted.
    private void EndDoubt(HolderTicket ticket)
    {
        if (_ticket is { } inDoubt)
        {
            Holders.Supersede(inDoubt, ticket, SessionRecord.NameOf(Former));
        }

        (_isInDoubt, _ticket, _origin) = (false, ticket, MemberId.None);
    }

    // Under the gate, before that. It may be repeated, and what it changes is right even if the replay is refused.
    private void ResolveDoubt(ReplayedLock each)
    {
        if (!_locks.TryGetValue(each.Take.Lock, out SessionLock? known))
        {
            return;
        }

        if (each.Held is null && !known.IsAdoption)
        {
            // The client never saw this grant, so it is requested again: only the core may grant, under the lease (S2).
            HandleRelease(new ReleaseLock { Lock = known.Number });
        }
        else if (known.Operations != each.Operations)
        {
            known.Operations = each.Operations - (each.Convert is null ? 0u : 1u);
            known.OwesDemotion = each.Convert is not null && known.Held is { Demoted: true };
        }
    }
}
