using System.Globalization;
using Cluster.Fencing.Exec;
using Cluster.Linux;

namespace Cluster.Fencing.PlugInHost;

/// <summary>What this process is to the system.</summary>
internal static class OwnProcess
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(1);
    private const string MemoryRank = "/proc/self/oom_score_adj";

    /// <summary>
    /// Leaves the daemon's session: Ctrl-C asks the daemon to end, which may still have to fence. And gives up the protection that the daemon has where memory runs out: a plug-in
    /// that leaks goes first.
    /// </summary>
    public static void StandApart()
    {
        _ = Libc.setsid();
        try
        {
            if (int.Parse(File.ReadAllText(MemoryRank), CultureInfo.InvariantCulture) < 0)
            {
                File.WriteAllText(MemoryRank, "0");
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // Then it has the daemon's.
        }
    }

    /// <summary>Ends this process at once, and before it what plug-ins started: nobody is there any more who knows what they do.</summary>
    public static void EndWithAllItStarted()
    {
        _ = Leftovers.OfThisProcess().KillAsync(Environment.ProcessId).Wait(s_patience);

        // The group goes with one signal, so that nothing can be started between the two.
        _ = Libc.kill(-Environment.ProcessId, Libc.SIGKILL);
        _ = Libc.kill(Environment.ProcessId, Libc.SIGKILL);
    }
}
