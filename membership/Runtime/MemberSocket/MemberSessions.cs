using Cluster.Client.Processes;
using Cluster.Membership.Protocol;
using Cluster.Membership;
using Microsoft.Extensions.Logging;

namespace Cluster.Runtime.MemberSocket;

/// <summary>All sessions, and the watch over their processes.</summary>
internal sealed class MemberSessions(IMemberHost host, ILogger logger) : IAsyncDisposable
{
    /// <summary>
    /// How often an attached client's process is looked at: its socket may have been inherited by a child that lives on.
    /// </summary>
    private static readonly TimeSpan s_attachedPause = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan s_detachedPause = TimeSpan.FromMilliseconds(20);

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly OwnedTasks _departures = new(logger);
    private readonly Dictionary<ulong, (MemberSession Session, Task Watch, ChangeNotifier Detached)> _sessions = [];

    /// <summary>The clients' processes.</summary>
    public int[] ProcessIds
    {
        get
        {
            lock (_gate)
            {
                return [.. _sessions.Values.Select(each => each.Session.Process.Id)];
            }
        }
    }

    /// <summary>Finds or makes the session of a client, and attaches a connection to it.</summary>
    /// <returns>The session, and the connection that it had; or a refusal.</returns>
    public (MemberSession? Session, MemberConnection? Before, string Refusal) Attach(
        ulong number, ProcessIdentity process, MemberConnection connection)
    {
        lock (_gate)
        {
            if (_sessions.TryGetValue(number, out var known))
            {
                bool isOther = known.Session.Process != process;
                if (isOther && !MemberHeirs.Of(host.Holders, known.Session).Contains(process))
                {
                    return (
                        null,
                        null,
                        $"client number {number:x} belongs to {known.Session.Process}; "
                        + "choose a random number for each client");
                }

                (bool attached, MemberConnection? before) = known.Session.Attach(connection);
                if (attached)
                {
                    if (isOther)
                    {
                        Install(known.Session, process);
                    }

                    return (known.Session, before, "");
                }
            }

            var end = new CancellationTokenSource();
            var session = new MemberSession(number, process, end.Token);
            session.Attach(connection);
            Watch(session, end);
            return (session, null, "");
        }
    }

    /// <summary>Makes the session that a client had with the former daemon, as one that has lost its connection.</summary>
    public void Restore(ulong number, ProcessIdentity process, IEnumerable<MemberSession.Stay> stays)
    {
        var end = new CancellationTokenSource();
        var session = new MemberSession(number, process, end.Token);
        foreach (MemberSession.Stay stay in stays)
        {
            session.BeginJoin();
            session.EndJoin(stay);
        }

        lock (_gate)
        {
            Watch(session, end);
        }
    }

    /// <summary>A connection is gone: from now on its process is watched closely.</summary>
    public void Detach(MemberSession session, MemberConnection connection)
    {
        if (!session.Detach(connection))
        {
            return;
        }

        lock (_gate)
        {
            if (_sessions.TryGetValue(session.Number, out var known) && known.Session == session)
            {
                known.Detached.Raise();
            }
        }
    }

    /// <summary>Stays of the present incarnation in words, for a stop that waits for them.</summary>
    public IReadOnlyList<string> Describe()
    {
        lock (_gate)
        {
            return [.. _sessions.Values.SelectMany(
                known => known.Session.Stays().Select(stay => $"member {stay.Member.Value} of {stay.Group} (process {known.Session.Process.Id})"))];
        }
    }

    /// <summary>How many memberships a user's processes have.</summary>
    public int StaysOf(uint user)
    {
        lock (_gate)
        {
            return _sessions.Values.Where(known => known.Session.User == user).Sum(known => known.Session.Stays().Count);
        }
    }

    /// <summary>Whether a member of this node has neither left nor been seen to end.</summary>
    public bool Has(MemberId member)
    {
        lock (_gate)
        {
            return _sessions.Values.Any(known => known.Session.Find(member) is not null);
        }
    }

    /// <summary>The process of such a member, if it has not asked to leave either. The replicated state may lag.</summary>
    public ProcessIdentity? ProcessOf(MemberId member)
    {
        lock (_gate)
        {
            return _sessions.Values.Select(known => known.Session)
                .FirstOrDefault(session => session.FindStaying(member) is not null)?.Process;
        }
    }

    /// <summary>
    /// The node is about to leave: ends the memberships of other programs, which would otherwise learn of it by a signal.
    /// A process that holds something for others is left its time, as are the cluster's own, which their units stop in order.
    /// </summary>
    public void AskToLeave()
    {
        lock (_gate)
        {
            foreach (MemberSession session in _sessions.Values.Select(known => known.Session))
            {
                if (session.Stays() is [var first, ..] stays && stays.All(stay => !stay.IsKernelHeld
                    && stay.Join is { Holders: null, GraceAfterExitMs: 0 } && !GroupKinds.IsOwn(stay.Join.Kind)))
                {
                    Client.Protocol.Ended ended =
                        new() { Incarnation = first.Incarnation.Value, Reason = "clusterd is stopping" };
                    session.Connection?.Post(new Client.Protocol.ServerMessage { Ended = ended });
                }
            }
        }
    }

