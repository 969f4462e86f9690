using System.Globalization;
using Cluster.Client;
using Cluster.Consensus;
using Cluster.Linux;

namespace Cluster.Api.Cli.Supervision;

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

    /// <summary>From now on the action's whole process group must end before the next action begins.</summary>
    public void Kill(int process, Action kill)
    {
        Write(process, Killed);
        kill();
    }

    /// <summary>Waits until the recorded action has ended, and kills it at its deadline.</summary>
    /// <returns>False if its processes remain, as in a mount that hangs.</returns>
    public async Task<bool> SettleAsync()
    {
        string[] words = File.Exists(path) ? BoundedFile.ReadText(path, FileLimit.Record).Split(' ') : [];
        int process = words.Length < 2 ? 0 : (int)Number(words[0]);
        bool isKilled = words is [_, Killed];
        while (words is [_, var start, var deadline] && !isKilled && Runs(process, Number(start)))
        {
            isKilled = BootTime.Now.Nanoseconds > Number(deadline);
            if (isKilled)
            {
                Kill(process, () => _ = Libc.kill(-process, Libc.SIGKILL));
            }

            await Task.Delay(s_poll).ConfigureAwait(false);
        }

        MonotonicTime limit = BootTime.Now + s_killTimeout;
        while (isKilled && HasMembers(process))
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

    private static bool HasMembers(int group) => Directory.EnumerateDirectories("/proc")
        .Where(folder => char.IsAsciiDigit(folder[^1]))
        .Any(folder => ProcessStat.TryRead(folder) is { IsDead: false } stat && stat.Group == group);

    private void Write(int process, string rest) =>
        AtomicFile.Write(path, string.Create(CultureInfo.InvariantCulture, $"{process} {rest}"), Durability.Unsynced);
}
