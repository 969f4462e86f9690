using System.Globalization;
using Cluster.Linux;

namespace Cluster.Fencing.Watchdog;

/// <summary>What can be learned of a watchdog's file without opening it, which would start its timer.</summary>
public static class WatchdogFile
{
    /// <summary>The kernel's name for the watchdog at a path; <c>/dev/watchdog</c> is an alias of <c>watchdog0</c>.</summary>
    /// <returns>Null unless it is the character device of a watchdog driver that is loaded.</returns>
    public static string? KernelNameOf(string path)
    {
        if (StatusOf(path) is not { } status || (status.Mode & Libc.S_IFMT) != Libc.S_IFCHR)
        {
            return null;
        }

        string? target = new FileInfo($"/sys/dev/char/{status.DeviceMajor}:{status.DeviceMinor}").LinkTarget;
        return target?.Split('/') switch
        {
            [.., "misc", "watchdog"] => "watchdog0",
            [.., "watchdog", var name] => name,
            _ => null,
        };
    }

    /// <summary>
    /// Keeps a watchdog that this process has inherited from the programs that it starts. A copy in one of them would keep the
    /// timer running after a graceful leave.
    /// </summary>
    public static void KeepFromChildren(string path)
    {
        if (FindDescriptor(path) is { } descriptor)
        {
            SetInheritable(descriptor, isInheritable: false);
        }
    }

    /// <summary>The descriptor by which this process has a file open; null if it has none.</summary>
    internal static int? FindDescriptor(string path) => StatusOf(path) is { } wanted
        && Directory.GetFileSystemEntries("/proc/self/fd").FirstOrDefault(entry => IsSame(StatusOf(entry), wanted)) is { } found
            ? int.Parse(Path.GetFileName(found), CultureInfo.InvariantCulture)
            : null;

    internal static void SetInheritable(int descriptor, bool isInheritable) =>
        _ = Libc.fcntl(descriptor, Libc.F_SETFD, isInheritable ? 0 : Libc.FD_CLOEXEC);

    private static bool IsSame(Libc.FileStatus? status, Libc.FileStatus other) =>
        status is { } one && (one.FileSystem, one.Inode) == (other.FileSystem, other.Inode);

    private static Libc.FileStatus? StatusOf(string path) =>
        Libc.statx(Libc.AT_FDCWD, path, 0, Libc.STATX_BASIC_STATS, out Libc.FileStatus status) == 0 ? status : null;
}
