using Cluster.Consensus;
using Cluster.Locks.Mastering;
using Cluster.Membership;

namespace Cluster.Locks.Hosting;

/// <summary>
/// The locks of one member's users, above its <see cref="LockSpaceCore"/>: their states, sub-locks, orphans and unrecorded
/// grants. The shell calls <see cref="BeginStep"/> before each input to this or the core, and <see cref="LockReports.Deliver"/>
/// after it. A report may begin another step, which may end the member.
/// </summary>
internal sealed class UserLocks : IEntryLender
{
    private const LockFlags OfOrphans = LockFlags.Persistent | LockFlags.Orphan;

    private readonly LockSpaceCore _core;
    private readonly LocalLocks _inCore;

    // Without those that are lent to the core.
    private readonly LargeMap<ulong, HostedLock> _locks = new(static each => each.IdNumber);
    private int _count;

    public UserLocks(LockSpaceCore core, HostCounters counters, LockTableMutations orphanMutations = default)
    {
        _core = core;
        _inCore = core.Parts.Locks;
        _inCore.Lender = this;
        Counters = counters;
        Unrecorded = new UnrecordedGrants(core, this);
        Orphans = new OrphanTable(this, new OrphanRules(orphanMutations));
        Reports = new LockReports(core, this);
        Tries = new UserTries(core, this);
    }

    /// <summary>Whether users come and go while the member stays, so that their persistent locks can outlive them.</summary>
    public bool KeepsOrphans { get; init; }

    public UserLockMutations Mutations { get; init; }

    public HostCounters Counters { get; }

    public UnrecordedGrants Unrecorded { get; }

    public OrphanTable Orphans { get; }

    public LockReports Reports { get; }

    public UserTries Tries { get; }

    /// <summary>The time of the latest step.</summary>
    public MonotonicTime Now { get; private set; } = MonotonicTime.DistantPast;

    public bool IsEnded { get; private set; }

    /// <summary>Locks, waiting requests and orphans. After the end: the locks that users may still act on.</summary>
    public int Count => _count + Unrecorded.Count;

    public HostedLock? Find(LockId id) => id.Owner != _core.Self ? null
        : _locks.TryGetValue(id.Number, out HostedLock? found) ? found
        : IsEnded ? null
        : _inCore.FindPacked(id.Number) as HostedLock;

    public LockId IdOf(HostedLock held) => new(_core.Self, held.IdNumber);

    public void BeginStep(MonotonicTime now)
    {
        Unrecorded.Record();
        Now = now;
        Counters.Waits.Begin(now);
    }

    public void Request(
        HostedLock asked, ResourceName resource, LockMode mode, LockFlags flags, in WaitTerms terms, HostedLock? parent)
    {
        if ((flags & OfOrphans) != 0 && (parent is not null || !KeepsOrphans))
        {
            string why = parent is null
                ? "a lock of this process can't outlive it: only clients of lockd have persistent locks"
                : "a sub-lock ends with its parent";
            Refuse(asked, LockFailure.Invalid, $"the flags {flags & OfOrphans} are not valid here: {why}");
            return;
        }

        if ((flags & LockFlags.Orphan) != 0)
        {
            Orphans.Adopt(asked, resource, mode, flags);
            return;
        }

        try
        {
            LockId above = ParentOf(parent, resource);
            asked.IdNumber = _core.Request(resource, mode, flags & ~LockFlags.Persistent, Now, terms, above).Number;
        }
        catch (ArgumentException e)
        {
            Refuse(asked, LockFailure.Invalid, e.Message);
            return;
        }

        asked.Resource = resource;
        asked.IsPersistent = (flags & LockFlags.Persistent) != 0;
        asked.State = HostedLockState.Requesting;
        asked.AskedAt = Counters.Waits.Now;
        parent?.Attach(asked);
        Counters.Waiting++;
        Add(asked);
        Tries.Begin(IdOf(asked), mode, flags & ~LockFlags.Persistent, terms, value: default);
    }

    public void Convert(HostedLock held, LockMode mode, LockFlags flags, in WaitTerms terms, ValueContents value)
    {
        LockCallResult result;
        try
        {
            result = _core.Convert(IdOf(held), mode, flags, Now, terms, value);
        }
        catch (ArgumentException e)
        {
            Counters.Refused++;
            held.OnFailed(LockFailure.Invalid, e.Message, held.Held);
            return;
        }

        if (result == LockCallResult.Accepted)
        {
            held.State = HostedLockState.Converting;
            held.AskedAt = Counters.Waits.Now;
            Counters.Waiting++;
            Tries.Begin(IdOf(held), mode, flags, terms, value);
            return;
        }

        if (result != LockCallResult.InvalidArgument)
        {
            throw new InvalidOperationException($"lock {IdOf(held)} is held and idle, but its conversion was answered {result}");
        }

        Counters.Refused++;
        string why = $"the flags {flags} or the value block are not valid in a conversion from {held.Held?.Mode} to {mode}";
        held.OnFailed(LockFailure.Invalid, why, held.Held);
    }

    /// <summary>Gives a refused try to the core again. A request gets a new id.</summary>
    public bool TryRepeat(HostedLock asked, in TryTerms terms)
    {
        try
        {
            if (asked.IsHeld)
            {
                LockCallResult result = _core.Convert(IdOf(asked), terms.Mode, terms.Flags, Now, terms.Wait, terms.Value);
                return result == LockCallResult.Accepted;
            }

            LockId above = asked.Parent is { } parent ? IdOf(parent) : default;
            LockId id = _core.Request(asked.Resource, terms.Mode, terms.Flags, Now, terms.Wait, above);
            _locks.Remove(asked.IdNumber);
            asked.IdNumber = id.Number;
            _locks.Add(asked);
            return true;
        }
        catch (ArgumentException)
        {
            return false;
        }
    }

