using System.Globalization;
using Cluster.Linux;

namespace Cluster.Api.Cli.Supervision;

/// <summary>A line of proc_pid_mountinfo(5). A mount that <c>Follows</c> gets the mounts and unmounts of another.</summary>
internal sealed record MountEntry(
    ulong Id, ulong Parent, string Device, string Root, string Point, bool Follows, string? Peers, string Type, string Source)
{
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
               words[3],
               Unescape(words[4]),
               words[6..dash].Any(tag => tag.StartsWith("master:", StringComparison.Ordinal)),
               Array.Find(words[6..dash], tag => tag.StartsWith("shared:", StringComparison.Ordinal)),
               words[dash + 1],
               Unescape(words[dash + 2])),
    ];

    public static MountEntry[] ReadOwn() => Parse(BestEffort.ReadText("/proc/self/mountinfo"));

    public bool IsWithin(string folder) => $"{Point}/".StartsWith($"{folder.TrimEnd('/')}/", StringComparison.Ordinal);

    private static string Unescape(string text) => text
        .Replace(@"\040", " ", StringComparison.Ordinal)
        .Replace(@"\011", "\t", StringComparison.Ordinal)
        .Replace(@"\012", "\n", StringComparison.Ordinal)
        .Replace(@"\134", @"\", StringComparison.Ordinal);
}
