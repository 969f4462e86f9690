using Cluster.Linux;

namespace Cluster.Locks.LinuxKernel.Kernel;

/// <summary>Reads files of the kernel that can vanish at any moment.</summary>
internal static class ProcFs
{
    /// <summary>
    /// The id of a process of root that runs this program, or null. Any user or container can give a process any name, so one
    /// in another namespace counts only if it holds a file whose path ends with <paramref name="orHolding"/>.
    /// </summary>
    public static string? FindProcess(string program, string orHolding, string proc = "/proc") =>
        Path.GetFileName(Numbered(proc).FirstOrDefault(process =>
            BestEffort.ReadText($"{process}/comm")?.TrimEnd() == program
            && BestEffort.ReadText($"{process}/status")?.Contains("\nUid:\t0\t", StringComparison.Ordinal) == true
            && (TargetOf($"{process}/ns/pid") == TargetOf($"{proc}/self/ns/pid")
                || Numbered($"{process}/fd").Any(file => TargetOf(file).EndsWith(orHolding, StringComparison.Ordinal)))));

    /// <summary>Whether a thread sleeps uninterruptibly below a function of the kernel; null if stacks can't be read.</summary>
    public static bool? IsThreadBlockedIn(string function)
    {
        if (BestEffort.ReadText("/proc/1/stack") is null)
        {
            return null;
        }

        return Numbered("/proc")
            .SelectMany(process => Numbered($"{process}/task"))
            .Where(thread => ProcessStat.TryRead(thread) is { State: 'D' })
            .Any(thread => BestEffort.ReadText($"{thread}/stack")?.Contains($" {function}", StringComparison.Ordinal) == true);
    }

    private static string TargetOf(string link) => BestEffort.Read(() => new FileInfo(link).LinkTarget) ?? "";

    private static IEnumerable<string> Numbered(string folder) =>
        BestEffort.Read(() => Directory.GetFileSystemEntries(folder))
            ?.Where(path => char.IsAsciiDigit(Path.GetFileName(path)[0])) ?? [];
}
