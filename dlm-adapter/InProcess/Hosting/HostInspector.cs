using System.Globalization;
using System.Text.Json;
using Cluster.Locks.Contract;
using Cluster.Locks.Inspection;
using Cluster.Locks.Mastering;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.Hosting;

/// <summary>Answers what operators ask of a member.</summary>
internal sealed partial class HostInspector(LockSpaceHost host, MemberNetwork network, MasteringPolicy policy, ILogger logger)
{
    /// <summary>Names the users that have locks here; null: this process is the only one. Called without the gate.</summary>
    public Func<string>? DescribeUsers { get; set; }

    /// <summary>Answers an order to end sessions, or its dry run; null: this member has no sessions.</summary>
    public Func<LockQuestion, EndedSessionsReport>? EndSessions { get; set; }

    /// <summary>For operators; null where notices have no deadline. Called under the gate.</summary>
    public Func<NoticeDeadlineReport>? ReportNotices { get; set; }

    /// <summary>Answers a <see cref="LockQuestion"/>.</summary>
    /// <exception cref="FormatException">The question makes no sense.</exception>
    public string Inspect(string text)
    {
        LockQuestion question = LockQuestion.Parse(text);
        InspectionJson json = InspectionJson.Default;
        return question.Topic switch
        {
            LockTopic.Member => JsonSerializer.Serialize(ReportMember(), json.LockMemberReport),
            LockTopic.PurgeOrphans or LockTopic.CountOrphans => JsonSerializer.Serialize(Purge(question), json.PurgeReport),
            LockTopic.Processes => JsonSerializer.Serialize(ReportProcesses(question.Locks ?? []), json.LockProcessReport),
            LockTopic.EndSessions or LockTopic.CountSessions => JsonSerializer.Serialize(
                EndSessions?.Invoke(question) ?? new EndedSessionsReport { Ended = 0, Held = 0 }, json.EndedSessionsReport),
            _ => JsonSerializer.Serialize(ReportResources(question), json.ResourcePage),
        };
    }

    /// <summary>All orphans, by resource.</summary>
    public IReadOnlyList<OrphanGrant> GetOrphans() => host.Replay.GetOrphanGrants() ?? [];

    /// <summary>Where the space stands. Never throws.</summary>
    public LockSpaceStatus GetStatus()
    {
        lock (host.Gate)
        {
            string waitsFor = host.Loss.Reason is { } reason ? $"nothing: {reason}" : WaitsFor();
            return new LockSpaceStatus(
                host.IsEnded ? Contract.LockSpaceState.Ended : (Contract.LockSpaceState)(int)host.Core.State,
                waitsFor,
                host.IsLeaseHeld,
                host.Core.Generation.Value,
                host.Core.Members.Count,
                ToStatus(host.Users.Counters, host.Core.Counters));
        }
    }

    private Contract.LockSpaceCounters ToStatus(HostCounters users, Mastering.LockSpaceCounters core) => new(
        users.Held, users.Waiting, users.Requests, users.Conversions, users.Granted, users.Refused, users.Notices,
        core.MessagesSent, core.MessagesReceived, users.MessagesRefused + network.Refused, users.Recoveries,
        core.DeadlockSearches, core.Deadlocks, core.TreesGiven, core.TreesTaken);

    private string WaitsFor()
    {
        string core = host.Core.WaitsFor(host.Now);
        string links = string.Join(
            "; ",
            host.Core.Members.Select(m => host.Port.TroubleWith(m.Id) is { } trouble
                ? $"link to member {m.Id.Value} on {m.NodeName}: {trouble}"
                : null).OfType<string>());
        return core.Length > 0 && links.Length > 0 ? $"{core} ({links})" : core;
    }

    private string? StaysFor()
    {
        if (!host.Leave.IsRequested)
        {
            return null;
        }

        int orphans = GetOrphans().Count;
        string[] reasons =
        [
            DescribeUsers is { } describe ? describe() : $"process {Environment.ProcessId}, which has not left yet",
            orphans == 0 ? "" : $"orphans ({orphans})",
        ];
        return string.Join(", ", reasons.Where(reason => reason.Length > 0));
    }

