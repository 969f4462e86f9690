using System.Runtime.InteropServices;

namespace Cluster.Api.Server.Hosting;

/// <summary>The program and the arguments of this process, as of its start: an upgrade may replace the file later.</summary>
internal sealed partial class OwnProgram
{
    private readonly string _path = Environment.ProcessPath ?? "/proc/self/exe";
    private readonly string[] _arguments = File.ReadAllText("/proc/self/cmdline").Split('\0')[..^1];

    /// <summary>
    /// Replaces this process by the file that is at the program's path now (execv(3)). It gets the environment that this process
    /// was started with, since .NET changes only its own copy.
    /// </summary>
    /// <exception cref="IOException">Always, if it returns.</exception>
    public void ExecuteAgain()
    {
        _ = Execute(_path, [.. _arguments, null]);
        throw new IOException($"can't execute {_path}: {Marshal.GetLastPInvokeErrorMessage()}; start clusterd at once");
    }

    [LibraryImport("libc", EntryPoint = "execv", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Execute(string path, string?[] arguments);
}
