using System.Runtime.InteropServices;
using Cluster.Linux;

namespace Cluster.Api.Server.Hosting;

/// <summary>The program and the arguments of this process, as of its start: an upgrade may replace the file later.</summary>
internal sealed class OwnProgram
{
    private readonly string _path = Environment.ProcessPath ?? "/proc/self/exe";
    private readonly string[] _arguments = File.ReadAllText("/proc/self/cmdline").Split('\0')[..^1];

    /// <summary>
    /// Replaces this process by the file that is at the program's path now (execv(3)). It gets the environment that this process
    /// was started with, since .NET changes only its own copy.
    /// </summary>
    /// <remarks>
    /// The daemon's signals are blocked until the next program calls <see cref="AcceptSignals"/>. Before it has its handlers they
    /// would end it without a graceful leave.
    /// </remarks>
    /// <param name="stop">Completed if the daemon was asked to stop; the next program then gets SIGTERM.</param>
    /// <exception cref="IOException">Always, if it returns.</exception>
    public void ExecuteAgain(Task stop)
    {
        string?[] arguments = [.. _arguments, null];
        _ = Libc.pthread_sigmask(Libc.SIG_BLOCK, StopSignalSet(), before: default);
        if (stop.IsCompleted)
        {
            _ = Libc.raise(Libc.SIGTERM);
        }

        _ = Libc.execv(_path, arguments);
        throw new IOException($"can't execute {_path}: {Marshal.GetLastPInvokeErrorMessage()}; start clusterd at once");
    }

    /// <summary>To be called on the main thread, once the handlers are registered and before other threads are started.</summary>
    public static void AcceptSignals() => _ = Libc.pthread_sigmask(Libc.SIG_UNBLOCK, StopSignalSet(), before: default);

    private static ulong[] StopSignalSet() => Libc.SignalSet([Libc.SIGHUP, Libc.SIGINT, Libc.SIGUSR2, Libc.SIGTERM]);
}
