using System.Globalization;
using Cluster.Client.Processes;
using Cluster.Linux;

namespace Cluster.Runtime.Processes;

/// <summary>What the daemon reads in /proc before it ends a process.</summary>
internal static class ProcessFacts
{
    /// <summary>Its program's name, which the process chooses, so only harmless characters are kept.</summary>
    public static string NameOf(ProcessIdentity process) => string.Concat(
        (ProcessStat.TryRead($"/proc/{process.Id}")?.Name ?? "unknown")
            .Select(each => char.IsAsciiLetterOrDigit(each) || each is '-' or '.' ? each : '_'));

    /// <summary>Whether it is this daemon or an ancestor, which may wait for the daemon's exit, or take it along.</summary>
    public static bool RunsThisDaemon(ProcessIdentity process)
    {
        int id = Environment.ProcessId;
        while (id > 0 && id != process.Id)
        {
            id = ProcessStat.TryRead($"/proc/{id}")?.Parent ?? 0;
        }

        return id > 0;
    }

    /// <summary>How often its threads of this name have gone to sleep; null if it has none, or /proc hides them.</summary>
    public static long? WakeUpsOf(ProcessIdentity process, string threadName)
    {
        const string Field = "voluntary_ctxt_switches:";
        long[] counts =
        [
            .. (BestEffort.Read(() => Directory.GetDirectories($"/proc/{process.Id}/task")) ?? [])
                .Where(thread => ProcessStat.TryRead(thread)?.Name == threadName)
                .SelectMany(thread => BestEffort.Read(() => File.ReadAllLines($"{thread}/status")) ?? [])
                .Where(line => line.StartsWith(Field, StringComparison.Ordinal))
                .Select(line => long.Parse(line.AsSpan(Field.Length), CultureInfo.InvariantCulture)),
        ];
        return counts.Length == 0 ? null : counts.Sum();
    }

    /// <summary>
    /// Whether a thread runs, or waits for a CPU or a disk. Its CPU time would not show that on an overloaded machine.
    /// </summary>
    public static bool IsBusy(ProcessIdentity process) =>
        BestEffort.Read(() => Directory.GetDirectories($"/proc/{process.Id}/task")) is not { } threads
        || Array.Exists(threads, thread => ProcessStat.TryRead(thread)?.State is 'R' or 'D');
}
