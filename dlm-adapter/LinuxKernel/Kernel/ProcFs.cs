using Cluster.Linux;

namespace Cluster.Locks.LinuxKernel.Kernel;

/// <summary>Reads files of the kernel that can vanish at any moment.</summary>
internal static class ProcFs
{
    public static string? TryRead(string path) => OrNull(() => File.ReadAllText(path));

    /// <summary>
    /// The id of a process of root that runs this program, or null. Any user or container can give a process any name, so one
    /// in another namespace counts only if it holds a file whose path ends with <paramref name="orHolding"/>.
    /// </summary>
    public static string? FindProcess(string program, string orHolding, string proc = "/proc") =>
        Path.GetFileName(Numbered(proc).FirstOrDefault(process =>
            TryRead($"{process}/comm")?.TrimEnd() == program
            && TryRead($"{process}/status")?.Contains("\nUid:\t0\t", StringComparison.Ordinal) == true
            && (TargetOf($"{process}/ns/pid") == TargetOf($"{proc}/self/ns/pid")
                || Numbered($"{process}/fd").Any(file => TargetOf(file).EndsWith(orHolding, StringComparison.Ordinal)))));

    /// <summary>Whether a thread sleeps uninterruptibly below a function of the kernel; null if stacks can't be read.</summary>
    public static bool? IsThreadBlockedIn(string function)
    {
        if (TryRead("/proc/1/stack") is null)
        {
            return null;
        }

        return Numbered("/proc")
            .SelectMany(process => Numbered($"{process}/task"))
            .Where(thread => ProcessStat.TryRead(thread) is { State: 'D' })
            .Any(thread => TryRead($"{thread}/stack")?.Contains($" {function}", StringComparison.Ordinal) == true);
    }

    private static string TargetOf(string link) => OrNull(() => new FileInfo(link).LinkTarget) ?? "";

    private static IEnumerable<string> Numbered(string folder) =>
        OrNull(() => Directory.GetFileSystemEntries(folder))?.Where(path => char.IsAsciiDigit(Path.GetFileName(path)[0])) ?? [];

    private static T? OrNull<T>(Func<T?> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