    /// <summary>The connection over which a member can be reached; null when there is none.</summary>
    public MemberConnection? FindConnection(MemberId member)
    {
        lock (_gate)
        {
            return _sessions.Values.Select(known => known.Session.ConnectionOf(member)).FirstOrDefault(connection => connection is not null);
        }
    }

    /// <summary>A session has adopted a member.</summary>
    public void RemoveFromOthers(MemberSession adopter, MemberId member)
    {
        lock (_gate)
        {
            foreach (var known in _sessions.Values.Where(known => known.Session != adopter))
            {
                known.Session.Remove(member);
            }
        }
    }

    /// <summary>The incarnation changed: stays of former ones are over.</summary>
    public void RetainOnly(Incarnation incarnation)
    {
        MemberSession.Stay[] ended;
        lock (_gate)
        {
            ended = [.. _sessions.Values.SelectMany(known => known.Session.RetainOnly(incarnation))];
        }

        // The node rejoins without waiting for these holders, so nothing else would apply their policy or drop their records.
        foreach (MemberSession.Stay stay in ended.Where(each => each.Join.RequiredEvidence == Evidence.LeaseExpired))
        {
            _departures.Own(host.Holders.WaitAsync(stay.Member, static _ => Task.FromResult(true), _stop.Token));
        }
    }

    /// <summary>Takes a stay out of its group because its process has ended, or has left; the group goes on when its holders have let go.</summary>
    public async Task TakeOutAsync(MemberSession.Stay stay, Evidence evidence = Evidence.ProcessExited)
    {
        if (stay.IsKernelHeld)
        {
            // It stays, and counts as hung from the lack of reports until it is adopted.
            RuntimeLog.ControllerEnded(logger, stay.Join.KernelLockSpace, stay.Member.Value);
            return;
        }

        if (stay.Join.Reports && (stay.GraceAfterExit > TimeSpan.Zero || host.FeatureLevel < FeatureLevels.MemberHealth))
        {
            // It stays in its group for a while, and is not hung but gone.
            host.Report(new LocalMemberReport(stay.Group, stay.Member, "", Reports: false, [], []));
        }

        if (stay.Join.SummaryFile.Length > 0)
        {
            _departures.Own(FinalSummary.PublishAsync(host, stay, _stop.Token));
        }

        try
        {
            await Task.Delay(stay.GraceAfterExit, _stop.Token).ConfigureAwait(false);
            await host.Lease.WaitUntilResumedAsync(_stop.Token).ConfigureAwait(false);
            await host.Holders.WaitAsync(stay.Member, holders => NameHoldersAsync(stay, evidence, holders), _stop.Token).ConfigureAwait(false);
            await SubmitLeaveAsync(stay, evidence, []).ConfigureAwait(false);
            host.Memberships.Remove(stay.Member);
        }
        catch (Exception e) when (e is OperationCanceledException or RuntimeStoppedException)
        {
            // The daemon stops; its next life is asked about the process.
        }
    }

    /// <summary>Takes a stay out that has left before its holders let go; does not wait for them.</summary>
    public void TakeOutLater(MemberSession.Stay stay) => _departures.Own(TakeOutAsync(stay, Evidence.None));

    /// <summary>Stops watching.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        Task[] watches;
        lock (_gate)
        {
            watches = [.. _sessions.Values.Select(known => known.Watch)];
        }

