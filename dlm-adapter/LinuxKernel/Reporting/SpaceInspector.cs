using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Cluster.Linux;
using Cluster.Locks.Inspection;

namespace Cluster.Locks.LinuxKernel.Reporting;

/// <summary>Answers operators' questions about one lock space: the kernel's locks and the POSIX locks together.</summary>
/// <param name="space">The kernel's name for the lock space.</param>
/// <param name="root">Stands for <c>/</c>.</param>
/// <param name="status">The controller's present view.</param>
/// <param name="posix">Answers the same questions about POSIX locks; null, or a null answer, if there are none.</param>
internal sealed class SpaceInspector(string space, string root, Func<SpaceStatus> status, Func<string, string?>? posix = null)
{
    /// <summary>Keeps an answer within the member protocol's limit.</summary>
    private const int MaxLocksInPage = 1_500;

    // A cursor is one of these, then the place in that list.
    private const char KernelCursor = 'k';
    private const char PosixCursor = 'p';

    private readonly KernelLockReader _locks =
        new(Path.Combine(root, "sys/kernel/debug/dlm", $"{space}_all"), TimeProvider.System);

    /// <summary>Answers a <see cref="LockQuestion"/>. Thread-safe. It reads sysfs and debugfs, so it may block.</summary>
    /// <exception cref="FormatException">The question or its cursor is invalid.</exception>
    /// <exception cref="NotSupportedException">It is an order: only the kernel releases its locks.</exception>
    public string Answer(string question)
    {
        LockQuestion asked = LockQuestion.Parse(question);
        InspectionJson json = InspectionJson.Default;
        return asked.Topic switch
        {
            LockTopic.Member => JsonSerializer.Serialize(ReportMember(asked), json.LockMemberReport),
            LockTopic.Resources => JsonSerializer.Serialize(ReportResources(asked), json.ResourcePage),
            LockTopic.Processes => JsonSerializer.Serialize(ReportProcesses(asked), json.LockProcessReport),
            _ => throw new NotSupportedException(
                "the kernel's locks can't be released from outside; end the process, or unmount the file system"),
        };
    }

    private LockMemberReport ReportMember(LockQuestion asked)
    {
        KernelLockTable table = _locks.Read();
        LockMemberReport? other = AskPosix(asked, InspectionJson.Default.LockMemberReport);
        SpaceStatus now = status();
        string? recovery = !now.IsRunning ? null
            : KernelRecovery.WaitsFor(Path.Combine(root, "sys/kernel/dlm", space), now)
                ?? (other?.WaitsFor is { } wait ? $"POSIX locks: {wait}" : null);
        KernelLock[] own = [.. table.Resources.SelectMany(each => each.Locks).Where(each => each.IsLocal)];
        KernelResource[] mastered = [.. table.Resources.Where(each => each.IsMastered)];
        return new LockMemberReport
        {
            Manager = "kernel",
            State = now.IsEnded ? "ended" : !now.IsRunning ? "stopped" : recovery is null ? "granting" : "recovering",
            WaitsFor = now.IsRunning ? recovery : now.WaitsFor,
            Omitted = table.Omitted,
            LeaseHeld = now.LeaseHeld,
            Generation = now.Generation,
            Recoveries = now.Recoveries,
            Held = own.Count(each => each.Holds is not null) + (other?.Held ?? 0),
            Waiting = own.Count(each => each.Wants is not null) + (other?.Waiting ?? 0),
            Mastered = mastered.Length + (other?.Mastered ?? 0),
            MasteredLocks = mastered.Sum(each => each.Locks.Count) + (other?.MasteredLocks ?? 0),
            Contended = mastered.Count(each => each.IsContended) + (other?.Contended ?? 0),

            // The kernel counts none of these.
            DirectoryEntries = other?.DirectoryEntries ?? 0,
            Granted = other?.Granted ?? 0,
            Deadlocks = other?.Deadlocks ?? 0,
            Waits = other?.Waits,
        };
    }

    private ResourcePage ReportResources(LockQuestion asked)
    {
        int limit = Math.Clamp(asked.Limit, 1, LockQuestion.MostResources);
        if (asked.Filter == ResourceFilter.Orphaned)
        {
            return new ResourcePage { Resources = [], Omitted = "orphans, which the kernel lists among the other locks" };
        }

        if (asked.After is [PosixCursor, .. string place])
        {
            return PosixPage(asked with { After = place.Length == 0 ? null : place, Limit = limit });
        }

        KernelLockTable table = _locks.Read();
        SpaceStatus now = status();
        List<ResourceReport> found = [];
        int locks = 0;
        for (int at = KernelPlace(asked.After); at < table.Resources.Count; at++)
        {
            KernelResource resource = table.Resources[at];
            bool isWanted = asked.Name is { } name
                ? resource.Name == name
                : asked.Filter == ResourceFilter.Used || resource.IsContended;
            if (!resource.IsMastered || !isWanted)
            {
                continue;
            }

            if (found.Count == limit || locks >= MaxLocksInPage)
            {
                return new ResourcePage { Resources = found, Next = $"{KernelCursor}{at}" };
            }

            found.Add(resource.ToReport(now));
            locks += found[^1].Locks.Count;
        }

        ResourcePage rest = found.Count < limit
            ? PosixPage(asked with { After = null, Limit = limit - found.Count })
            : new ResourcePage { Resources = [], Next = posix is null ? null : $"{PosixCursor}" };
        return rest with { Resources = [.. found, .. rest.Resources], Omitted = table.Omitted };
    }

    private static int KernelPlace(string? cursor) => cursor switch
    {
        null => 0,
        [KernelCursor, .. string place]
            when int.TryParse(place, NumberStyles.None, CultureInfo.InvariantCulture, out int at) => at,
        _ => throw new FormatException("the cursor is not one of this lock space; omit it to start over"),
    };

    private ResourcePage PosixPage(LockQuestion asked) => AskPosix(asked, InspectionJson.Default.ResourcePage) is { } page
        ? page with { Next = page.Next is null ? null : $"{PosixCursor}{page.Next}" }
        : new ResourcePage { Resources = [] };

    private LockProcessReport ReportProcesses(LockQuestion asked)
    {
        HashSet<string> wanted = [.. asked.Locks ?? []];
        SpaceStatus now = status();
        Dictionary<string, LockProcess> found = [];
        Dictionary<int, LockProcess> processes = [];
        foreach (KernelLock held in _locks.Read().Resources.SelectMany(each => each.Locks).Where(each => each.IsLocal))
        {
            string id = KernelResource.IdOf(held, now);
            if (wanted.Remove(id))
            {
                found[id] = processes[held.Process] = processes.GetValueOrDefault(held.Process)
                    ?? new LockProcess { Id = held.Process, Command = CommandOf(held.Process) };
            }
        }

        LockProcessReport? other = AskPosix(asked with { Locks = [.. wanted] }, InspectionJson.Default.LockProcessReport);
        return new LockProcessReport { Processes = other is null ? found : found.Concat(other.Processes).ToDictionary() };
    }

    private string? CommandOf(int process) => BestEffort.ReadText(Path.Combine(root, $"proc/{process}/comm"))?.TrimEnd('\n');

    private T? AskPosix<T>(LockQuestion asked, JsonTypeInfo<T> kind)
        where T : class => posix?.Invoke(asked.ToText()) is { } answer ? JsonSerializer.Deserialize(answer, kind) : null;
}
