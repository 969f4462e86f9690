using System.Globalization;
using System.Runtime.InteropServices;
using Cluster.Linux;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Client.Processes;

/// <summary>
/// A process, told from every other that ever had its number on this boot by its start time (proc(5), stat field 22).
/// </summary>
/// <param name="Id">Its number in this daemon's namespace.</param>
/// <param name="StartTicks">Its start in clock ticks since boot.</param>
internal readonly record struct ProcessIdentity(int Id, ulong StartTicks)
{
    private static readonly int[] s_pausesMs = [1, 2, 5, 10, 20];

    /// <summary>Whether /proc numbers processes as this process does. One of another PID namespace shows unrelated ones.</summary>
    public static bool IsProcOwn =>
        new FileInfo("/proc/self").LinkTarget == Environment.ProcessId.ToString(CultureInfo.InvariantCulture);

    /// <summary>Reads the identity of a running process.</summary>
    /// <returns>Null when there is none with that number, or it has ended, or it can't be seen from here.</returns>
    public static ProcessIdentity? Of(int id) =>
        Look(id, out ulong start, out bool dead) == Sight.Seen && !dead ? new ProcessIdentity(id, start) : null;

    /// <summary>A process's number in each PID namespace, from the reader's down to its own; none if it can't be seen.</summary>
    public static int[] NumbersOf(int id)
    {
        string? line = BestEffort.Read(() => File.ReadLines($"/proc/{id.ToString(CultureInfo.InvariantCulture)}/status")
            .FirstOrDefault(each => each.StartsWith("NSpid:", StringComparison.Ordinal)));
        return [.. (line ?? "").Split('\t').Skip(1).Select(number => int.Parse(number, CultureInfo.InvariantCulture))];
    }

    /// <summary>
    /// True when nothing of this process runs any more: its number is free or another's, or all of it is dead and only its parent
    /// has not collected it yet. What can't be seen counts as running: the end must be proven.
    /// </summary>
    public bool HasEnded() => Look(Id, out ulong start, out bool dead) switch
    {
        Sight.Seen => start != StartTicks || dead,
        Sight.Gone => true,
        _ => false,
    };

    /// <summary>Waits for the end; looks every 20 ms, at first oftener.</summary>
    public async Task WaitForEndAsync(CancellationToken cancellation)
    {
        for (int round = 0; !HasEnded(); round++)
        {
            int pause = s_pausesMs[Math.Min(round, s_pausesMs.Length - 1)];
            await Task.Delay(pause, cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Sends SIGKILL, unless it has ended; false if that is not permitted.</summary>
    public bool TryKill() => TrySignal(Libc.SIGKILL);

    /// <summary>The same with SIGTERM.</summary>
    public bool TryTerminate() => TrySignal(Libc.SIGTERM);

    /// <inheritdoc/>
    public override string ToString() => $"process {Id} (started at tick {StartTicks})";

    // The descriptor is opened before the start time is compared, so the signal can't reach a later process with this number.
    // Where the kernel or a seccomp filter refuses one, kill(2) follows the comparison at once.
    private bool TrySignal(int signal)
    {
        nint descriptor = Libc.syscall(Libc.SYS_pidfd_open, Id, 0, 0, 0);
        using SafeFileHandle owned = new(descriptor, ownsHandle: descriptor >= 0);
        bool isSent = IsProcOwn && Of(Id) == this
            && (descriptor >= 0
                ? Libc.syscall(Libc.SYS_pidfd_send_signal, descriptor, signal, 0, 0)
                : Libc.kill(Id, signal)) == 0;
        return isSent || HasEnded();
    }

    private static Sight Look(int id, out ulong start, out bool dead)
    {
        start = 0;
        dead = false;
        ProcessStat stat;
        try
        {
            stat = ProcessStat.Read($"/proc/{id.ToString(CultureInfo.InvariantCulture)}");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A /proc that hides other users' processes looks the same as one without them, so the kernel is asked directly.
            return Exists(id) ? Sight.Hidden : Sight.Gone;
        }

        (start, dead) = (stat.StartTicks, stat.IsDead);
        return Sight.Seen;
    }

    /// <summary>Whether the kernel knows a process of this number (kill(2) with signal 0).</summary>
    private static bool Exists(int id) => Libc.kill(id, 0) == 0 || Marshal.GetLastPInvokeError() != Libc.ESRCH;

    private enum Sight
    {
        Seen,
        Hidden,
        Gone,
    }
}
