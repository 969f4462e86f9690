using System.ComponentModel;
using System.Runtime.InteropServices;

namespace Cluster.Api.Cli.Locking;

/// <summary>The C library, with the numbers and layouts of 64-bit Linux.</summary>
internal static unsafe partial class Libc
{
    public const int NoSuchFile = 2;
    public const int Interrupted = 4;
    public const int OpenNonBlocking = 0x800;
    public const int OpenCloseOnExec = 0x80000;
    public const int SetDescriptorFlags = 2;
    public const int CloseOnExec = 1;

    /// <summary>The size of <c>siginfo_t</c> in integers.</summary>
    public const int SignalInformationWords = 32;

    /// <exception cref="Win32Exception">The call has failed.</exception>
    public static void Check(int result)
    {
        if (result < 0)
        {
            throw new Win32Exception(Marshal.GetLastPInvokeError());
        }
    }

    [LibraryImport("libc", EntryPoint = "close", SetLastError = true)]
    public static partial int Close(int descriptor);

    [LibraryImport("libc", EntryPoint = "execve", SetLastError = true)]
    public static partial int Execute(ReadOnlySpan<byte> path, ReadOnlySpan<nint> arguments, ReadOnlySpan<nint> variables);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    public static partial int Control(int descriptor, int command, int argument);

    [LibraryImport("libc", EntryPoint = "getpgrp")]
    public static partial int GetProcessGroup();

    [LibraryImport("libc", EntryPoint = "kill")]
    public static partial int Kill(int process, int signal);

    [LibraryImport("libc", EntryPoint = "pipe2", SetLastError = true)]
    public static partial int Pipe(int* ends, int flags);

    [LibraryImport("libc", EntryPoint = "posix_spawnp")]
    public static partial int Spawn(
        out int process,
        ReadOnlySpan<byte> program,
        void* fileActions,
        void* attributes,
        ReadOnlySpan<nint> arguments,
        ReadOnlySpan<nint> variables);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_init")]
    public static partial int InitializeAttributes(void* attributes);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_setflags")]
    public static partial int SetFlags(void* attributes, short flags);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_setpgroup")]
    public static partial int SetGroup(void* attributes, int group);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_setsigdefault")]
    public static partial int SetDefaultSignals(void* attributes, ReadOnlySpan<ulong> signals);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_setsigmask")]
    public static partial int SetMask(void* attributes, ReadOnlySpan<ulong> signals);

    [LibraryImport("libc", EntryPoint = "prctl", SetLastError = true)]
    public static partial int ProcessControl(int option, nuint second, nuint third, nuint fourth, nuint fifth);

    [LibraryImport("libc", EntryPoint = "pthread_sigmask")]
    public static partial int ChangeMask(int how, ReadOnlySpan<ulong> signals, Span<ulong> before);

    [LibraryImport("libc", EntryPoint = "read", SetLastError = true)]
    public static partial nint Read(int descriptor, byte* bytes, nuint count);

    [LibraryImport("libc", EntryPoint = "sigaction", SetLastError = true)]
    public static partial int SignalAction(int signal, void* action, void* before);

    [LibraryImport("libc", EntryPoint = "sigtimedwait")]
    public static partial int WaitForSignal(ReadOnlySpan<ulong> signals, int* information, long* timeout);

    [LibraryImport("libc", EntryPoint = "waitid")]
    public static partial int WaitForId(int kind, int id, int* information, int options);

    [LibraryImport("libc", EntryPoint = "waitpid")]
    public static partial int WaitForProcess(int process, out int status, int options);

    [LibraryImport("libc", EntryPoint = "write")]
    public static partial nint Write(int descriptor, byte* bytes, nuint count);
}
