using System.Runtime.InteropServices;

namespace Cluster.Api.Server.Hosting;

/// <summary>The program and the arguments of this process, as of its start: an upgrade may replace the file later.</summary>
internal sealed partial class OwnProgram
{
    private const int Block = 0;
    private const int Unblock = 1;
    private const int SigInt = 2;
    private const int SigUsr2 = 12;
    private const int SigTerm = 15;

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
        _ = Mask(Block, StopSignalSet(), 0);
        if (stop.IsCompleted)
        {
            _ = Raise(SigTerm);
        }

        _ = Execute(_path, arguments);
        throw new IOException($"can't execute {_path}: {Marshal.GetLastPInvokeErrorMessage()}; start clusterd at once");
    }

    /// <summary>To be called on the main thread, once the handlers are registered and before other threads are started.</summary>
    public static void AcceptSignals() => _ = Mask(Unblock, StopSignalSet(), 0);

    /// <summary>A sigset_t has 1024 bits, the first for signal 1.</summary>
    private static ulong[] StopSignalSet() =>
        [(1UL << (SigInt - 1)) | (1UL << (SigUsr2 - 1)) | (1UL << (SigTerm - 1)), .. new ulong[15]];

    [LibraryImport("libc", EntryPoint = "pthread_sigmask")]
    private static partial int Mask(int how, [In] ulong[] set, nint former);

    [LibraryImport("libc", EntryPoint = "raise")]
    private static partial int Raise(int signal);

    [LibraryImport("libc", EntryPoint = "execv", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Execute(string path, string?[] arguments);
}
