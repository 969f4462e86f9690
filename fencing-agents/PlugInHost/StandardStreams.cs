using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Fencing.PlugInHost;

/// <summary>
/// Keeps the pipes to the daemon out of the plug-ins' reach. Afterwards standard input is empty and standard output is standard error, for plug-ins, for native code and for the programs
/// that they start: whoever prints, prints into the daemon's log.
/// </summary>
internal static partial class StandardStreams
{
    private const int In = 0;
    private const int Out = 1;
    private const int Error = 2;
    private const int CopyClosedInChildren = 1030; // F_DUPFD_CLOEXEC, fcntl(2)

    /// <summary>The pipes to the daemon. Before anything else uses the console.</summary>
    public static (Stream Input, Stream Output) Take()
    {
        var input = new FileStream(Copy(In), FileAccess.Read, bufferSize: 0);
        var output = new FileStream(Copy(Out), FileAccess.Write, bufferSize: 0);
        using SafeFileHandle nothing = File.OpenHandle("/dev/null");
        if (Replace(nothing.DangerousGetHandle().ToInt32(), In) < 0 || Replace(Error, Out) < 0)
        {
            throw Failed();
        }

        return (input, output);
    }

    private static SafeFileHandle Copy(int descriptor)
    {
        int copy = Control(descriptor, CopyClosedInChildren, Error + 1);
        return copy >= 0 ? new SafeFileHandle(copy, ownsHandle: true) : throw Failed();
    }

    private static IOException Failed() => new($"The pipes to clusterd can't be opened: {Marshal.GetPInvokeErrorMessage(Marshal.GetLastPInvokeError())}");

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(int descriptor, int command, int argument);

    [LibraryImport("libc", EntryPoint = "dup2", SetLastError = true)]
    private static partial int Replace(int descriptor, int replaced);
}
