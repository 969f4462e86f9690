using Cluster.Membership;

namespace Cluster.Locks.Hosting;

/// <summary>
/// Decides what becomes of the locks and holders of one node's members of one lock space, as each lockd follows the one before. A
/// client outlives its lockd, and may use its locks without noticing the restart. So the daemon keeps a <em>former member</em>
/// from being purged while it has a <see cref="Registration"/>, and the <em>present member</em> takes its locks over first.
/// <para>
/// Those locks have three sources: the record of grants (<see cref="FormerSessions"/>), the record of orphans
/// (<see cref="OrphanKeeper"/>), and a client's sealed replay, after which the client sends a <see cref="HolderReport"/>. All
/// pass <see cref="SuccessionFacts.RefusalToRestore"/>, and all are registered through <see cref="Registrations"/>.
/// </para>
/// <para>
/// Invariant: a lock that is in use has its holder registered for a member that has the lock and is not purged (S3). It holds
/// after every input and every effect, so lockd may be killed at any moment. No time enters it.
/// </para>
/// </summary>
internal sealed class Succession
{
    private readonly SuccessionMutations _mutations;
    private readonly FormerSessions _sessions;
    private readonly OrphanKeeper _orphans;
    private MemberId _present;
    private bool _hasContinued;
    private bool _mayJoin = true;
    private SuccessionEffect? _join;
    private SuccessionEffect? _poll;

    /// <summary>Starts from what former lockds have left. The first effects follow <see cref="Look"/>.</summary>
    public Succession(string space, GrantRecord? grants, MemberRecord? left, SuccessionMutations mutations = default)
    {
        _mutations = mutations;
        Registrations = new Registrations(Effects, mutations);
        _sessions = new FormerSessions(Registrations, mutations) { Record = grants };
        _orphans = new OrphanKeeper(space, Registrations, Effects, mutations);
        if (left is not null)
        {
            _orphans.Found(left);
        }
    }

    /// <summary>The shell takes them after each input.</summary>
    public Queue<SuccessionEffect> Effects { get; } = [];

    /// <summary>The inputs of sessions. Call <see cref="Advance"/> after each that takes or returns a ticket.</summary>
    public Registrations Registrations { get; }

    public SuccessionFacts Facts { get; set; }

    /// <summary>Whether a former member's holders may still have to be restored or released.</summary>
    public bool AwaitsHolders => _orphans.AwaitsHolders || CanRestoreSessions;

    /// <inheritdoc cref="OrphanKeeper.IsLeft"/>
    public bool HasLeftRecord => _orphans.IsLeft;

    /// <summary>Whether lockd may exit, after <see cref="HandOver"/> or the end of its member.</summary>
    public bool IsFinal => (_present == MemberId.None || _orphans.IsLast) && _orphans.IsFinal(Facts);

    /// <summary>It has no member, no file and no registration.</summary>
    public bool IsDone => _present == MemberId.None && _sessions.Record is null && _orphans.IsAbsent && Registrations.IsEmpty;

    // What the first member of this lockd could not restore, no later one can.
    private bool CanRestoreSessions => !_hasContinued && _sessions.CanRestore(Facts);

    private bool NeedsPoll =>
        Registrations.HasFailedReleases || _orphans.IsLeft || _sessions.HasWork
        || (_present == MemberId.None && _sessions.Record is not null);

    /// <summary>
    /// A member has joined. Before any client uses it, the shell restores the returned orphans and calls
    /// <see cref="OrphansChanged"/>, and it restores each unplaced session and calls <see cref="Protect"/>.
    /// </summary>
    /// <param name="own">The member, and this lockd's process.</param>
    /// <param name="grants">The record that it continues; null if its grants are not recorded.</param>
    /// <param name="isReplayed">Whether the next member would take its clients' replays and its orphans.</param>
    public MemberRecord? Joined(OrphanGuard own, GrantRecord? grants, bool isReplayed)
    {
        _present = new MemberId(own.Member);
        if (grants is not null)
        {
            (_sessions.Record, _hasContinued, grants.Member) = (grants, true, _present);
        }

        MemberRecord? left = _orphans.Joined(own, isReplayed);
        Advance();
        return left;
    }