    /// <summary>Cancels the conversion in flight, if any. Its report shows whether that was in time.</summary>
    public void Cancel(HostedLock held)
    {
        if (held.State == HostedLockState.Converting)
        {
            Tries.Cancel(IdOf(held));
            _core.Cancel(IdOf(held), Now);
        }
    }

    /// <summary>Releases a lock in any state, its sub-locks first. After the end this needs no step.</summary>
    public void Release(HostedLock held, LockFlags flags = LockFlags.None, ValueContents value = default)
    {
        if (!held.Exists)
        {
            return;
        }

        ReleaseSubLocks(held, flags);
        bool isIdle = held.State == HostedLockState.Held;
        bool mayBeRefused = Tries.Forget(IdOf(held)) && !held.IsHeld;
        Remove(held);
        if (IsEnded)
        {
            return;
        }

        Counters.Release(isHeld: held.Held is not null, isIdle);

        // Only a user that has the value block can have changed it, so only its release may invalidate it.
        LockCallResult result = held.Held is { Value.IsNone: false }
            ? _core.Unlock(IdOf(held), Now, flags | LockFlags.ForceUnlock, value)
            : _core.Unlock(IdOf(held), Now, LockFlags.ForceUnlock);
        if (result != LockCallResult.Accepted && !(mayBeRefused && result == LockCallResult.NotFound))
        {
            throw new InvalidOperationException($"lock {IdOf(held)} was to be given up, but that was answered {result}");
        }
    }

    public void ReleaseSubLocks(HostedLock parent, LockFlags flags)
    {
        if (parent.SubLocks is { Count: > 0 } below)
        {
            foreach (HostedLock each in below.ToArray())
            {
                Release(each, flags & LockFlags.IvValBlk);
                Reports.Deliver(); // the next one may just have been granted
            }
        }
    }

    /// <summary>Turns a lock that was just requested into one that is held. If it is refused later, it gets OnLost.</summary>
    public void Restore(HostedLock asked, LockGrant held, ulong valueSequence, MemberId former)
    {
        _core.Restore(IdOf(asked), new RestoredLock(former, held.Token)
        {
            Value = held.Value,
            IsValueValid = held.IsValueValid,
            ValueSequence = valueSequence,
        });
        Tries.Forget(IdOf(asked));
        asked.Held = held;
        asked.State = HostedLockState.Held;
        Counters.Waiting--;
        Counters.Held++;
    }

    /// <inheritdoc cref="LockSpaceCore.RestoreConversion"/>
    public void RestoreConversion(HostedLock held, MemberId former) => _core.RestoreConversion(IdOf(held), former);

    /// <summary>Reports every lock as lost. It gives the core no input, because the core may have failed.</summary>
    public void End(string reason)
    {
        IsEnded = true;
        Orphans.End();
        Unrecorded.HandOver();
        _inCore.EndLending();
        foreach (HostedLock held in _locks.Values.OrderBy(each => each.IdNumber).ToArray())
        {
            held.OnLost(reason);
            if (held is HostedOrphan || !held.IsHeld)
            {
                Forget(held); // no user acts on it
            }
        }

        Counters.Clear();
    }

    /// <summary>The lock goes on, with another user.</summary>
    public void TakeOver(HostedLock from, HostedLock to)
    {
        Forget(from);
        to.IdNumber = from.IdNumber;
        to.Resource = from.Resource;
        to.State = from.State;
        to.AskedAt = from.AskedAt;
        to.Held = from.Held;
        to.IsPersistent = true;
        from.State = HostedLockState.Gone;
        Add(to);
    }

    public void Refuse(HostedLock asked, LockFailure failure, string why)
    {
        asked.State = HostedLockState.Gone;
        Counters.Refused++;
        asked.OnFailed(failure, why, held: null);
    }

    /// <summary>Lists a lock that has its number.</summary>
    public void Add(HostedLock added)
    {
        _locks.Add(added);
        _count++;
    }

    public void Remove(HostedLock gone)
    {
        gone.State = HostedLockState.Gone;
        Forget(gone);
        gone.Detach();
    }

    /// <summary>Has the core unpack a lock if it was lent, so that it may change or go.</summary>
    public void Recall(HostedLock held)
    {
        if (Mutants.IsOn(Mutations, UserLockMutations.EntryNotRecalled))
        {
            return;
        }

        if (held.IsPacked && !IsEnded)
        {
            _inCore.TryGetValue(held.IdNumber, out _);
        }
    }

    LockEntry? IEntryLender.Lend(LocalLock local)
    {
        // Otherwise a completion is on its way to the user.
        if (!_locks.TryGetValue(local.Number, out HostedLock? held) || held.State != HostedLockState.Held || !held.Matches(local))
        {
            return null;
        }

        _locks.Remove(local.Number);
        return held;
    }

    void IEntryLender.TakeBack(LockEntry entry)
    {
        if (entry is HostedLock held)
        {
            _locks.Add(held);
        }
    }

    private void Forget(HostedLock gone)
    {
        Recall(gone);
        _count -= _locks.Remove(gone.IdNumber) ? 1 : 0;
    }

    private LockId ParentOf(HostedLock? parent, ResourceName resource) => parent switch
    {
        null => default,
        { IsHeld: true } => IdOf(parent),
        _ => throw new ArgumentException($"a lock on {resource} was requested below a lock that is not held"),
    };
}
