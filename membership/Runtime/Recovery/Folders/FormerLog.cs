using System.Globalization;
using Cluster.Consensus;
using Cluster.Runtime;
using Cluster.Storage;

namespace Cluster.Recovery;

/// <summary>Keeps what a data folder held before it was changed for good.</summary>
internal static class FormerLog
{
    private const string UnfinishedSuffix = ".unfinished";

    // What lies beside the log and says whose it is and what it promised. The rest, as positions of hooks, is nobody's loss.
    private static readonly string[] s_notes = ["identity", "founders", "peers", "timing"];

    /// <summary>Copies the log, of which nobody writes, and what says whose it is. A copy that is there is a whole one.</summary>
    /// <returns>The copy.</returns>
    /// <exception cref="IOException">It can't be copied: no space, most likely.</exception>
    /// <exception cref="RecoveryException">The copy is not what it was made of.</exception>
    public static string Keep(string directory, LogIndex last)
    {
        string kept = Path.Combine(directory, string.Create(CultureInfo.InvariantCulture, $"before-recovery-{last.Value}"));
        string unfinished = kept + UnfinishedSuffix;
        if (Directory.Exists(unfinished))
        {
            Directory.Delete(unfinished, recursive: true);
        }

        Directory.CreateDirectory(DataDirectory.LogOf(unfinished));
        foreach (string note in s_notes.Where(note => File.Exists(Path.Combine(directory, note))))
        {
            Copy(Path.Combine(directory, note), Path.Combine(unfinished, note));
        }

        foreach (string file in Directory.EnumerateFiles(DataDirectory.LogOf(directory)).Where(WalInspector.IsPartOfLog))
        {
            Copy(file, Path.Combine(DataDirectory.LogOf(unfinished), Path.GetFileName(file)));
        }

        if (!WalInspector.Inspect(unfinished).IsSound)
        {
            throw new RecoveryException($"the copy of the log in {unfinished} is damaged: check the disk. Nothing was changed");
        }

        DataDirectory.Sync(DataDirectory.LogOf(unfinished));
        DataDirectory.Sync(unfinished);
        if (Directory.Exists(kept))
        {
            // Of an attempt that was interrupted: the log is still what it was then, or newer.
            Directory.Delete(kept, recursive: true);
        }

        Directory.Move(unfinished, kept);
        DataDirectory.Sync(directory);
        return kept;
    }

    private static void Copy(string from, string to)
    {
        using FileStream source = new(from, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        using FileStream target = new(to, new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = File.GetUnixFileMode(from) });
        source.CopyTo(target);
        target.Flush(flushToDisk: true);
    }
}
