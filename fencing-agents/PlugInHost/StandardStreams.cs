using System.Runtime.InteropServices;
using Cluster.Linux;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Fencing.PlugInHost;

/// <summary>
/// Keeps the pipes to the daemon out of the plug-ins' reach. Afterwards standard input is empty and standard output is standard error, for plug-ins, for native code and for the programs
/// that they start: whoever prints, prints into the daemon's log.
/// </summary>
internal static class StandardStreams
{
    private const int In = 0;
    private const int Out = 1;
    private const int Error = 2;

    /// <summary>The pipes to the daemon. Before anything else uses the console.</summary>
    public static (Stream Input, Stream Output) Take()
    {
        var input = new FileStream(Copy(In), FileAccess.Read, bufferSize: 0);
        var output = new FileStream(Copy(Out), FileAccess.Write, bufferSize: 0);
        using SafeFileHandle nothing = File.OpenHandle("/dev/null");
        if (Libc.dup2(nothing.DangerousGetHandle().ToInt32(), In) < 0 || Libc.dup2(Error, Out) < 0)
        {
            throw Failed();
        }

        return (input, output);
    }

    private static SafeFileHandle Copy(int descriptor)
    {
        int copy = Libc.fcntl(descriptor, Libc.F_DUPFD_CLOEXEC, Error + 1);
        return copy >= 0 ? new SafeFileHandle(copy, ownsHandle: true) : throw Failed();
    }

    private static IOException Failed() => new($"The pipes to clusterd can't be opened: {Marshal.GetPInvokeErrorMessage(Marshal.GetLastPInvokeError())}");
}
