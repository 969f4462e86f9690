using System.Globalization;
using System.Text.Json;
using Cluster.Client;
using Cluster.Linux;
using Cluster.Locks.Hosting;
using Cluster.Locks.Inspection;
using Cluster.Locks.Mastering;

namespace Cluster.Locks.LinuxKernel.Posix;

/// <summary>Answers operators' questions about POSIX locks.</summary>
internal sealed class PosixInspector(PosixHost host, ILease lease)
{
    /// <summary>Null when there is nothing to report.</summary>
    /// <exception cref="FormatException">The question makes no sense.</exception>
    public string? Answer(uint space, string text)
    {
        LockQuestion question = LockQuestion.Parse(text);
        return question.Topic switch
        {
            LockTopic.Member => JsonSerializer.Serialize(ReportMember(space), InspectionJson.Default.LockMemberReport),
            LockTopic.Resources when question.Filter != ResourceFilter.Orphaned =>
                JsonSerializer.Serialize(ReportResources(space, question), InspectionJson.Default.ResourcePage),
            LockTopic.Processes =>
                JsonSerializer.Serialize(ReportProcesses(space, question.Locks ?? []), InspectionJson.Default.LockProcessReport),
            _ => null,
        };
    }

    private static LockProcess Describe(int process) =>
        new() { Id = process, Command = BestEffort.ReadText($"/proc/{process}/comm")?.TrimEnd('\n') };

    private LockMemberReport ReportMember(uint space)
    {
        lock (host.Gate)
        {
            SpaceLedger? ledger = host.Core.LedgerOf(space);
            LockSpaceCore? ranges = host.Core.RangesOf(space);
            LockSpaceCounters counters = ranges?.Counters ?? default;
            string waitsFor = host.Stall
                ?? (ledger is null ? "an unmount on this node, which has lost its record of them"
                    : ranges is null ? "the start of the next generation"
                    : WaitsFor(space, ranges));
            return new LockMemberReport
            {
                Manager = "kernel",
                State = ranges is null ? "stopped" : waitsFor.Length > 0 ? "recovering" : "granting",
                WaitsFor = waitsFor.Length > 0 ? waitsFor : null,
                LeaseHeld = lease.IsHeld,
                Generation = ledger?.Generation.Value ?? 0,
                Held = ledger?.Held.Count ?? 0,
                Waiting = ledger?.Unanswered.Count ?? 0,
                Mastered = counters.MasteredResources,
                MasteredLocks = counters.MasteredLocks,
                Contended = ranges?.ContendedCount ?? 0,
                DirectoryEntries = counters.DirectoryEntries,
                Granted = ledger?.Grants ?? 0,
                Deadlocks = ledger?.Deadlocks ?? 0,
                Recoveries = 0, // the kernel's are counted
            };
        }
    }

    private string WaitsFor(uint space, LockSpaceCore ranges)
    {
        string waitsFor = ranges.WaitsFor(BootTime.Now);
        MemberPort port = host.Links[space].Port;
        string links = string.Join("; ", ranges.Members
            .Select(member => port.TroubleWith(member.Id) is { } trouble ? $"link to {member.NodeName}: {trouble}" : null)
            .OfType<string>());
        return waitsFor.Length > 0 && links.Length > 0 ? $"{waitsFor} ({links})" : waitsFor;
    }

    private ResourcePage ReportResources(uint space, LockQuestion question)
    {
        lock (host.Gate)
        {
            return host.Core.RangesOf(space) is { } ranges ? ResourcePages.Read(ranges, question) : new() { Resources = [] };
        }
    }

    private LockProcessReport ReportProcesses(uint space, IReadOnlyList<string> ids)
    {
        Dictionary<string, int> found = [];
        lock (host.Gate)
        {
            LockSpaceCore? ranges = host.Core.RangesOf(space);
            foreach (string id in ids.Take(LockQuestion.MaxLocks))
            {
                if (id.Split('/') is [string member, string number]
                    && member == ranges?.Self.ToString()
                    && ulong.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out ulong parsed)
                    && ranges!.RangeOf(new LockId(ranges.Self, parsed)) is { } terms)
                {
                    found[id] = terms.Process;
                }
            }
        }

        return new LockProcessReport { Processes = found.ToDictionary(each => each.Key, each => Describe(each.Value)) };
    }
}
