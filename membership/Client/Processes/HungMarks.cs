using System.Globalization;
using Cluster.Linux;

namespace Cluster.Client.Processes;

/// <summary>
/// Empty files beside the member socket. Each names a hung process that the daemon would kill but may not signal, for a probe
/// that runs as that process's user.
/// </summary>
internal sealed class HungMarks(string memberSocket)
{
    // A daemon that has crashed withdraws no mark.
    private static readonly TimeSpan s_lifetime = TimeSpan.FromSeconds(30);

    private readonly string _prefix = Path.GetFullPath($"{memberSocket}.hung-");

    /// <summary>Sets or renews a mark. Follows no link, because other users may write to the folder.</summary>
    public void Set(ProcessIdentity process)
    {
        Clear(process);
        BestEffort.Change(() => File.Open(PathOf(process), FileMode.CreateNew, FileAccess.Write).Dispose());
    }

    public void Clear(ProcessIdentity process) => BestEffort.Change(() => File.Delete(PathOf(process)));

    /// <summary>Kills the marked processes that still run, and returns them.</summary>
    /// <param name="isDaemons">Whether the daemon has made a file.</param>
    public List<ProcessIdentity> KillMarked(Func<string, bool> isDaemons)
    {
        List<ProcessIdentity> marked = [];
        foreach (string path in BestEffort.Read(() => Directory.GetFiles(Path.GetDirectoryName(_prefix)!)) ?? [])
        {
            if (path.StartsWith(_prefix, StringComparison.Ordinal)
                && path[_prefix.Length..].Split('-') is [string number, string ticks]
                && int.TryParse(number, CultureInfo.InvariantCulture, out int id)
                && ulong.TryParse(ticks, CultureInfo.InvariantCulture, out ulong start)
                && isDaemons(path)
                && (DateTime.UtcNow - File.GetLastWriteTimeUtc(path)).Duration() < s_lifetime)
            {
                marked.Add(new ProcessIdentity(id, start));
            }
        }

        return marked.FindAll(process => !process.HasEnded() && process.TryKill());
    }

    private string PathOf(ProcessIdentity process) => $"{_prefix}{process.Id}-{process.StartTicks}";
}
