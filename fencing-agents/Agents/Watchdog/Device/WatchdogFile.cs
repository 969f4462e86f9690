using System.Globalization;
using System.Runtime.InteropServices;

namespace Cluster.Fencing.Watchdog;

/// <summary>What can be learned of a watchdog's file without opening it, which would start its timer.</summary>
public static partial class WatchdogFile
{
    private const int CurrentFolder = -100; // AT_FDCWD
    private const uint BasicStats = 0x7ff; // STATX_BASIC_STATS
    private const int TypeMask = 0xf000; // S_IFMT
    private const int CharacterDevice = 0x2000; // S_IFCHR
    private const int SetDescriptorFlags = 2; // F_SETFD
    private const int CloseOnExec = 1; // FD_CLOEXEC

    /// <summary>The kernel's name for the watchdog at a path; <c>/dev/watchdog</c> is an alias of <c>watchdog0</c>.</summary>
    /// <returns>Null unless it is the character device of a watchdog driver that is loaded.</returns>
    public static string? KernelNameOf(string path)
    {
        if (StatusOf(path) is not { } status || (status.Mode & TypeMask) != CharacterDevice)
        {
            return null;
        }

        string? target = new FileInfo($"/sys/dev/char/{status.Major}:{status.Minor}").LinkTarget;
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
        _ = Control(descriptor, SetDescriptorFlags, isInheritable ? 0 : CloseOnExec);

    private static bool IsSame(Status? status, Status other) =>
        status is { } one && (one.FileSystem, one.Inode) == (other.FileSystem, other.Inode);

    private static unsafe Status? StatusOf(string path)
    {
        Status status;
        return Statx(CurrentFolder, path, 0, BasicStats, &status) == 0 ? status : null;
    }

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static unsafe partial int Statx(int folder, string path, int flags, uint mask, Status* status);

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int Control(int descriptor, int command, int argument);

    /// <summary><c>struct statx</c>, which is the same on every architecture.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private struct Status
    {
        [FieldOffset(28)]
        public ushort Mode;

        [FieldOffset(32)]
        public ulong Inode;

        [FieldOffset(128)]
        public uint Major;

        [FieldOffset(132)]
        public uint Minor;

        [FieldOffset(136)]
        public ulong FileSystem;
    }
}