    /// <summary>The present member has restored a session's locks. If the ticket fails, return it and call again.</summary>
    /// <param name="session">The session.</param>
    /// <param name="name">That member, and the session's process.</param>
    /// <param name="tracksOrigins">Whether the daemon can tell registrations apart by their origin.</param>
    public HolderTicket Protect(RecordedSession session, Registration name, bool tracksOrigins)
    {
        // The client does not know this member. Its report on this one must not release the session (S3), and its report on the
        // one that it knows must.
        MemberId origin = tracksOrigins ? session.Name.Member : MemberId.None;
        HolderTicket ticket = _sessions.Protect(session, name with { Process = name.Process with { Origin = origin } });
        Advance();
        return ticket;
    }

    /// <summary>If such a process has an heir, the daemon ignores its release and waits for that.</summary>
    public void ProcessesEnded(IReadOnlySet<RecordedProcess> ended)
    {
        _sessions.End(session => ended.Contains(session.Process));
        Advance();
    }

    /// <summary>Ends the unplaced sessions that a report names. The shell closes the placed ones.</summary>
    public void Reported(HolderReport report)
    {
        Registrations.Reported(report);
        _sessions.End(session => session.Process.IsSame(report.Sender) && report.Names(session.Name, session.Key));
        if (Mutants.IsOn(_mutations, SuccessionMutations.ReportCoversAll))
        {
            _sessions.End(session => session.Process.IsSame(report.Sender));
        }

        Advance();
    }

    public void OrphansChanged()
    {
        _orphans.Changed();
        Advance();
    }

    /// <summary>The answer to <see cref="SuccessionEffect.ListOrphans"/>.</summary>
    public void OrphansListed(SuccessionEffect listing, OrphanGrant[] orphans)
    {
        _orphans.Listed(listing, orphans);
        Advance();
    }

    /// <summary>The present member has ended. This comes before the next one's <see cref="Joined"/>.</summary>
    /// <param name="orphans">Those that it had then.</param>
    /// <param name="isUnused">It has left because it held nothing.</param>
    public void MemberEnded(OrphanGrant[] orphans, bool isUnused)
    {
        _orphans.MemberEnded(orphans, isForGood: isUnused || Facts.IsForGood || Facts.HasEndedWithNode(_present));
        _present = MemberId.None;
        Advance();
    }

    /// <summary>lockd is about to exit, and leaves its orphans and their guard to the next.</summary>
    public void HandOver()
    {
        _orphans.HandOver();
        Look();
    }

    /// <summary>An effect has ended.</summary>
    /// <param name="effect">The instance that <see cref="Effects"/> had.</param>
    /// <param name="problem">Why it has failed; null if it has not.</param>
    public void Answered(SuccessionEffect effect, string? problem = null)
    {
        if (ReferenceEquals(effect, _poll))
        {
            _poll = null;
            Look();
            return;
        }

        if (effect is SuccessionEffect.Call call)
        {
            Registrations.Answered(call, problem);
        }

        _join = ReferenceEquals(effect, _join) ? null : _join;
        _orphans.Answered(effect, problem);
        Advance();
    }

    /// <summary>Repeats what has failed, and acts on the present <see cref="Facts"/>.</summary>
    public void Look()
    {
        _mayJoin = _join is null;
        _sessions.LookAgain();
        Registrations.RepeatReleases();
        Advance();
    }

    /// <summary>Does whatever has become due.</summary>
    public void Advance()
    {
        while (Registrations.Answers.TryDequeue(out HolderTicket? ticket))
        {
            _sessions.Answered(ticket);
            Effects.Enqueue(new SuccessionEffect.Resume(ticket));
        }

        _sessions.Advance();
        _orphans.Advance(Facts);

        // An empty record still shows the next lockd that this one's sessions hold nothing.
        if (_present == MemberId.None && !Facts.IsHandingOver && _sessions.IsUnused)
        {
            _sessions.Record = null;
            Effects.Enqueue(new SuccessionEffect.DeleteGrants());
        }

        JoinIfNeeded();
        if (_poll is null && NeedsPoll)
        {
            Effects.Enqueue(_poll = new SuccessionEffect.Wait(SuccessionPause.Poll));
        }
    }

    // Orphans and paused clients do not ask for their lock space, and the other members wait for them (L6).
    private void JoinIfNeeded()
    {
        if (Mutants.IsOn(_mutations, SuccessionMutations.JoinOnlyForClients))
        {
            return;
        }

        if (_mayJoin && !Facts.IsStopping && (_orphans.CanRestore(Facts) || CanRestoreSessions))
        {
            _mayJoin = false;
            Effects.Enqueue(_join = new SuccessionEffect.Join(IsForOrphans: _orphans.CanRestore(Facts)));
        }
    }
}
