using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Cluster.Linux;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Api.Supervision;

/// <summary>The block device of a file system.</summary>
internal sealed partial record MountedDevice(string Path, uint Major, uint Minor)
{
    private const uint Fields = Libc.STATX_TYPE | Libc.STATX_INO | Libc.STATX_MNT_ID;
    private const nuint LoopGetStatus = 0x4c05;
    private const int LoopInfoWords = 29;

    private static readonly TimeSpan s_lookupTimeout = TimeSpan.FromSeconds(8);

    public string Number => $"{Major}:{Minor}";

    /// <summary>Whether a name means the same disk on every machine. A UUID does not: a disk's clone has it too.</summary>
    public static bool IsWorldwide(string name) => WorldwideName().IsMatch(name);

    /// <summary>Whether a name can only mean a disk, and this node has none of that name.</summary>
    public static bool IsAbsent(string name, ResourcePrograms programs) => name.StartsWith("/dev/", StringComparison.Ordinal)
        ? StatusOf(name) is null
        : Tag().IsMatch(name) && Named(name, programs) is null;

    /// <summary>Finds it by any name that mount(8) takes; null if this node lacks it, as it does an inactive volume.</summary>
    public static MountedDevice? Named(string name, ResourcePrograms programs)
    {
        if (Tag().Match(name) is not { Success: true } match)
        {
            return At(name) ?? LoopOver(name);
        }

        string tag = match.Groups["tag"].Value.ToUpperInvariant() switch { "U" => "UUID", "L" => "LABEL", var other => other };
        string value = match.Groups["value"].Value.Trim('"');
        return At($"/dev/disk/by-{tag.ToLowerInvariant()}/{value}")
            ?? At(programs.OutputOfAsync(programs.Find("findfs"), [$"{tag}={value}"], s_lookupTimeout)
                .GetAwaiter().GetResult()?.Trim() ?? "");
    }

    /// <summary>
    /// Whether the kernel refuses to open it exclusively, as it does until the last mount has gone and its data is written, even
    /// after a lazy unmount. An ordinary open, such as udev's, does not count. Null if this can't tell.
    /// </summary>
    public bool? IsClaimed()
    {
        // Multipath, DRBD and RAID claim their disks for good, and show the same UUID.
        string holders = $"/sys/dev/block/{Number}/holders";
        if (BestEffort.Read(() => Directory.GetFileSystemEntries(holders)) is [var holder])
        {
            return At($"/dev/{System.IO.Path.GetFileName(holder)}")?.IsClaimed();
        }

        int descriptor = Libc.open(Path, Libc.O_RDONLY | Libc.O_EXCL | Libc.O_NONBLOCK | Libc.O_CLOEXEC);
        if (descriptor < 0)
        {
            return Marshal.GetLastPInvokeError() == Libc.EBUSY ? true : null;
        }

        _ = Libc.close(descriptor);
        return false;
    }

    /// <summary>Btrfs and FUSE show a number of their own in place of the device's.</summary>
    public bool Backs(MountEntry mount) =>
        mount.Device == Number || (mount.Type is "btrfs" or "fuseblk" && At(mount.Source)?.Number == Number);

    /// <summary>Whether a process has a file of its file system open or mapped, or works in it, as fuser(1) tells.</summary>
    public bool IsUsedBy(LocalProcess process, HashSet<ulong> mounts)
    {
        string mapped = $"{Major:x2}:{Minor:x2}";
        return LinksOf(process).Any(link => StatusOf(link) is { } file
                && (file.FileSystem == ((ulong)Minor << 32 | Major) || mounts.Contains(file.Mount)))
            || process.LinesOf("maps").Any(line => line.Split(' ', 5) is [_, _, _, var device, _] && device == mapped);
    }

    /// <summary>Whether a process has the device itself open, as fsck does.</summary>
    public bool IsOpenIn(LocalProcess process) => process.Descriptors().Any(link => At(link)?.Number == Number);

