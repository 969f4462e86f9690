using Cluster.Client.Processes;
using Cluster.Locks.Hosting;
using Cluster.Membership;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>The shell of one lock space's <see cref="Succession"/>. It lasts through all members of this lockd.</summary>
internal sealed partial class SuccessionHost
{
    // Also guards the record of grants. Taken after a lock space's gate, never before.
    private readonly Lock _gate = new();
    private readonly Dictionary<HolderTicket, TaskCompletionSource<HolderTicket>> _unanswered = [];
    private readonly List<(Func<Succession, bool> Condition, TaskCompletionSource Met)> _watches = [];
    private readonly SuccessionContext _context;
    private readonly Action<SuccessionHost> _onDone;
    private readonly Succession _core;
    private SpaceRecord? _record;
    private bool _isStepping;
    private bool _isClosed;

    // The newest member, and the terms on which the next would restore its orphans.
    private ServedSpace? _space;
    private SpaceReplay? _terms;

    /// <param name="name">The lock space.</param>
    /// <param name="left">The member record that a former lockd has left.</param>
    /// <param name="hasGrants">Whether one has left a record of grants.</param>
    /// <param name="context">What all lock spaces share.</param>
    /// <param name="onDone">Called on a thread of the pool when <see cref="Succession.IsDone"/> has been true.</param>
    public SuccessionHost(
        string name, MemberRecord? left, bool hasGrants, SuccessionContext context, Action<SuccessionHost> onDone)
    {
        (Name, _context, _onDone) = (name, context, onDone);
        _calls = new HolderCalls(name, context.Membership, context.Logger);
        _record = hasGrants ? OpenRecord(newest: left?.Member ?? 0) : null;
        _core = new Succession(name, _record?.Grants, left) { Facts = context.Facts };
    }

    public string Name { get; }

    /// <summary>The newest member, also before lockd lists it as joined. Under <see cref="SuccessionContext.Placing"/>.</summary>
    public ServedSpace? Space => _space;

    /// <summary>Ends when the core knows that the newest member has ended. The next join waits for that.</summary>
    public Task Ending { get; private set; } = Task.CompletedTask;

    /// <inheritdoc cref="Succession.IsDone"/>
    public bool IsDone
    {
        get
        {
            lock (_gate)
            {
                return _core.IsDone;
            }
        }
    }

    /// <summary>Gives the core one input, and starts its effects.</summary>
    public T Step<T>(Func<Succession, T> input)
    {
        lock (_gate)
        {
            T result = input(_core);
            _core.Advance();
            CarryOutEffects();
            return result;
        }
    }

    /// <inheritdoc cref="Step{T}"/>
    public void Step(Action<Succession> input) => Step(core =>
    {
        input(core);
        return true;
    });

    /// <summary>The same, with the present facts. A session's inputs do without those.</summary>
    public void Decide(Action<Succession> input) => Step(core =>
    {
        core.Facts = _context.Facts;
        input(core);
    });

    /// <summary>A step that takes a ticket. Ends with the ticket's answer.</summary>
    public Task<HolderTicket> TakeAsync(Func<Succession, HolderTicket> take) => Step(core =>
    {
        TaskCompletionSource<HolderTicket> answered = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _unanswered.Add(take(core), answered);
        return answered.Task;
    });

    /// <summary>Not a step: it is on the path of a request, and has no effects.</summary>
    public void Wake(HolderTicket ticket)
    {
        lock (_gate)
        {
            _core.Registrations.Wake(ticket);
        }
    }

    /// <summary>Ends after the first step that leaves the core in this condition.</summary>
    public Task When(Func<Succession, bool> condition)
    {
        TaskCompletionSource met = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Decide(_ => _watches.Add((condition, met)));
        return met.Task;
    }

    /// <inheritdoc cref="GrantRecord.ProtectsUncounted"/>
    public bool ProtectsUncounted(HolderReport report) =>
        Step(_ => _record?.Grants.ProtectsUncounted(report.Member, report.Sender) == true);

    /// <summary>Tells the core which processes of unplaced sessions have ended.</summary>
    public void FindEndedProcesses()
    {
        // Not a step: that could start a join for a session whose process has ended.
        RecordedSession[] unplaced;
        lock (_gate)
        {
            unplaced = _record?.Unplaced ?? [];
        }

        HashSet<RecordedProcess> ended =
            [.. unplaced.Select(each => each.Process).Where(process => SpaceRecord.IdentityOf(process).HasEnded())];
        if (ended.Count > 0)
        {
            lock (_context.Placing)
            {
                Step(core => core.ProcessesEnded(ended));
            }
        }
    }

