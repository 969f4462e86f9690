using System.Diagnostics;
using System.Globalization;
using Cluster.Linux;

namespace Cluster.Api.Cli.Locking;

/// <summary>
/// The descendants of this process. It is their subreaper (prctl(2)): one whose parent ends becomes its child, whatever session
/// or group it has moved to. So without a child there is no descendant. For one thread only.
/// </summary>
internal sealed unsafe class Children
{
    private const int SetChildSubreaper = 36;
    private const int MaxNamed = 5;
    private const int ByProcessId = 1;
    private const int NoHang = 1;
    private const int Exited = 4;
    private const int NoReaping = 0x01000000;
    private const int AllKinds = 0x40000000;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan s_pauseWhenStuck = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_keeperGrace = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan s_stuckAfter = TimeSpan.FromSeconds(5);

    // Started by the shell that executed this program, as for a process substitution. They are not the command's.
    private readonly HashSet<int> _inherited;

    public Children()
    {
        Libc.Check(Libc.prctl(SetChildSubreaper, 1, 0, 0, 0));
        Signals.Reset(Signals.Child); // While it is ignored, exit codes are thrown away.
        _inherited = HasAny ? [.. List()] : [];
    }

    private static bool HasAny => IsChild(kind: 0, 0);

    /// <summary>Whether a descendant was left at the last <see cref="Reap"/>.</summary>
    public bool HasRest => HasAny && (_inherited.Count == 0 || List().Except(_inherited).Any());

    /// <summary>All processes that /proc shows, whether they are children or not.</summary>
    public static IEnumerable<int> AllProcesses() => Directory.EnumerateDirectories("/proc")
        .Select(path => int.TryParse(Path.GetFileName(path), CultureInfo.InvariantCulture, out int id) ? id : 0)
        .Where(id => id > 0);

    /// <summary>The first few children, for a message.</summary>
    public string Describe()
    {
        int[] left = [.. List().Except(_inherited)];
        string named = string.Join(", ", left.Take(MaxNamed).Select(child => $"{child} ({NameOf(child)})"));
        return left.Length > MaxNamed ? $"{named} and {left.Length - MaxNamed} more" : named;
    }

    /// <summary>Reaps all children that have ended.</summary>
    /// <returns>The exit code of <paramref name="process"/> as a shell reports it, if that is one of them.</returns>
    public int? Reap(int process)
    {
        int? code = null;
        int ended;
        while ((ended = Libc.waitpid(-1, out int status, NoHang | AllKinds)) > 0)
        {
            _inherited.Remove(ended);
            if (ended == process)
            {
                int signal = status & 0x7F;
                code = signal == 0 ? (status >> 8) & 0xFF : LockJob.Signalled + signal;
            }
        }

        return code;
    }

    /// <summary>
    /// Returns only when no descendant is left. Only children are signalled, generation by generation: their numbers can't be
    /// reused before they are reaped here, so no other process is ever hit.
    /// </summary>
    /// <param name="killAfter">Until then they get SIGTERM, afterwards SIGKILL.</param>
    /// <param name="onStuck">Called once if some survive SIGKILL: another user's, or those in uninterruptible I/O.</param>
    public void End(TimeSpan killAfter, Action<int[]> onStuck)
    {
        long started = Stopwatch.GetTimestamp();
        HashSet<int> asked = [];
        bool isStuck = false;
        for (Reap(0); HasAny; Reap(0))
        {
            int[] left = [.. List().Except(_inherited)];
            if (left.Length == 0 && _inherited.Count > 0)
            {
                return;
            }

            TimeSpan overdue = Stopwatch.GetElapsedTime(started) - killAfter;
            foreach (int child in left)
            {
                if (overdue >= TimeSpan.Zero)
                {
                    // The keeper of a nested lock ends its own processes. If it were killed, its lock would stay as an orphan.
                    bool isSpared = overdue < s_keeperGrace && NameOf(child) == LockKeeper.ProcessName;
                    Signals.Send(child, isSpared ? Signals.Hurry : Signals.Kill);
                }
                else if (asked.Add(child))
                {
                    Signals.Send(child, Signals.Terminate);
                    Signals.Send(child, Signals.Continue);
                }
            }

            if (overdue > s_stuckAfter && !isStuck)
            {
                isStuck = true;
                onStuck(left);
            }

            Signal? signal = Signals.Wait([Signals.Child, Signals.Hurry], isStuck ? s_pauseWhenStuck : s_pause);
            if (signal is { Number: Signals.Hurry } && overdue < TimeSpan.Zero)
            {
                killAfter += overdue;
            }
        }
    }

    private static string? NameOf(int process) => ProcessStat.TryRead($"/proc/{process}")?.Name;

    /// <summary>The children, also those that have ended and are not reaped.</summary>
    private static IEnumerable<int> List() => AllProcesses().Where(id => IsChild(ByProcessId, id));

    private static bool IsChild(int kind, int id)
    {
        int* information = stackalloc int[Libc.SignalInformationWords];
        return Libc.waitid(kind, id, information, Exited | NoHang | NoReaping | AllKinds) == 0;
    }
}
