using System.Globalization;
using Cluster.Linux;

namespace Cluster.Api.Supervision;

/// <summary>A process of this machine, which may exit at any time.</summary>
internal sealed record LocalProcess(int Id, string Name, ulong StartTicks)
{
    private const int MaxNamed = 4;

    public string Folder => string.Create(CultureInfo.InvariantCulture, $"/proc/{Id}");

    /// <summary>Whether its end could cost the node its locks or its power.</summary>
    public bool IsVital => Id == 1 || Id == Environment.ProcessId || Name is "clusterd" or "lockd" or "cluster-dlmd";

    public bool IsRunning => ProcessStat.TryRead(Folder) is { IsDead: false } stat && stat.StartTicks == StartTicks;

    public static List<LocalProcess> All()
    {
        List<LocalProcess> all = [];
        foreach (string folder in Directory.EnumerateDirectories("/proc"))
        {
            if (int.TryParse(Path.GetFileName(folder), CultureInfo.InvariantCulture, out int id)
                && ProcessStat.TryRead(folder) is { IsDead: false } stat)
            {
                all.Add(new LocalProcess(id, stat.Name, stat.StartTicks));
            }
        }

        return all;
    }

    public static string Describe(List<LocalProcess> processes) =>
        string.Join(", ", processes.Take(MaxNamed))
        + (processes.Count > MaxNamed ? $" and {processes.Count - MaxNamed} more" : "");

    public static string? LinkOf(string path) => BestEffort.Read(() => new FileInfo(path).LinkTarget);

    /// <summary>Its links in <c>fd</c>. Listing that folder would look at each target, and hang with an NFS server.</summary>
    public IEnumerable<string> Descriptors() =>
        (BestEffort.Read(() => Directory.GetFiles($"{Folder}/fdinfo")) ?? [])
            .Select(file => $"{Folder}/fd/{Path.GetFileName(file)}");

    public string[] LinesOf(string file) =>
        BestEffort.ReadText($"{Folder}/{file}")?.Split('\n', StringSplitOptions.RemoveEmptyEntries) ?? [];

    /// <summary>Does nothing if its id has passed to another process.</summary>
    public void Signal(int signal)
    {
        if (!IsVital && ProcessStat.TryRead(Folder)?.StartTicks == StartTicks)
        {
            _ = Libc.kill(Id, signal);
        }
    }

    public override string ToString() => $"{Name} (pid {Id})";
}
