using System.Globalization;
using Cluster.Linux;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Api.Supervision;

/// <summary>A line of proc_pid_mountinfo(5). A mount that <c>Follows</c> gets the mounts and unmounts of another.</summary>
internal sealed record MountEntry(
    ulong Id, ulong Parent, string Device, string Root, string Point, bool Follows, string? Peers, string Type, string Source)
{
    /// <summary>Btrfs and FUSE show a number of their own in place of the device's.</summary>
    public bool IsOfDisk => !Device.StartsWith("0:", StringComparison.Ordinal) || Type is "btrfs" or "fuseblk";

    public static MountEntry[] Parse(string? table) =>
    [
        .. from line in (table ?? "").Split('\n')
           let words = line.Split(' ')
           let dash = Array.IndexOf(words, "-")
           where dash >= 6 && words.Length > dash + 2
           select new MountEntry(
               ulong.Parse(words[0], CultureInfo.InvariantCulture),
               ulong.Parse(words[1], CultureInfo.InvariantCulture),
               words[2],
               Unescape(words[3]),
               Unescape(words[4]),
               words[6..dash].Any(tag => tag.StartsWith("master:", StringComparison.Ordinal)),
               Array.Find(words[6..dash], tag => tag.StartsWith("shared:", StringComparison.Ordinal)),
               words[dash + 1],
               Unescape(words[dash + 2])),
    ];

    public static MountEntry[] ReadOwn() => Parse(File.ReadAllText("/proc/self/mountinfo"));

    /// <summary>The id of the mount that a path leads to. Unlike stat(2), this works on a file system that has failed.</summary>
    public static ulong? IdAt(string path)
    {
        int descriptor = Libc.open(path, Libc.O_PATH | Libc.O_CLOEXEC);
        using var handle = new SafeFileHandle(descriptor, ownsHandle: true);
        return descriptor < 0 ? null : IdOf(descriptor);
    }

    /// <summary>The id of the mount on which this process has a file open.</summary>
    public static ulong? IdOf(int descriptor) =>
        BestEffort.ReadText($"/proc/self/fdinfo/{descriptor}")?.Split("mnt_id:\t") is [_, var rest, ..]
            ? ulong.Parse(rest.Split('\n')[0], CultureInfo.InvariantCulture)
            : null;

    /// <summary>Where a path on this mount is within its file system, without a last slash.</summary>
    public string Inside(string path) =>
        (Root.TrimEnd('/') + path[Math.Min(Point.TrimEnd('/').Length, path.Length)..]).TrimEnd('/');

    public bool IsWithin(string folder) => $"{Point}/".StartsWith($"{folder.TrimEnd('/')}/", StringComparison.Ordinal);

    private static string Unescape(string text) => text
        .Replace(@"\040", " ", StringComparison.Ordinal)
        .Replace(@"\011", "\t", StringComparison.Ordinal)
        .Replace(@"\012", "\n", StringComparison.Ordinal)
        .Replace(@"\134", @"\", StringComparison.Ordinal);
}
