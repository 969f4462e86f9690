using System.Globalization;
using Cluster.Client;
using Cluster.Client.Processes;
using Cluster.Linux;
using Cluster.Membership;

namespace Cluster.Runtime.Processes;

/// <summary>A process for which a group member of this node holds something.</summary>
/// <param name="Member">The member.</param>
/// <param name="Process">The process.</param>
/// <param name="User">The member's user, who may release it.</param>
/// <param name="Group">The group named after that user, or none. The policy kills only processes of either.</param>
/// <param name="Policy">What becomes of it if it does not let go.</param>
internal sealed record Holder(MemberId Member, ProcessIdentity Process, uint User, uint Group, HolderPolicy Policy) : IHolder
{
    /// <inheritdoc cref="HolderProcess.Linger"/>
    public TimeSpan Linger { get; init; }

    /// <summary>Whether it stands for what its member keeps until the node stops, and not for leases.</summary>
    public bool IsGuard => IsGuardLinger(Linger);

    /// <inheritdoc cref="HolderProcess.Origin"/>
    public MemberId Origin { get; init; }

    public HolderKey Key => new(KeyOf(Process), IsGuard, Origin);

    public bool HasTimeout => Policy.Action != LateHolder.Wait;

    /// <summary>Answers for its descendants after its end; see <see cref="HolderProcess.HeirStartTicks"/>.</summary>
    public ProcessIdentity? Heir { get; init; }

    public ProcessKey? HeirKey => Heir is { } heir ? KeyOf(heir) : null;

    /// <summary>The process that keeps it a holder: itself, then its heir. Null once both have ended.</summary>
    public ProcessIdentity? Survivor => !Process.HasEnded() ? Process : Heir is { } heir && !heir.HasEnded() ? heir : null;

    public static ProcessKey KeyOf(ProcessIdentity process) => new(process.Id, process.StartTicks);

    /// <summary>The mark of a guard; see <see cref="HolderProcess.Linger"/>.</summary>
    public static bool IsGuardLinger(TimeSpan linger) => linger >= TimeSpan.FromDays(49);

    /// <summary>
    /// The parent of a process, if it has that start time. Otherwise the process itself: it has been adopted by another, such as
    /// init, which will never end.
    /// </summary>
    public static ProcessIdentity HeirOf(ProcessIdentity process, ulong startTicks)
    {
        try
        {
            string line = File.ReadLines($"/proc/{process.Id}/status")
                .First(each => each.StartsWith("PPid:", StringComparison.Ordinal));
            ProcessIdentity parent = new(int.Parse(line.AsSpan("PPid:".Length), CultureInfo.InvariantCulture), startTicks);
            return parent.Id > 0 && !parent.HasEnded() ? parent : process;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return process;
        }
    }

    /// <summary>
    /// Whether the daemon may kill it. The member only claims that it is its client, so this goes no further than the processes
    /// that could be: those of its user or its group. A member that runs as root could kill any itself.
    /// </summary>
    public bool MayBeKilled() =>
        Process.Id != Environment.ProcessId
        && BestEffort.Read(() => MayBeKilled(File.ReadAllLines($"/proc/{Process.Id}/status")));

    /// <summary>Decides by the lines of /proc/PID/status (proc(5)).</summary>
    internal bool MayBeKilled(string[] status)
    {
        string[] Field(string name) => Array.Find(status, line => line.StartsWith(name, StringComparison.Ordinal)) is { } found
            ? found[name.Length..].Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)
            : [];

        // A signal to a thread's number ends its whole process.
        return Field("Tgid:").Contains($"{Process.Id}")
            && (User == 0 || Field("Uid:").Contains($"{User}") || Field("Gid:").Concat(Field("Groups:")).Contains($"{Group}"));
    }
}
