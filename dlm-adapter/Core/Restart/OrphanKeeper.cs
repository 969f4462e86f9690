using Cluster.Membership;

namespace Cluster.Locks.Hosting;

/// <summary>
/// Orphans have no process that the daemon could wait for, and none that could replay them. So lockd does both for them: it keeps
/// them in the <see cref="MemberRecord"/>, and registers itself as their <em>guard</em>. A record without orphans still shows the
/// next lockd that clients may return with a sealed replay.
/// <para>
/// Invariants: the record names a guard from before its registration until after its release, so the next lockd finds every
/// guard, whenever this one is killed. A former guard is released only when the orphans are restored and the own guard is
/// registered, or when they are given up. A record that lags may bring back an orphan that was given up; it yields to any later
/// grant. A record that can't be written is deleted, and the guard is registered all the same.
/// </para>
/// </summary>
internal sealed class OrphanKeeper(
    string space, Registrations registrations, Queue<SuccessionEffect> effects, SuccessionMutations mutations)
{
    private readonly OrphanGuards _guards = new(registrations);
    private Phase _phase;
    private OrphanGuard? _own;

    // What the record is to have.
    private MemberId _member;
    private OrphanGrant[] _orphans = [];

    private bool _mustList;
    private bool _mustWrite;
    private bool _isWindowOver;

    // The listing or the write that is under way, and the pauses that run.
    private SuccessionEffect? _job;
    private SuccessionEffect? _gather;
    private SuccessionEffect? _retry;
    private SuccessionEffect? _window;

    private enum Phase
    {
        /// <summary>There is no record.</summary>
        Absent,

        /// <summary>The record is of a member that has ended, and waits for the next.</summary>
        Left,

        /// <summary>The record follows the present member.</summary>
        Serving,

        /// <summary>No member will restore the orphans. The record goes with the last guard.</summary>
        Closing,

        /// <summary>The record and its guards are for the next lockd.</summary>
        HandedOver,
    }

    public bool IsAbsent => _phase == Phase.Absent;

    /// <summary>Whether the record of a former member waits for a join, or for the end of its replay window.</summary>
    public bool IsLeft => _phase == Phase.Left;

    /// <summary>Whether a former member's clients may return, or a guard is not known to be released.</summary>
    public bool AwaitsHolders => IsLeft || (_phase != Phase.HandedOver && !_guards.IsEmpty);

    /// <summary>A hand-over has asked for the last record.</summary>
    public bool IsLast { get; private set; }

    private bool IsListed => _member.Value == _own?.Member;

    private MemberRecord Record => new(space, _member.Value, _guards.Names, _orphans);

    public bool CanRestore(SuccessionFacts facts) => IsLeft && _orphans.Length > 0 && !IsGivenUp(facts);

    /// <summary>Whether the file and the daemon have what they are to have at lockd's exit.</summary>
    public bool IsFinal(SuccessionFacts facts) =>
        _job is null && (_phase is Phase.Absent or Phase.HandedOver || (IsLeft && (IsLast || !IsGivenUp(facts))));

    public void Found(MemberRecord left)
    {
        (_phase, _member, _orphans) = (Phase.Left, new MemberId(left.Member), left.Orphans);
        Array.ForEach(left.Guards, _guards.Inherit);
    }

    /// <summary>Returns what is to be restored. The guards of former members stay until <see cref="Changed"/>.</summary>
    public MemberRecord? Joined(OrphanGuard own, bool isReplayed)
    {
        MemberRecord? left = _phase is Phase.Left or Phase.HandedOver ? Record : null;
        if (isReplayed || !IsAbsent)
        {
            (_phase, _own, _mustList, _mustWrite) = (Phase.Serving, own, false, false);
        }

        return left;
    }

    // After a hand-over, only the first listing of a member is made.
    public void Changed() => _mustList |= !IsLast || !IsListed;

    public void HandOver() => (IsLast, _mustList, _gather, _retry) = (true, _mustList || IsListed, null, null);

    public void Listed(SuccessionEffect listing, OrphanGrant[] orphans)
    {
        if (ReferenceEquals(listing, _job))
        {
            (_job, _member, _orphans, _mustWrite) = (null, new MemberId(_own!.Member), orphans, true);
            _gather = IsLast ? null : Pause(SuccessionPause.Gather);
            if (orphans.Length > 0)
            {
                _guards.AddOwn(_own);
            }
        }
    }

    public void MemberEnded(OrphanGrant[] orphans, bool isForGood)
    {
        _guards.EndOwn();
        if (_phase != Phase.Serving)
        {
            return;
        }

        (_job, _retry) = (_job as SuccessionEffect.WriteRecord, null);
        if (!_guards.IsEmpty && (IsLast || !isForGood))
        {
            if (orphans.Length > 0) // The record may lag, and the guard stands for these too.
            {
                (_member, _orphans, _mustWrite) = (new MemberId(_own!.Member), orphans, true);
            }

            (_phase, _window, _isWindowOver) = (Phase.Left, null, false);
            effects.Enqueue(new SuccessionEffect.OrphansKept(_orphans.Length, _guards.Names[^1].Process));
        }
        else if (IsLast)
        {
            _phase = Phase.HandedOver;
        }
        else
        {
            (_phase, _member, _orphans, _mustWrite) = (Phase.Closing, new MemberId(_own!.Member), [], !_guards.IsEmpty);
        }

        _own = null;
    }

    public void Answered(SuccessionEffect effect, string? problem)
    {
        _gather = ReferenceEquals(effect, _gather) ? null : _gather;
        _retry = ReferenceEquals(effect, _retry) ? null : _retry;
        _isWindowOver |= ReferenceEquals(effect, _window);
        if (!ReferenceEquals(effect, _job) || effect is not SuccessionEffect.WriteRecord write)
        {
            return;
        }

        _job = null;
        if (problem is null)
        {
            _guards.NoteWritten(write.Record);
        }
        else if (_phase == Phase.Serving && _orphans.Length > 0)
        {
            (_mustWrite, _retry) = (true, Pause(SuccessionPause.Retry));
            _guards.NoteUnwritable();
        }
    }

    public void Advance(SuccessionFacts facts)
    {
        if (_phase is Phase.Absent or Phase.HandedOver || _job is not null)
        {
            return;
        }

        if (_phase == Phase.Serving)
        {
            Serve();
        }
        else if (IsLeft)
        {
            AwaitSuccessor(facts);
        }
        else if (!TryBeginWrite())
        {
            Close();
        }
    }

    private void Serve()
    {
        if (IsListed)
        {
            AdvanceGuards();
        }

        if (TryBeginWrite())
        {
            return;
        }

        if (_mustList && _gather is null)
        {
            _mustList = false;
            effects.Enqueue(_job = new SuccessionEffect.ListOrphans());
        }
        else if (IsLast && IsListed && !_guards.IsCalling)
        {
            _phase = Phase.HandedOver;
            if (_guards.IsOwnRegistered)
            {
                effects.Enqueue(new SuccessionEffect.OrphansKept(_orphans.Length, _own!.Process));
            }
        }
    }

    private void AdvanceGuards()
    {
        bool hasOrphans = _orphans.Length > 0;
        if (hasOrphans && (_retry is null || _guards.IsOwnUntried) && !_guards.TryRegisterOwn(mutations))
        {
            _retry = Pause(SuccessionPause.Retry);
        }

        bool keepsFormers = hasOrphans && !_guards.IsOwnRegistered;
        if (Mutants.IsOn(mutations, SuccessionMutations.FormerGuardReleasedEarly))
        {
            keepsFormers = false;
        }

        // The record drops the orphans first, or a kill would leave them without a guard.
        if (!_mustWrite)
        {
            _mustWrite = _guards.Release(keepsOwn: hasOrphans, keepsFormers);
        }
    }

    private void AwaitSuccessor(SuccessionFacts facts)
    {
        if (TryBeginWrite() || CanRestore(facts) || !TryReleaseAll())
        {
            return;
        }

        bool isGivenUp = IsGivenUp(facts);
        if (!isGivenUp && !_isWindowOver)
        {
            _window ??= Pause(SuccessionPause.ReplayWindow);
            return;
        }

        if (_orphans.Length > 0)
        {
            string reason = facts.IsForGood ? "lockd stops for good" : "this node has been down";
            effects.Enqueue(new SuccessionEffect.OrphansLost(_orphans.Length, reason));
        }

        Delete(mayHaveHolders: !isGivenUp);
    }

    private void Close()
    {
        if (IsLast)
        {
            _phase = Phase.HandedOver;
        }
        else if (TryReleaseAll())
        {
            Delete(mayHaveHolders: false);
        }
    }

    // A node that is down may get its next incarnation only when the guards are released, so that is not left to a join.
    private bool IsGivenUp(SuccessionFacts facts) =>
        facts.HasEndedWithNode(_member) || facts is { IsForGood: true, IsHandingOver: false };

    private bool TryReleaseAll()
    {
        _guards.Release(keepsOwn: false, keepsFormers: false);
        return _guards.IsEmpty;
    }

    private bool TryBeginWrite()
    {
        if (_mustWrite && _retry is null)
        {
            _mustWrite = false;
            effects.Enqueue(_job = new SuccessionEffect.WriteRecord(Record));
        }

        return _job is not null;
    }

    private void Delete(bool mayHaveHolders)
    {
        (_phase, _orphans) = (Phase.Absent, []);
        effects.Enqueue(new SuccessionEffect.DeleteRecord(mayHaveHolders));
    }

    private SuccessionEffect.Wait Pause(SuccessionPause pause)
    {
        SuccessionEffect.Wait wait = new(pause);
        effects.Enqueue(wait);
        return wait;
    }
}
