using Cluster.Linux;
using Cluster.Locks;

namespace Cluster.Api.Cli.Locking;

/// <summary>The locks under which this process runs. Each keeper adds its own to a variable of the command's.</summary>
internal static class EnclosingLocks
{
    public const string Variable = "CLUSTER_LOCK_ENCLOSING";

    private static string[] Entries =>
        Environment.GetEnvironmentVariable(Variable)?.Split(' ', StringSplitOptions.RemoveEmptyEntries) ?? [];

    /// <summary>The variable for this keeper's command. A lock that its other processes may outlast is left out.</summary>
    public static string With(LockJob job) =>
        string.Join(' ', job.LeavesRest ? Entries : Entries.Append(Entry(OwnProcess.StartTicks(), job, job.Mode)));

    /// <summary>Whether an ancestor holds the job's lock in a mode that excludes it, and so will outlast any wait.</summary>
    public static bool Exclude(LockJob job)
    {
        // The variable alone proves nothing: at(1), for one, passes it on to unrelated processes.
        string[] entries = Entries;
        for (string folder = "/proc/self"; entries.Length > 0 && ProcessStat.TryRead(folder) is { } each;)
        {
            if (Enum.GetValues<LockMode>().Any(mode =>
                !LockCompatibility.AreCompatible(mode, job.Mode) && entries.Contains(Entry(each.StartTicks, job, mode))))
            {
                return true;
            }

            folder = $"/proc/{each.Parent}";
        }

        return false;
    }

    private static string Entry(ulong keeperStart, LockJob job, LockMode mode) =>
        $"{keeperStart}/{Uri.EscapeDataString(job.Space)}/{Uri.EscapeDataString(job.Name)}/{mode}";
}
