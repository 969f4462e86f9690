using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Benchmarks;

/// <summary>System calls that the framework has no honest equivalent of.</summary>
internal static partial class NativeMethods
{
    private const int Monotonic = 1;
    private const int AbsoluteTime = 1;
    private const int ThreadCpuTime = 3;
    private const int SignalKill = 9;
    private const int SignalStop = 19;
    private const int SignalContinue = 18;
    private const int PidfdOpen = 434;
    private const int ProcessMadvise = 440;
    private const int AdvisePageOut = 21;
    private const int AdviseDontNeed = 4;
    private const int SocketLevel = 1;
    private const int PeerCredentials = 17;

    /// <summary>fdatasync(2).</summary>
    public static void SyncData(SafeFileHandle file)
    {
        if (FileDataSync(file) != 0)
        {
            throw new IOException($"fdatasync: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    /// <summary>Processor time that the calling thread has used, in nanoseconds (clock_gettime(2), CLOCK_THREAD_CPUTIME_ID).</summary>
    public static long ThreadCpuNanoseconds()
    {
        _ = ClockGetTime(ThreadCpuTime, out TimeSpec time);
        return (time.Seconds * 1_000_000_000) + time.Nanoseconds;
    }

    /// <summary>The id of the process that listens on a Unix socket (SO_PEERCRED, unix(7)).</summary>
    public static int ListenerOf(string path)
    {
        using Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        socket.Connect(new UnixDomainSocketEndPoint(path));
        Span<byte> credentials = stackalloc byte[3 * sizeof(int)];
        socket.GetRawSocketOption(SocketLevel, PeerCredentials, credentials);
        return BitConverter.ToInt32(credentials);
    }

    /// <summary>Ends one process with SIGKILL.</summary>
    public static void End(int process) => Signal(process, SignalKill);

    /// <summary>Stops one process with SIGSTOP.</summary>
    public static void Freeze(int process) => Signal(process, SignalStop);

    /// <summary>Lets it run again.</summary>
    public static void Thaw(int process) => Signal(process, SignalContinue);

    /// <summary>Reclaims a range of a process's pages (process_madvise(2)). The kernel refuses if they are locked.</summary>
    public static unsafe void TryPageOut(int process, long start, long end)
    {
        using SafeFileHandle handle = new(SystemCall(PidfdOpen, process, 0, 0, 0, 0), ownsHandle: true);
        long* range = stackalloc long[] { start, end - start };
        _ = SystemCall(ProcessMadvise, handle.DangerousGetHandle(), (nint)range, 1, AdvisePageOut, 0);
    }

    /// <summary>Drops the clean pages of a file that no process has mapped (posix_fadvise(2)).</summary>
    public static void DropCache(SafeFileHandle file) => _ = FileAdvise(file, 0, 0, AdviseDontNeed);

    private static void Signal(int process, int signal)
    {
        // kill(2) takes 0 and less for groups of processes.
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(process);
        if (Kill(process, signal) != 0)
        {
            throw new IOException($"kill: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    /// <summary>The same for all threads of a process (clock_getcpuclockid(3)).</summary>
    public static long ProcessCpuNanoseconds(int process) =>
        ClockOfProcess(process, out int clock) == 0 && ClockGetTime(clock, out TimeSpec time) == 0
            ? (time.Seconds * 1_000_000_000) + time.Nanoseconds
            : throw new InvalidOperationException($"process {process} has ended");

    /// <summary>Sleeps until a <see cref="System.Diagnostics.Stopwatch"/> timestamp, to less than a millisecond.</summary>
    public static void SleepUntil(long timestamp)
    {
        TimeSpec until = new() { Seconds = timestamp / 1_000_000_000, Nanoseconds = timestamp % 1_000_000_000 };
        _ = ClockSleep(Monotonic, AbsoluteTime, until, 0);
    }

    /// <summary>geteuid(2): 0 for root.</summary>
    [LibraryImport("libc", EntryPoint = "geteuid")]
    public static partial uint EffectiveUser();

    [LibraryImport("libc", EntryPoint = "kill", SetLastError = true)]
    private static partial int Kill(int process, int signal);

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    private static partial int ClockGetTime(int clock, out TimeSpec time);

    [LibraryImport("libc", EntryPoint = "clock_getcpuclockid")]
    private static partial int ClockOfProcess(int process, out int clock);

    [LibraryImport("libc", EntryPoint = "clock_nanosleep")]
    private static partial int ClockSleep(int clock, int flags, in TimeSpec time, nint left);

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    private static partial int FileDataSync(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "posix_fadvise")]
    private static partial int FileAdvise(SafeFileHandle file, long offset, long length, int advice);

    [LibraryImport("libc", EntryPoint = "syscall")]
    private static partial nint SystemCall(nint number, nint first, nint second, nint third, nint fourth, nint fifth);

    [StructLayout(LayoutKind.Sequential)]
    private struct TimeSpec
    {
        public long Seconds;
        public long Nanoseconds;
    }
}
