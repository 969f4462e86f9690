using Cluster.Client;
using Cluster.Client.Processes;
using Cluster.Client.Protocol;
using Cluster.Linux;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime.Processes;
using Cluster.Runtime.Restarts;
using Microsoft.Extensions.Logging;

namespace Cluster.Runtime.MemberSocket;

/// <summary>Carries out the requests of clients as commands.</summary>
internal sealed class MemberRequests(
    IMemberHost host, MemberSessions sessions, MemberResumption resumption, KernelMembers kernel, ILogger logger)
{
    private const int MaxEndpointLength = 512;
    private const int MaxFingerprintLength = 128;
    private const int MaxAdmissionLength = 4096;
    private const int MaxReported = 1024;

    /// <summary>
    /// Joins a group. Not bound to the connection: once the command is under way the process may be a member, connected or not. Until then it ends with the process: nobody is to wait for who
    /// died while there was no quorum.
    /// </summary>
    /// <param name="session">Whose stay it becomes.</param>
    /// <param name="join">What was asked.</param>
    /// <param name="stopping">Signalled when the daemon stops.</param>
    /// <exception cref="OperationCanceledException">The daemon stops, or the process ended before anybody was asked.</exception>
    public async Task<RequestResult> JoinAsync(MemberSession session, JoinGroup join, CancellationToken stopping)
    {
        if (join.Endpoint.Length > MaxEndpointLength || !Enum.IsDefined(join.RequiredEvidence) || !Enum.IsDefined(join.LateMember))
        {
            return Refused(
                join.Request,
                $"group {join.Group} can't be joined like this: an endpoint has at most {MaxEndpointLength} characters, and the required "
                + "evidence and the action for late members must be ones that this release supports");
        }

        if (join.KeyFingerprint.Length > MaxFingerprintLength || join.Admission.Length > MaxAdmissionLength
            || !Enum.IsDefined((LateHolder)(join.Holders?.Action ?? 0)))
        {
            return Refused(
                join.Request,
                $"group {join.Group} can't be joined like this: a key's fingerprint has at most {MaxFingerprintLength} characters, an "
                + $"admission question {MaxAdmissionLength}, and the action for late holders must be one that this release supports");
        }

        if (!GroupKinds.IsWellFormed(join.Kind, join.RequiresKind))
        {
            return Refused(join.Request, $"group {join.Group} can't be joined like this: {GroupKinds.Rule}");
        }

        if (join.Group == ServiceNames.SupervisorGroup && host.FeatureLevel < FeatureLevels.Tolerance)
        {
            return Refused(join.Request, ServiceNames.NeedsLevel);
        }

        // Members get it the way that they get operators' orders, such as to end a session. Those are JSON objects.
        if (join.Admission is [char first, ..] && !char.IsAsciiLetter(first))
        {
            return Refused(
                join.Request,
                $"group {join.Group} can't be joined like this: an admission question must begin with a letter, so that no member "
                + "takes it for an operator's order");
        }

        session.BeginJoin();
        MemberSession.Stay? stay = null;
        try
        {
            (CommandOutcome outcome, Incarnation incarnation) = await SubmitJoinAsync(session, join, stopping).ConfigureAwait(false);
            if (outcome.Accepted)
            {
                stay = MemberSession.Stay.Of(join, new MemberId(outcome.Id), incarnation);
                resumption.Adopt(stay.Member);
                if (join.Adopts)
                {
                    sessions.RemoveFromOthers(session, stay.Member);
                }

                host.Memberships.Add(session, stay);
                host.Report(new LocalMemberReport(join.Group, stay.Member, join.KeyFingerprint, join.Reports, [], []) { Kind = join.Kind });
                RuntimeLog.MemberJoined(logger, session.Process.Id, join.Group, stay.Member.Value);
            }

            return new RequestResult
            {
                Request = join.Request,
                Accepted = outcome.Accepted,
                Detail = outcome.Detail,
                Member = outcome.Accepted ? outcome.Id : 0,
                Incarnation = incarnation.Value,
                AdoptedAt = outcome.Accepted && join.Adopts ? outcome.Index : 0,
                TracksOrigins = host.FeatureLevel >= FeatureLevels.Tolerance,
            };
        }
        finally
        {
            bool isUnheardOf = stay is not null && KernelMembers.IsUnheardOf(session, stay);
            if (!session.EndJoin(stay))
            {
                // It never knew that it was a member, so it held nothing.
                await sessions.TakeOutAsync(stay! with { GraceAfterExit = TimeSpan.Zero }).ConfigureAwait(false);
            }

            if (isUnheardOf)
            {
                await kernel.UndoAsync(stay!, stopping).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Acknowledges a generation. One that is over, or acknowledged before, needs no answer but yes.</summary>
    public async Task<RequestResult> AcknowledgeAsync(MemberSession session, Acknowledge acknowledge, CancellationToken cancellation)
    {
        if (FindLive(session, acknowledge.Member) is not { } stay)
        {
            return Refused(
                acknowledge.Request,
                $"member {acknowledge.Member} does not belong to this client in the node's current incarnation; "
                + "join again");
        }

        var command = new Command
        {
            GroupAck = new GroupAck { Group = stay.Group, Generation = acknowledge.Generation, Member = stay.Member.Value },
        };
        CommandOutcome outcome = await host.SubmitAsync(command, cancellation).ConfigureAwait(false);
        return new RequestResult
        {
            Request = acknowledge.Request,
            Accepted = outcome.Code is OutcomeCode.Accepted or OutcomeCode.Stale,
            Detail = outcome.Detail,
        };
    }

    /// <summary>Publishes a member's lock summary.</summary>
    public async Task<RequestResult> SummarizeAsync(MemberSession session, Summarize asked, CancellationToken cancellation)
    {
        if (host.FeatureLevel < FeatureLevels.Summaries || FindLive(session, asked.Member) is not { } stay)
        {
            return Refused(asked.Request, "a lock summary needs feature level 13, and a present member of this client");
        }

        if (asked.Summary.Length > 0 && LockSummary.Decode(asked.Summary) is null)
        {
            return Refused(asked.Request, "that is not the text of a lock summary; make it with LockSummary.Encode");
        }

        GroupSummarize next = new() { Group = stay.Group, Member = asked.Member, Serial = asked.Serial, Summary = asked.Summary };
        CommandOutcome outcome = await host.SubmitAsync(new() { GroupSummarize = next }, cancellation).ConfigureAwait(false);
        return new RequestResult { Request = asked.Request, Accepted = outcome.Accepted, Detail = outcome.Detail };
    }

    /// <summary>Passes on whom a member waits for.</summary>
    public void Report(MemberSession session, Report report)
    {
        if (report.Member == 0)
        {
            host.Heard(session);
        }
        else if (FindLive(session, report.Member) is { Join.Reports: true } stay)
        {
            host.Report(new LocalMemberReport(
                stay.Group, stay.Member, stay.Join.KeyFingerprint, Reports: true, Sorted(report.Unreachable), Sorted(report.Awaited))
            {
                Kind = stay.Join.Kind,
                TakesInterim = stay.Join.TakesInterim,
            });
        }

        static ulong[] Sorted(IEnumerable<ulong> members) => [.. members.Distinct().Order().Take(MaxReported)];
    }

    /// <summary>Adds, releases or evicts a holder. May wait for the disk.</summary>
    public RequestResult ChangeHolder(MemberSession session, PeerCredentials client, ChangeHolder change)
    {
        uint user = client.User;
        var member = new MemberId(change.Member);
        var origin = new MemberId(change.Origin);
        var named = new ProcessIdentity(change.ProcessId, change.ProcessStart);
        ProcessIdentity[] found = PidNamespace.Find(client.Process, named);
        if (found.Length == 0 && change is { Change: Client.Protocol.ChangeHolder.Types.Change.Release, LingerMs: > 0 })
        {
            found = host.Holders.FindEnded(member, named.StartTicks);
        }

        TimeSpan linger = TimeSpan.FromMilliseconds(change.LingerMs);
        string foreign = $"member {member.Value} belongs to another user; only that user or root may change its holders";
        string ended = $"member {member.Value} can't take a holder: it joined without a holder policy, or its membership has ended";
        string? refusal = change.Change switch
        {
            Client.Protocol.ChangeHolder.Types.Change.Add => Add(),
            Client.Protocol.ChangeHolder.Types.Change.Release when change.Member == 0 => ReleaseByHeir(),
            Client.Protocol.ChangeHolder.Types.Change.Release when Holder.IsGuardLinger(linger) =>
                Each(process => host.Holders.TryReleaseGuard(member, process, user)),
            Client.Protocol.ChangeHolder.Types.Change.Release =>
                Each(process => host.Holders.TryRelease(member, process, user, origin)),
            Client.Protocol.ChangeHolder.Types.Change.Evict =>
                Each(process => host.Holders.TryEvict(member, process, user, origin)),
            Client.Protocol.ChangeHolder.Types.Change.MarkIdle => MarkIdle(),
            _ => "this daemon does not know that change of a holder; upgrade it",
        };
        return new RequestResult { Request = change.Request, Accepted = refusal is null, Detail = refusal ?? "" };

        // Only the one that was meant is among the member's holders. One that has ended is dropped without a request.
        string? Each(Predicate<ProcessIdentity> apply) => Array.TrueForAll(found, apply) ? null : foreign;

        string? MarkIdle() => Rules() is not null && found is [var idle]
            && host.Holders.TryMarkIdle(member, idle, new IdleMark(change.MarkFile, change.MarkOffset, change.MarkNonce))
                ? null
                : $"clusterd can't use that idle mark for {named}; release the process instead";

        string? ReleaseByHeir()
        {
            Array.ForEach(found, heir => host.Holders.ReleaseByHeir(heir, user));
            return null;
        }

        string? Add()
        {
            if (Rules() is not { } rules)
            {
                return ended;
            }

            if (found is not [var process])
            {
                return $"clusterd can't identify {named}, and would miss its exit: it has exited, or runs in another time namespace";
            }

            var policy = new HolderPolicy((LateHolder)rules.Action, TimeSpan.FromMilliseconds((long)Math.Min(rules.TimeoutMs, int.MaxValue)));

            Holder holder = new(member, process, user, KillableGroup(client), policy)
            {
                Linger = linger,
                Origin = origin,
                Heir = change.HeirStart == 0 ? null : Holder.HeirOf(process, change.HeirStart),
            };

            // If the stay ended meanwhile, its holders may have been counted without this one.
            return host.Holders.Add(holder) ?? (Rules() is null ? ended : null);
        }

        HolderRules? Rules() => session.FindStaying(member) is { } stay && stay.Incarnation == host.Lease.Current.Incarnation ? stay.Join.Holders : null;
    }

    /// <summary>Leaves a group; a stay that is over already is left too.</summary>
    public async Task<RequestResult> LeaveAsync(MemberSession session, LeaveGroup leave, CancellationToken cancellation)
    {
        var member = new MemberId(leave.Member);
        MemberHeirs.Release(host.Holders, session, member);
        if (FindLive(session, leave.Member) is { } stay)
        {
            session.BeginLeave(member);
            if (host.Holders.Living(member).Length > 0)
            {
                host.Memberships.MarkLeft(member);
                session.Remove(member);
                sessions.TakeOutLater(stay);

                // Should the incarnation end first, only the holders are left to be waited for.
                host.DeclareExit(member, session.Process);
                return new RequestResult { Request = leave.Request, Accepted = true };
            }

            var command = new Command { GroupLeave = new GroupLeave { Group = stay.Group, Member = leave.Member } };
            if (stay.IsKernelHeld)
            {
                (command.GroupLeave.Nonce, command.GroupLeave.Value) = (leave.Nonce, leave.Value);
            }

            CommandOutcome outcome = await host.SubmitAsync(command, cancellation).ConfigureAwait(false);
            if (outcome.Code == OutcomeCode.Conflict)
            {
                return Refused(leave.Request, outcome.Detail);
            }

            host.Memberships.Remove(member);
            session.Remove(member);
            if (outcome.Accepted)
            {
                RuntimeLog.MemberLeft(logger, session.Process.Id, stay.Group, member.Value);
                return new RequestResult { Request = leave.Request, Accepted = true };
            }
        }
        else if (await kernel.RefusalOfStrayAsync(leave, cancellation).ConfigureAwait(false) is { } refusal)
        {
            return Refused(leave.Request, refusal);
        }

        // The stay belongs to a former life. Its process has just said that it holds nothing any more, so nobody need wait for its end.
        host.DeclareExit(member, session.Process);
        return new RequestResult { Request = leave.Request, Accepted = true };
    }

    /// <summary>Passes a request to restart on to the daemon. The group that opens this socket is no administrator.</summary>
    public async Task<RequestResult> RestartAsync(PeerCredentials client, Restart restart)
    {
        RestartRefusal? refusal = client.User != 0 && client.User != Libc.geteuid() ? new("only root and the daemon's user may ask for that")
            : host.RestartInPlace is { } ask ? await Task.Run(() => ask(restart.IsDry)).ConfigureAwait(false)
            : new("this program does not restart in place");
        return new RequestResult
        {
            Request = restart.Request,
            Accepted = refusal is null,
            Detail = refusal?.Reason ?? "",
            IsTemporary = refusal is { IsTemporary: true },
        };
    }

    /// <summary>
    /// The group whose processes the daemon kills on a member's word. A user can make any of its groups the effective one (sg(1)),
    /// so a shared group, such as that of all lock managers, would let it have other users' processes killed.
    /// </summary>
    internal static uint KillableGroup(PeerCredentials client) =>
        UserDatabase.IsOwnGroup(client.User, client.Group) ? client.Group : UserDatabase.NoGroup;

    /// <summary>lockd of release 0.6.0 always asked for a grace period, and knew none of the later options.</summary>
    private static bool MayBeFirstLockd(JoinGroup join) =>
        join is { GraceAfterExitMs: > 0, Reports: false, Holders: null, KeyFingerprint: "", Admission: "", TakesInterim: false }
        && join.Endpoint.Contains(':', StringComparison.Ordinal);

    private MemberSession.Stay? FindLive(MemberSession session, ulong member) =>
        session.Find(new MemberId(member)) is { } stay && stay.Incarnation == host.Lease.Current.Incarnation ? stay : null;

    private static RequestResult Refused(ulong request, string detail) => new() { Request = request, Detail = detail };

    private async Task<(CommandOutcome Outcome, Incarnation Incarnation)> SubmitJoinAsync(
        MemberSession session, JoinGroup join, CancellationToken stopping)
    {
        using var wanted = CancellationTokenSource.CreateLinkedTokenSource(stopping, session.ProcessEnded);
        await resumption.Done.WaitAsync(wanted.Token).ConfigureAwait(false);
        while (true)
        {
            Incarnation incarnation = await host.Lease.WaitForIncarnationAsync(wanted.Token).ConfigureAwait(false);
            ProcessIdentity? former = join.Adopts ? await kernel.FindControllerAsync(join.Group, incarnation, wanted.Token).ConfigureAwait(false) : null;
            string? objection = former is { } rival && rival != session.Process && !rival.HasEnded()
                ? $"it is still controlled by process {rival.Id}; stop that first"
                : !join.Adopts && join.Admission.Length > 0
                    ? await host.FindObjectionAsync(session, join, wanted.Token).ConfigureAwait(false)
                    : null;
            if (objection is not null)
            {
                return (new CommandOutcome(OutcomeCode.Conflict, 0, 0, $"group {join.Group} can't be joined: {objection}"), incarnation);
            }

            var command = new GroupJoin
            {
                Group = join.Group,
                Node = host.Self.Id.Value,
                Incarnation = incarnation.Value,
                Endpoint = join.Endpoint,
                Nonce = join.Nonce,
                RequiredEvidence = join.RequiredEvidence,
                AckDeadlineMs = join.AckDeadlineMs,
                LateMember = join.LateMember,
                Kind = join.Kind,
                RequiresKind = join.RequiresKind,
                IsStranger = host.FeatureLevel >= FeatureLevels.Rules && join.Kind.Length == 0 && !MayBeFirstLockd(join),
                TakesInterim = join.TakesInterim,
                KernelLockSpace = join.KernelLockSpace,
                Adopts = join.Adopts,
                FormerProcessId = former?.Id ?? 0,
                FormerProcessStart = former?.StartTicks ?? 0,
                KeyFingerprint = join.KeyFingerprint,
                Reports = join.Reports,
                ProcessId = session.Process.Id,
                ProcessStart = session.Process.StartTicks,
            };
            CommandOutcome outcome = await host.SubmitAsync(
                new Command { GroupJoin = command }, stopping, session.ProcessEnded).ConfigureAwait(false);

            // The adoption of a controller that has died since may have been decided first. If it lives, the next round refuses.
            if (join.Adopts && outcome.Code == OutcomeCode.Conflict
                && await kernel.FindControllerAsync(join.Group, incarnation, wanted.Token).ConfigureAwait(false) != former)
            {
                continue;
            }

            if (outcome.Code != OutcomeCode.Stale || host.Lease.Current.Incarnation == incarnation)
            {
                return (outcome, incarnation);
            }
        }
    }
}
