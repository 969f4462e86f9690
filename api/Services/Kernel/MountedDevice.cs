using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Cluster.Linux;

namespace Cluster.Api.Cli.Supervision;

/// <summary>The block device of a file system.</summary>
internal sealed partial record MountedDevice(string Path, uint Major, uint Minor)
{
    private const uint Fields = Libc.STATX_TYPE | Libc.STATX_INO | Libc.STATX_MNT_ID;

    private static readonly TimeSpan s_lookupTimeout = TimeSpan.FromSeconds(8);

    public string Number => $"{Major}:{Minor}";

    /// <summary>Whether a name means the same disk on every machine. A UUID does not: a disk's clone has it too.</summary>
    public static bool IsWorldwide(string name) => WorldwideName().IsMatch(name);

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

    /// <summary>Whether a process has a file open, or works, in one mount of any file system.</summary>
    public static bool HasFileOn(LocalProcess process, ulong mount) =>
        LinksOf(process).Any(link => StatusOf(link)?.Mount == mount);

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
            .FirstOrDefault()
        : null;

    // Only what the kernel has cached, because a file's server may be gone.
    private static Libc.FileStatus? StatusOf(string path) =>
        path.StartsWith('/')
        && Libc.statx(Libc.AT_FDCWD, path, Libc.AT_STATX_DONT_SYNC, Fields, out Libc.FileStatus status) == 0
            ? status
            : null;

    [GeneratedRegex(@"^(-(?<tag>[UL])\s*|--(?<tag>uuid|label)(=|\s+)|(?<tag>(PART)?(UUID|LABEL)|ID)=)(?<value>.+)$")]
    private static partial Regex Tag();

    [GeneratedRegex("^/dev/disk/by-id/(wwn-|scsi-3|nvme-eui|dm-uuid-(part[0-9]+-)?mpath-)")]
    private static partial Regex WorldwideName();
}