    /// <summary>
    /// For a member that has just joined, before any client uses it. Under <see cref="SuccessionContext.Placing"/>.
    /// </summary>
    public ServedSpace TakeOver(LockSpaceHost member, Func<HolderTickets, ServedSpace> serve, RestoredSessions restored)
    {
        OrphanGuard own = new(member.Id.Value, Environment.ProcessId, ProcessIdentity.Of(Environment.ProcessId)?.StartTicks ?? 0);
        SpaceRecord? record = null;
        MemberRecord? left = null;
        Decide(core =>
        {
            record = member.GroupMembership.TracksHolders ? _record ??= OpenRecord(newest: 0) : null;
            record?.Grants.WritesBriefly = member.GroupMembership.FeatureLevel >= SpaceRecord.BriefLevel;
            (_space, _terms) = (null, null);
            left = core.Joined(own, record?.Grants, _context.Replay.IsOffered(member));
        });

        IdleMarks marks = new(_context.Settings.ClientSocket, Name, member.Id, _context.Logger);
        ServedSpace space = serve(new HolderTickets(this, member.GroupMembership, record, marks));
        SpaceReplay? terms = _context.Replay.For(space);
        lock (member.Gate) // The first listing of the orphans must find them all.
        {
            Step(_ => (_space, _terms) = (space, terms));
            RestoreOrphans(member, terms, left);
            member.Users.Orphans.Changed = NoteOrphans;
            terms?.BarChanged = NoteOrphans;
            NoteOrphans();
        }

        Ending = WatchEndAsync(space, terms);
        if (record is not null)
        {
            restored.Restore(space, record);
        }

        return space;

        void NoteOrphans() => Step(core =>
        {
            if (_space?.Host == member)
            {
                core.OrphansChanged();
            }
        });
    }

    /// <summary>Leaves the files to the next lockd.</summary>
    public void Close()
    {
        Decide(core => core.Look());
        lock (_gate)
        {
            _isClosed = true;
            _record?.Close();
        }
    }

    private SpaceRecord? OpenRecord(ulong newest)
    {
        if (_context.Replay.Files.OpenGrants(Name) is not { } file)
        {
            return null;
        }

        GrantRecord grants = new(file, newest: new(newest));
        if (grants.WasDiscarded)
        {
            ReplayLog.GrantsDiscarded(_context.Logger, Name);
        }

        foreach (MemberId recorded in grants.Unplaced.Select(each => each.Name.Member).Append(grants.Member).Distinct())
        {
            _context.NoteRecorded(recorded);
        }

        Task grace = Task.Delay(grants.Unplaced.Count > 0 ? _context.Replay.Grace : TimeSpan.Zero, CancellationToken.None);
        return new SpaceRecord(Name, file, grants, _gate) { Grace = grace };
    }

    private void RestoreOrphans(LockSpaceHost member, SpaceReplay? terms, MemberRecord? left)
    {
        if (left is not { Orphans.Length: > 0 })
        {
            return;
        }

        string? refusal =
            terms is null ? "this lockd does not resume sessions in that lock space" : terms.RefusalNow(left.Member);
        if (refusal is not null)
        {
            ReplayLog.OrphansLost(_context.Logger, left.Orphans.Length, Name, refusal);
            return;
        }

        Array.ForEach(left.Orphans, orphan => member.Replay.RestoreOrphan(orphan, new(left.Member)));
        ReplayLog.OrphansRestored(_context.Logger, left.Orphans.Length, Name);
    }

    private async Task WatchEndAsync(ServedSpace space, SpaceReplay? terms)
    {
        await Task.Delay(Timeout.Infinite, space.Host.Loss.Token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        if (space.Host.Replay.IsReplayRejected)
        {
            terms?.SetBarred(true); // Else the next lockd would take the same locks, and end for the same reason.
        }

        OrphanGrant[] orphans = terms is { IsBarred: false } ? space.Host.Replay.OrphansAtEnd : [];
        Decide(core => core.MemberEnded(orphans, space.IsLeftUnused));
    }
}
