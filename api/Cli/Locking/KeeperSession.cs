using Cluster.Linux;

namespace Cluster.Api.Cli.Locking;

/// <summary>
/// Takes the keeper out of its caller's session. While the command's parent is in another group of that session, the caller's
/// group does not count as orphaned. The command's exit would orphan it, and if a member is stopped, the kernel would send all
/// members SIGHUP (_exit(2)). The command inherits the session, so the keeper can leave only after it has started the command.
/// </summary>
internal static class KeeperSession
{
    /// <summary>Calls <paramref name="start"/>, which starts the command in the caller's group, and returns its result.</summary>
    public static int LeaveAfter(int group, Func<int> start)
    {
        // A quick command may exit before the keeper has left, which is harmless while the keeper is in the group. But a
        // SIGKILL for the group would hit it there, so it joins early only if it must.
        if (HasStoppedMember(group))
        {
            _ = Libc.setpgid(0, group);
        }

        try
        {
            return start();
        }
        finally
        {
            _ = Libc.setpgid(0, group); // The leader of a group can't start a session.
            if (Libc.setsid() < 0)
            {
                _ = Libc.setpgid(0, 0);
            }
        }
    }

    private static bool HasStoppedMember(int group) =>
        Children.AllProcesses().Any(id => Libc.getpgid(id) == group && ProcessStat.TryRead($"/proc/{id}")?.State == 'T');
}