    private LockMemberReport ReportMember()
    {
        string? staysFor = StaysFor(); // not under the gate: it asks the users
        lock (host.Gate)
        {
            host.RecordGrants();
            LockSpaceStatus status = GetStatus();
            Mastering.LockSpaceCounters core = host.Core.Counters;
            return new LockMemberReport
            {
                Manager = policy == MasteringPolicy.Directory ? "in-process" : "lockd",
                State = status.State.ToString().ToLowerInvariant(),
                WaitsFor = status.WaitsFor.Length == 0 ? null : status.WaitsFor,
                LeaseHeld = status.LeaseHeld,
                Generation = status.Generation,
                Held = status.Counters.Held,
                Waiting = status.Counters.Waiting,
                Mastered = core.MasteredResources,
                MasteredLocks = core.MasteredLocks,
                Contended = host.Core.ContendedCount,
                DirectoryEntries = core.DirectoryEntries,
                TreesGiven = core.TreesGiven,
                TreesTaken = core.TreesTaken,
                TreesMoving = core.TreesMoving,
                Granted = status.Counters.Granted,
                Recoveries = status.Counters.Recoveries,
                Deadlocks = core.Deadlocks,
                Waits = new() { Counts = [.. host.Users.Counters.Waits.Counts], TotalMs = host.Users.Counters.Waits.TotalMs },
                StaysFor = staysFor,
                NoticeDeadlines = ReportNotices?.Invoke(),
            };
        }
    }

    private ResourcePage ReportResources(LockQuestion question)
    {
        lock (host.Gate)
        {
            host.RecordGrants();
            return question is { Name: null, Filter: ResourceFilter.Orphaned }
                ? ReportOrphans(ResourcePages.CursorOf(question)?[0], ResourcePages.LimitOf(question))
                : ResourcePages.Read(host.Core, question);
        }
    }

    // This member's own: its masters take them for locks like any other.
    private ResourcePage ReportOrphans(ResourceName? after, int limit)
    {
        ResourceReport[] found =
        [
            .. host.Users.Orphans.All.Where(orphan => after is null || orphan.Resource > after)
                .GroupBy(orphan => orphan.Resource)
                .Take(limit + 1)
                .Select(beside => new ResourceReport { Name = beside.Key.Text, Locks = [.. beside.Select(ReportOrphan)] }),
        ];
        return new ResourcePage
        {
            Resources = [.. found.Take(limit)],
            Next = found.Length > limit ? Uri.EscapeDataString(found[limit - 1].Name) : null,
        };
    }

    private LockReport ReportOrphan(HostedOrphan orphan) => new()
    {
        Id = host.Users.IdOf(orphan).ToString(),
        Member = host.Id.Value,
        State = "granted",
        Mode = orphan.Held!.Value.Mode.ToString(),
        Token = orphan.Held!.Value.Token.Value,
        Orphan = true,
    };

    // An operator's order, or its dry run.
    private PurgeReport Purge(LockQuestion order)
    {
        lock (host.Gate)
        {
            HostedOrphan[] unwanted =
            [
                .. host.Users.Orphans.All.Where(orphan => (order.Name is null || orphan.Resource.Text == order.Name)
                    && (order.Process is null || orphan.FormerProcess == order.Process)),
            ];
            foreach (HostedOrphan orphan in order.Topic == LockTopic.PurgeOrphans ? unwanted : [])
            {
                LogPurged(host.Name, host.Id.Value, orphan.Resource.Text, orphan.Grant.Mode, orphan.FormerProcess);
                host.Step(host.Users.Orphans, (orphans, _) => orphans.Purge(orphan));
            }

            return new PurgeReport(unwanted.Length);
        }
    }

    // A master knows only a lock's member, so each member names its own processes.
    private LockProcessReport ReportProcesses(IReadOnlyList<string> ids)
    {
        string prefix = $"{host.Id}/";
        Dictionary<string, HostedLock> found = [];
        lock (host.Gate)
        {
            foreach (string id in ids.Take(LockQuestion.MaxLocks).Where(id => id.StartsWith(prefix, StringComparison.Ordinal)))
            {
                if (ulong.TryParse(id.AsSpan(prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out ulong number)
                    && host.Users.Find(new LockId(host.Id, number)) is { } known)
                {
                    found[id] = known;
                }
            }
        }

        return new LockProcessReport { Processes = found.ToDictionary(each => each.Key, each => DescribeProcess(each.Value)) };
    }

    private static LockProcess DescribeProcess(HostedLock held) => held switch
    {
        IClientLock client => client.DescribeProcess(),
        HostedOrphan orphan => new() { Id = orphan.FormerProcess, Gone = true },
        _ => new() { Id = Environment.ProcessId, Command = AppDomain.CurrentDomain.FriendlyName },
    };

    [LoggerMessage(
        EventId = 4121,
        Level = LogLevel.Warning,
        Message = "Lock space {Space}, member {Member}: an operator has purged the orphan on {Resource} in {Mode}, "
            + "left by process {Process}")]
    private partial void LogPurged(string space, ulong member, string resource, LockMode mode, int process);
}
