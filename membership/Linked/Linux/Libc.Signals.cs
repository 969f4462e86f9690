using System.Runtime.InteropServices;

namespace Cluster.Linux;

// Signals.
internal static unsafe partial class Libc
{
    public const int SIGHUP = 1;
    public const int SIGINT = 2;
    public const int SIGKILL = 9;
    public const int SIGUSR2 = 12;
    public const int SIGPIPE = 13;
    public const int SIGTERM = 15;
    public const int SIGCONT = 18;
    public const int SIGSTOP = 19;
    public const int SIG_BLOCK = 0;
    public const int SIG_UNBLOCK = 1;
    public const int SYS_pidfd_send_signal = 424;
    public const int SYS_pidfd_open = 434;
    public const int SYS_pidfd_getfd = 438;

    /// <summary>The size of <c>siginfo_t</c> in integers.</summary>
    public const int SignalInformationWords = 32;

    /// <summary>A <c>sigset_t</c>: 1024 bits, the first for signal 1.</summary>
    public static ulong[] SignalSet(ReadOnlySpan<int> signals)
    {
        ulong[] set = new ulong[16];
        foreach (int number in signals)
        {
            set[0] |= 1UL << (number - 1);
        }

        return set;
    }

    /// <summary>
    /// The runtime ignores SIGPIPE, which child processes inherit. A handler that does nothing has the same effect on this
    /// process, and exec resets it. Managed code can't be a handler, so getpid(2) is.
    /// </summary>
    public static void RestoreSigpipeForChildren()
    {
        if (NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), "getpid", out nint handler))
        {
            _ = signal(SIGPIPE, handler);
        }
    }

    [LibraryImport(Library, SetLastError = true)]
    public static partial int kill(int process, int signal);

    [LibraryImport(Library, SetLastError = true)]
    public static partial nint syscall(nint number, nint first, nint second, nint third, nint fourth);

    [LibraryImport(Library)]
    public static partial int raise(int signal);

    [LibraryImport(Library)]
    public static partial nint signal(int number, nint action);

    [LibraryImport(Library, SetLastError = true)]
    public static partial int sigaction(int signal, void* action, void* before);

    [LibraryImport(Library)]
    public static partial int pthread_sigmask(int how, ReadOnlySpan<ulong> signals, Span<ulong> before);

    [LibraryImport(Library)]
    public static partial int sigtimedwait(ReadOnlySpan<ulong> signals, int* information, long* timeout);
}
