using System.Globalization;
using Cluster.Linux;

namespace Cluster.Client.Processes;

/// <summary>
/// Empty files beside the member socket. Each names a hung process that the daemon would kill but may not signal, for a probe
/// that runs as that process's user.
/// </summary>
internal sealed class HungMarks(string memberSocket)
{
    private readonly string _prefix = Path.GetFullPath($"{memberSocket}.hung-");

    /// <summary>Follows no link, because other users may write to the folder.</summary>
    public void Set(ProcessIdentity process) =>
        BestEffort.Change(() => File.Open(PathOf(process), FileMode.CreateNew, FileAccess.Write).Dispose());

    public void Clear(ProcessIdentity process) => BestEffort.Change(() => File.Delete(PathOf(process)));

    /// <summary>Kills the marked processes that still run, and returns them.</summary>
    public List<ProcessIdentity> KillMarked()
    {
        List<ProcessIdentity> marked = [];
        foreach (string path in BestEffort.Read(() => Directory.GetFiles(Path.GetDirectoryName(_prefix)!)) ?? [])
        {
            if (path.StartsWith(_prefix, StringComparison.Ordinal)
                && path[_prefix.Length..].Split('-') is [string number, string ticks]
                && int.TryParse(number, CultureInfo.InvariantCulture, out int id)
                && ulong.TryParse(ticks, CultureInfo.InvariantCulture, out ulong start))
            {
                marked.Add(new ProcessIdentity(id, start));
            }
        }

        return marked.FindAll(process => !process.HasEnded() && process.TryKill());
    }

    private string PathOf(ProcessIdentity process) => $"{_prefix}{process.Id}-{process.StartTicks}";
}