        await Task.WhenAll(watches).ConfigureAwait(false);
        await _departures.AllAsync().ConfigureAwait(false);
        _stop.Dispose();
    }

    private Task<CommandOutcome> SubmitLeaveAsync(MemberSession.Stay stay, Evidence evidence, int[] holders) => host.SubmitAsync(
        new Command
        {
            RequiredLevel = holders.Length > 0 ? FeatureLevels.MemberHealth : 0,
            GroupLeave = new GroupLeave { Group = stay.Group, Member = stay.Member.Value, Evidence = evidence, Holders = { holders } },
        },
        _stop.Token);

    /// <returns>False while the cluster's feature level has no record of holders.</returns>
    private async Task<bool> NameHoldersAsync(MemberSession.Stay stay, Evidence evidence, int[] holders)
    {
        if (host.FeatureLevel >= FeatureLevels.MemberHealth)
        {
            await SubmitLeaveAsync(stay, evidence, holders).ConfigureAwait(false);
            return true;
        }

        // The others would wait for its part of a new generation, and be taken for late. Earlier releases know one way out of a
        // group that gives nothing away: expulsion.
        Client.Protocol.Snapshot snapshot = await host.SnapshotAsync(_stop.Token).ConfigureAwait(false);
        if (snapshot.Groups.FirstOrDefault(group => group.Name == stay.Group) is { Phase: (uint)GroupPhase.Starting } starting)
        {
            var expel = new GroupExpel { Group = stay.Group, Generation = starting.Generation, Member = stay.Member.Value };
            await host.SubmitAsync(new Command { RequiredLevel = FeatureLevels.Membership, GroupExpel = expel }, _stop.Token).ConfigureAwait(false);
        }

        return false;
    }

    private void Watch(MemberSession session, CancellationTokenSource end)
    {
        var detached = new ChangeNotifier();
        _sessions[session.Number] = (session, Task.Run(() => WatchAsync(session, detached, end)), detached);
    }

    private async Task WatchAsync(MemberSession session, ChangeNotifier detached, CancellationTokenSource end)
    {
        using CancellationTokenSource owned = end;
        try
        {
            bool told = false;
            while (!session.Process.HasEnded() || await LivesOnAsync(session, detached).ConfigureAwait(false))
            {
                Task change = detached.Next;
                bool attached = session.IsAttached;
                if (session.TryEndIdle())
                {
                    Forget(session);
                    return;
                }

                if (!attached && !told)
                {
                    // Right after a disconnect the process is usually about to end; only one that stays is worth a line.
                    await Task.Delay(s_detachedPause, _stop.Token).ConfigureAwait(false);
                    told = !session.Process.HasEnded() && !session.IsAttached;
                    if (told && session.Stays() is { Count: > 0 } stays)
                    {
                        RuntimeLog.MemberDetached(logger, session.Process.Id, Words(stays));
                    }

                    continue;
                }

                told &= !attached;
                TimeSpan pause = attached ? s_attachedPause : s_detachedPause;
                await Task.WhenAny(change, Task.Delay(pause, _stop.Token)).ConfigureAwait(false);
                _stop.Token.ThrowIfCancellationRequested();
            }

            IReadOnlyList<MemberSession.Stay> left = session.End();
            await end.CancelAsync().ConfigureAwait(false);
            Forget(session);
            if (left.Where(stay => !stay.IsKernelHeld).ToArray() is { Length: > 0 } removed)
            {
                RuntimeLog.MemberProcessEnded(logger, session.Process.Id, Words(removed));
            }

            foreach (MemberSession.Stay stay in left)
            {
                _departures.Own(TakeOutAsync(stay));
            }
        }
        catch (OperationCanceledException)
        {
            // The daemon stops.
        }
    }

    /// <summary>A session's process has ended. It lives on while its connection is open, or a recorded heir lives.</summary>
    private async Task<bool> LivesOnAsync(MemberSession session, ChangeNotifier detached)
    {
        for (TimeSpan pause = s_detachedPause; ; pause = s_attachedPause)
        {
            // Usually the connection has closed with the process, and only its reader is late.
            Task change = detached.Next;
            if (session.IsAttached)
            {
                await Task.WhenAny(change, Task.Delay(pause, _stop.Token)).ConfigureAwait(false);
                _stop.Token.ThrowIfCancellationRequested();
            }

            ProcessIdentity[] found = session.IsAttached && session.Process.HasEnded() ? MemberHeirs.Find(session) : [];
            ProcessIdentity[] heirs = [.. found.Where(heir => MemberHeirs.TryRecord(host.Holders, session, heir))];
            lock (_gate)
            {
                // An heir may have connected meanwhile.
                if (!session.Process.HasEnded())
                {
                    return true;
                }

                if (heirs.Concat(MemberHeirs.Of(host.Holders, session)).ToArray() is [var next, ..])
                {
                    Install(session, next);
                    return true;
                }
            }

            if (!session.IsAttached)
            {
                return false;
            }
        }
    }

    /// <summary>Makes an heir the process of a session.</summary>
    private void Install(MemberSession session, ProcessIdentity heir)
    {
        RuntimeLog.MemberInherited(logger, session.Process.Id, heir.Id, Words(session.Stays()));
        session.Process = heir;
        host.Memberships.NoteProcess(session);
        _departures.Own(MemberHeirs.PublishAsync(host, session, _stop.Token));
    }

    private void Forget(MemberSession session)
    {
        lock (_gate)
        {
            if (_sessions.TryGetValue(session.Number, out var known) && known.Session == session)
            {
                _sessions.Remove(session.Number);
            }
        }
    }

    private static string Words(IReadOnlyList<MemberSession.Stay> stays) =>
        string.Join(", ", stays.Select(stay => $"member {stay.Member.Value} of {stay.Group}"));
}
