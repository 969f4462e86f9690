using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Cluster.Fencing.Exec;

/// <summary>
/// Kills an agent with everything it started. Agents run in a session of their own (setsid), so that one signal reaches the whole
/// process group at the same moment, also one that starts processes faster than they could be counted.
/// </summary>
internal static partial class ProcessGroup
{
    private const int SigKill = 9;

    /// <summary>The program that starts another one in a session of its own; null where there is none.</summary>
    public static readonly string? Launcher = File.Exists("/usr/bin/setsid") ? "/usr/bin/setsid" : null;

    /// <summary>Kills one whose leader has not ended: only then is the number surely still its own.</summary>
    public static void Kill(Process leader)
    {
        if (Launcher is not null && !leader.HasExited)
        {
            // Fails when the group is not there yet; the second way covers that.
            _ = SendSignal(-leader.Id, SigKill);
        }

        try
        {
            leader.Kill(entireProcessTree: true);
        }
        catch (Exception error) when (error is InvalidOperationException or System.ComponentModel.Win32Exception or AggregateException)
        {
            // It has ended by itself.
        }
    }

    [LibraryImport("libc", EntryPoint = "kill")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    internal static partial int SendSignal(int process, int signal);
}
