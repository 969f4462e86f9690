using Cluster.Linux;

namespace Cluster.Api.Cli.Locking;

/// <summary>
/// Signals that are blocked in all threads and taken synchronously. .NET's own handlers do not show who sent a signal, and they
/// reset the terminal's modes after SIGCONT, under a command that has set its own.
/// </summary>
internal static unsafe class Signals
{
    public const int HangUp = 1;
    public const int Interrupt = 2;
    public const int Kill = 9;
    public const int Pipe = 13;
    public const int Terminate = 15;
    public const int Child = 17;
    public const int Continue = 18;

    /// <summary>A real-time signal that has a keeper send SIGKILL now, whatever is left of its <c>--kill-after</c>.</summary>
    public const int Hurry = 40;

    private const int Quit = 3;
    private const int User1 = 10;
    private const int User2 = 12;
    private const int BackgroundWrite = 22;

    private const int SentByKernel = 0x80;
    private const nint Ignore = 1;

    /// <summary>Those that are passed on to the command.</summary>
    public static int[] Passed { get; } = [HangUp, Interrupt, Quit, User1, User2, Terminate];

    /// <summary>With SIGTTOU, so that a message does not stop a process in the background.</summary>
    public static int[] Blocked { get; } = [.. Passed, Child, Hurry, BackgroundWrite];

    /// <summary>Blocks <see cref="Blocked"/> in this thread; false if they were blocked before.</summary>
    public static bool Block()
    {
        ulong[] wanted = Libc.SignalSet(Blocked);
        ulong[] before = Libc.SignalSet([]);
        _ = Libc.pthread_sigmask(Libc.SIG_BLOCK, wanted, before);
        return (before[0] & wanted[0]) != wanted[0];
    }

    /// <summary>As under nohup(1).</summary>
    public static bool IsIgnored(int signal)
    {
        nint* action = stackalloc nint[32]; // struct sigaction begins with the handler.
        return Libc.sigaction(signal, null, action) == 0 && action[0] == Ignore;
    }

    /// <summary>Restores the default action.</summary>
    public static void Reset(int signal)
    {
        nint* action = stackalloc nint[32];
        Libc.Check(Libc.sigaction(signal, action, null));
    }

    /// <summary>Takes one of the signals; null after the timeout, or if the wait was interrupted.</summary>
    public static Signal? Wait(ReadOnlySpan<int> signals, TimeSpan timeout)
    {
        int* information = stackalloc int[Libc.SignalInformationWords];
        long* time = stackalloc long[] { (long)timeout.TotalSeconds, timeout.Milliseconds * 1_000_000L };
        int number = Libc.sigtimedwait(Libc.SignalSet(signals), information, timeout == Timeout.InfiniteTimeSpan ? null : time);
        return number > 0 ? new Signal(number, number is Interrupt or Quit && information[2] == SentByKernel) : null;
    }

    /// <summary>A process that may not be signalled is left alone.</summary>
    public static void Send(int process, int signal) => _ = Libc.kill(process, signal);

    /// <summary>Ends a <see cref="Wait"/> for <see cref="Child"/>, or the next one.</summary>
    public static void Wake() => Send(Environment.ProcessId, Child);

    /// <summary>Ends this process as if it had never handled the signal.</summary>
    public static void DieOf(int signal)
    {
        Reset(signal);
        _ = Libc.pthread_sigmask(Libc.SIG_UNBLOCK, Libc.SignalSet([signal]), Libc.SignalSet([]));
        Send(Environment.ProcessId, signal);
    }
}
