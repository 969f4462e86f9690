namespace Cluster.Locks.LinuxKernel.Kernel;

/// <summary>Reads files of the kernel that can vanish at any moment.</summary>
internal static class ProcFs
{
    public static string? TryRead(string path)
    {
        try
        {
            return File.ReadAllText(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>The id of a process of root that runs this program, or null. Any user can give a process any name.</summary>
    public static string? FindProcess(string program) => Path.GetFileName(Numbered("/proc").FirstOrDefault(process =>
        TryRead($"{process}/comm")?.TrimEnd() == program
        && TryRead($"{process}/status")?.Contains("\nUid:\t0\t", StringComparison.Ordinal) == true));

    /// <summary>Whether a thread sleeps uninterruptibly below a function of the kernel; null if stacks can't be read.</summary>
    public static bool? IsThreadBlockedIn(string function)
    {
        if (TryRead("/proc/1/stack") is null)
        {
            return null;
        }

        return Numbered("/proc")
            .SelectMany(process => Numbered($"{process}/task"))
            .Where(thread => TryRead($"{thread}/stat") is { } stat && stat.AsSpan(stat.LastIndexOf(')') + 1).StartsWith(" D"))
            .Any(thread => TryRead($"{thread}/stack")?.Contains($" {function}", StringComparison.Ordinal) == true);
    }

    private static string[] Numbered(string folder)
    {
        try
        {
            return [.. Directory.GetDirectories(folder).Where(path => char.IsAsciiDigit(Path.GetFileName(path)[0]))];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
