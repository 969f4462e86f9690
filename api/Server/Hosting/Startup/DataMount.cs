using Cluster.Linux;

namespace Cluster.Api.Server.Hosting;

/// <summary>
/// Finds the file system that belongs under the data folder but is not mounted. A daemon that started without it would begin an
/// empty log beneath the mount point, as if the node had lost its disk.
/// </summary>
/// <param name="root">Where <c>etc</c> and <c>proc</c> are.</param>
internal sealed class DataMount(string root = "/")
{
    // As the kernel's; path_resolution(7).
    private const int MaxLinks = 40;

    /// <summary>The mount point; null if none is missing, or if the folder holds a node's data already.</summary>
    public string? Missing(string folder)
    {
        // The first look also triggers an automount.
        if (File.Exists(Path.Combine(folder, "identity")) || PointsIn("proc/self/mounts") is not { Length: > 0 } mounted)
        {
            return null;
        }

        string path = Resolve(folder, MaxLinks) + "/";
        return PointsIn("etc/fstab").Concat(PointsOfUnits()).Where(point => point.StartsWith('/'))
            .Select(point => Resolve(point, MaxLinks))
            .Except(mounted, StringComparer.Ordinal)
            .FirstOrDefault(point => path.StartsWith(point + "/", StringComparison.Ordinal));
    }

    /// <summary>Unlike realpath(3), it takes a path that does not exist.</summary>
    private static string Resolve(string path, int links)
    {
        string resolved = "/";
        foreach (string name in path.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            string next = Path.GetFullPath(name, resolved);
            resolved = links > 0 && BestEffort.Read(() => new FileInfo(next).LinkTarget) is { } target
                ? Resolve(Path.Combine(resolved, target), links - 1)
                : next;
        }

        return resolved;
    }

    private static string[] LinesOf(string file) => (BestEffort.ReadText(file) ?? "").Split('\n', StringSplitOptions.TrimEntries);

    /// <summary>Reads a table in the format of fstab(5).</summary>
    private string[] PointsIn(string table) =>
    [
        .. LinesOf(Path.Combine(root, table))
            .Select(line => line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries))
            .Where(fields => fields is [[not '#', ..], _, not "autofs", ..])
            .Select(fields => fields[1].Replace(@"\040", " ", StringComparison.Ordinal)),
    ];

    private IEnumerable<string> PointsOfUnits() =>
        (BestEffort.Read(() => Directory.GetFiles(Path.Combine(root, "etc/systemd/system"), "*.mount")) ?? [])
            .SelectMany(LinesOf)
            .Select(line => line.Split('=', 2, StringSplitOptions.TrimEntries))
            .Where(setting => setting is ["Where", _])
            .Select(setting => setting[1]);
}
