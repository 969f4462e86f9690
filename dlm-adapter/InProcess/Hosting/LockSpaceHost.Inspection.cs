using System.Text.Json;
using Cluster.Locks.Contract;
using Cluster.Locks.Inspection;
using Cluster.Locks.Mastering;

namespace Cluster.Locks.Hosting;

/// <content>Answers what operators ask.</content>
internal sealed partial class LockSpaceHost
{
    /// <summary>Answers a <see cref="LockQuestion"/>.</summary>
    /// <exception cref="FormatException">The question makes no sense.</exception>
    private string Inspect(string text)
    {
        LockQuestion question = LockQuestion.Parse(text);
        return question.Topic switch
        {
            LockTopic.Member => JsonSerializer.Serialize(ReportMember(), InspectionJson.Default.LockMemberReport),
            LockTopic.PurgeOrphans => JsonSerializer.Serialize(new PurgeReport(PurgeOrphans(question.Name, question.Process)), InspectionJson.Default.PurgeReport),
            LockTopic.CountOrphans => JsonSerializer.Serialize(new PurgeReport(CountOrphans(question.Name, question.Process)), InspectionJson.Default.PurgeReport),
            LockTopic.Processes => JsonSerializer.Serialize(ReportProcesses(question.Locks ?? []), InspectionJson.Default.LockProcessReport),
            LockTopic.EndSessions or LockTopic.CountSessions => JsonSerializer.Serialize(
                EndSessions?.Invoke(question) ?? new EndedSessionsReport { Ended = 0, Held = 0 }, InspectionJson.Default.EndedSessionsReport),
            _ => JsonSerializer.Serialize(ReportResources(question), InspectionJson.Default.ResourcePage),
        };
    }

    private LockMemberReport ReportMember()
    {
        string? staysFor = StaysFor(); // not under the gate: it asks the users
        lock (_gate)
        {
            RecordGrants();
            LockSpaceStatus status = GetStatus();
            Mastering.LockSpaceCounters core = _core.Counters;
            return new LockMemberReport
            {
                Manager = _options.Policy == MasteringPolicy.Directory ? "in-process" : "lockd",
                State = status.State switch
                {
                    Contract.LockSpaceState.Stopped => "stopped",
                    Contract.LockSpaceState.Recovering => "recovering",
                    Contract.LockSpaceState.Granting => "granting",
                    _ => "ended",
                },
                WaitsFor = status.WaitsFor.Length == 0 ? null : status.WaitsFor,
                LeaseHeld = status.LeaseHeld,
                Generation = status.Generation,
                Held = status.Counters.Held,
                Waiting = status.Counters.Waiting,
                Mastered = core.MasteredResources,
                MasteredLocks = core.MasteredLocks,
                Contended = _core.ContendedCount,
                DirectoryEntries = core.DirectoryEntries,
                TreesGiven = core.TreesGiven,
                TreesTaken = core.TreesTaken,
                TreesMoving = core.TreesMoving,
                Granted = status.Counters.Granted,
                Recoveries = status.Counters.Recoveries,
                Deadlocks = core.Deadlocks,
                Waits = _counters.Waits.ToReport(),
                StaysFor = staysFor,
                NoticeDeadlines = ReportNotices?.Invoke(),
            };
        }
    }

    private ResourcePage ReportResources(LockQuestion question)
    {
        lock (_gate)
        {
            RecordGrants();
            return question is { Name: null, Filter: ResourceFilter.Orphaned }
                ? ReportOrphans(ResourcePages.CursorOf(question)?[0], ResourcePages.LimitOf(question))
                : ResourcePages.Read(_core, question);
        }
    }

    // This member's own: its masters take them for locks like any other.
    private ResourcePage ReportOrphans(ResourceName? after, int limit)
    {
        ResourceName[] names = [.. _orphans.Keys.Where(name => after is null || name > after).Order().Take(limit + 1)];
        return new ResourcePage
        {
            Resources =
            [
                .. names.Take(limit).Select(name => new ResourceReport { Name = name.Text, Locks = [.. _orphans[name].Select(ReportOrphan)] }),
            ],
            Next = names.Length > limit ? Uri.EscapeDataString(names[limit - 1].Text) : null,
        };
    }

    private static LockReport ReportOrphan(HostedOrphan orphan) => new()
    {
        Id = orphan.Id.ToString(),
        Member = orphan.Id.Owner.Value,
        State = "granted",
        Mode = orphan.Held!.Value.Mode.ToString(),
        Token = orphan.Held!.Value.Token.Value,
        Orphan = true,
    };
}