    /// <summary>Whether a process has a file open or mapped, or works, in one of some mounts of any file system.</summary>
    /// <param name="process">The process.</param>
    /// <param name="mounts">Their ids.</param>
    /// <param name="devices">Their device numbers.</param>
    public static bool HasFileOn(LocalProcess process, HashSet<ulong> mounts, HashSet<string> devices)
    {
        IEnumerable<string> mapped = process.LinesOf("maps")
            .Select(line => line.Split(' ', 6))
            .Where(words => devices.Contains(string.Join(':', words[3].Split(':').Select(part => Convert.ToUInt32(part, 16)))))
            .DistinctBy(words => words[^1])
            .Select(words => string.Join('-', words[0].Split('-').Select(at => at.TrimStart('0'))))
            .Select(range => $"{process.Folder}/map_files/{range}");

        // statx(2) fails on a file system that has shut down, and names no mount before Linux 5.8.
        return LinksOf(process).Concat(mapped).Any(link =>
            (StatusOf(link) is { Mount: > 0 } file ? file.Mount : MountEntry.IdAt(link)) is { } id && mounts.Contains(id));
    }

    /// <summary>A text that changes when another mount takes a folder's place; null if the kernel can't tell.</summary>
    public static string? MarkOf(string folder) =>
        StatusOf(folder) is { Mount: > 0 } root ? $"{root.Mount} {root.FileSystem} {root.Inode}" : null;

    private static string[] LinksOf(LocalProcess process) =>
        [$"{process.Folder}/cwd", $"{process.Folder}/root", $"{process.Folder}/exe", .. process.Descriptors()];

    private static MountedDevice? At(string path) => StatusOf(path) is { } file && (file.Mode & Libc.S_IFMT) == Libc.S_IFBLK
        ? new MountedDevice(path, file.DeviceMajor, file.DeviceMinor)
        : null;

    private static MountedDevice? LoopOver(string path) => StatusOf(path) is { } image
        ? (BestEffort.Read(() => Directory.GetDirectories("/sys/block", "loop*")) ?? [])
            .Where(loop => StatusOf(BestEffort.ReadText($"{loop}/loop/backing_file")?.TrimEnd('\n') ?? "") is { } file
                && (file.FileSystem, file.Inode) == (image.FileSystem, image.Inode))
            .Select(loop => At($"/dev/{System.IO.Path.GetFileName(loop)}"))
            .FirstOrDefault(loop => loop?.IsOver(image) == true)
        : null;

    /// <summary>The path of a loop device's file may be one of another mount namespace, where it means another file.</summary>
    private unsafe bool IsOver(Libc.FileStatus image)
    {
        int descriptor = Libc.open(Path, Libc.O_RDONLY | Libc.O_NONBLOCK | Libc.O_CLOEXEC);
        using var handle = new SafeFileHandle(descriptor, ownsHandle: true);

        // struct loop_info64 begins with the file's device and inode. If the kernel does not tell them, the path must do.
        ulong* info = stackalloc ulong[LoopInfoWords];
        (ulong major, ulong minor) = ((uint)image.FileSystem, image.FileSystem >> 32);
        return Libc.ioctl(descriptor, LoopGetStatus, info) != 0
            || (info[0], info[1]) == ((minor & 0xff) | (major << 8) | (minor >> 8 << 20), image.Inode);
    }

    // Only what the kernel has cached, because a file's server may be gone.
    private static Libc.FileStatus? StatusOf(string path) =>
        path.StartsWith('/')
        && Libc.statx(Libc.AT_FDCWD, path, Libc.AT_STATX_DONT_SYNC | Libc.AT_NO_AUTOMOUNT, Fields, out var status) == 0
            ? status
            : null;

    [GeneratedRegex(@"^(-(?<tag>[UL])\s*|--(?<tag>uuid|label)(=|\s+)|(?<tag>(PART)?(UUID|LABEL)|ID)=)(?<value>.+)$")]
    private static partial Regex Tag();

    [GeneratedRegex("^/dev/disk/by-id/(wwn-|scsi-3|nvme-eui|dm-uuid-(part[0-9]+-)?mpath-)")]
    private static partial Regex WorldwideName();
}
