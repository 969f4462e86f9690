using System.Globalization;
using Cluster.Client;
using Cluster.Consensus;
using Cluster.Linux;

namespace Cluster.Api.Supervision;

/// <summary>
/// The file that names a service's action while it is under way. Without it a start that has outlived its supervisor, or its
/// timeout, could take effect after the service was found stopped and released.
/// </summary>
internal sealed class ActionRecord(string path)
{
    private const string Killed = "killed";

    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan s_killTimeout = TimeSpan.FromSeconds(5);

    public void Begin(int process, MonotonicTime deadline) => Write(process, string.Create(
        CultureInfo.InvariantCulture, $"{ProcessStat.Read(FolderOf(process)).StartTicks} {deadline.Nanoseconds}"));

    /// <summary>The action has exited by itself. What it has left running is meant to run.</summary>
    public void End() => File.Delete(path);

    /// <summary>
    /// Kills the process groups of the action and of its descendants, because su and runuser begin new ones. The record
    /// names them until they have all ended.
    /// </summary>
    public void Kill(int process)
    {
        (int Id, ProcessStat Stat)[] all = [.. Processes()];
        List<int> tree = [process];
        for (int at = 0; at < tree.Count; at++)
        {
            tree.AddRange([.. all.Where(each => each.Stat.Parent == tree[at]).Select(each => each.Id).Except(tree)]);
        }

        // A group has the id of its first process, so no group outside the tree is hit.
        int[] groups = [.. tree.Where(id => id == process || all.Any(each => each.Stat.Group == id))];
        Write(process, string.Join(' ', groups.Select(id => id.ToString(CultureInfo.InvariantCulture)).Prepend(Killed)));
        Array.ForEach(groups, group => _ = Libc.kill(-group, Libc.SIGKILL));
    }

    /// <summary>Waits until the recorded action has ended, and kills it at its deadline.</summary>
    /// <param name="patience">How long killed processes may take to end; null for the default.</param>
    /// <returns>False if its processes remain, as in a mount that hangs.</returns>
    public async Task<bool> SettleAsync(TimeSpan? patience = null)
    {
        while (Read() is [var process, not Killed and var start, var deadline] && Runs((int)Number(process), Number(start)))
        {
            if (BootTime.Now.Nanoseconds > Number(deadline))
            {
                Kill((int)Number(process));
            }

            await Task.Delay(s_poll).ConfigureAwait(false);
        }

        long[] killed = Read() is [_, Killed, .. var groups] ? [.. groups.Select(Number)] : [];
        MonotonicTime limit = BootTime.Now + (patience ?? s_killTimeout);
        while (killed.Length > 0 && Processes().Any(each => killed.Contains(each.Stat.Group)))
        {
            if (BootTime.Now > limit)
            {
                return false;
            }

            await Task.Delay(s_poll).ConfigureAwait(false);
        }

        End();
        return true;
    }

    private static string FolderOf(int process) => string.Create(CultureInfo.InvariantCulture, $"/proc/{process}");

    private static long Number(string word) => long.TryParse(word, CultureInfo.InvariantCulture, out long number) ? number : -1;

    private static bool Runs(int process, long start) =>
        process > 1 && ProcessStat.TryRead(FolderOf(process)) is { IsDead: false } stat && (long)stat.StartTicks == start;

    private static IEnumerable<(int Id, ProcessStat Stat)> Processes()
    {
        foreach (string folder in Directory.EnumerateDirectories("/proc"))
        {
            if (Number(Path.GetFileName(folder)) is > 0 and var id && ProcessStat.TryRead(folder) is { IsDead: false } stat)
            {
                yield return ((int)id, stat);
            }
        }
    }

    private string[] Read() => File.Exists(path) ? BoundedFile.ReadText(path, FileLimit.Record).Split(' ') : [];

    private void Write(int process, string rest) =>
        AtomicFile.Write(path, string.Create(CultureInfo.InvariantCulture, $"{process} {rest}"), Durability.Unsynced);
}
