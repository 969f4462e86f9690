using System.Globalization;
using Cluster.Client;
using Cluster.Client.Processes;
using Cluster.Linux;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime.Processes;

namespace Cluster.Runtime.MemberSocket;

/// <summary>
/// A member that goes into the background leaves its connection to a child, its <em>heir</em>, which is the member's process from
/// then on. The replicated state may go on naming the first process, so the heir is also recorded as a holder: no later daemon
/// and no later incarnation takes the member for stopped while it lives (S3).
/// </summary>
internal static class MemberHeirs
{
    /// <summary>
    /// The sockets of a process that has just connected, among which is its end of the connection. The kernel does not say
    /// which. Its standard streams and what it shares with its parent are left out, because unrelated processes have those too.
    /// </summary>
    public static HashSet<string> SocketsOf(ProcessIdentity process)
    {
        HashSet<string> sockets = [.. OpenSockets(process.Id)];
        if (sockets.Count > 1 && ProcessStat.TryRead($"/proc/{process.Id}") is { } stat)
        {
            sockets.ExceptWith(OpenSockets(stat.Parent));
        }

        return sockets;
    }

    /// <summary>The process with the most of a session's sockets, and of those the oldest; null if none can be seen.</summary>
    public static ProcessIdentity? Find(MemberSession session) => (
        from folder in BestEffort.Read(() => Directory.GetDirectories("/proc")) ?? []
        let id = int.TryParse(Path.GetFileName(folder), CultureInfo.InvariantCulture, out int number) ? number : 0
        where id > 0
        let process = ProcessIdentity.Of(id)
        where process?.StartTicks >= session.Process.StartTicks
        let shared = OpenSockets(id).Count(session.Sockets.Contains)
        where shared > 0
        orderby shared descending, process!.Value.StartTicks, id
        select process).FirstOrDefault();

    /// <summary>Makes an heir the process of a session.</summary>
    /// <returns>False if it can't be recorded. Then only the open connection shows that the member lives.</returns>
    public static bool TryInstall(IMemberHost host, MemberSession session, ProcessIdentity heir)
    {
        HolderPolicy wait = new(LateHolder.Wait, TimeSpan.Zero);
        foreach (MemberSession.Stay stay in session.Stays().Where(each => !each.IsKernelHeld))
        {
            // No other holder has its own member as its origin.
            Holder holder = new(stay.Member, heir, session.User ?? 0, UserDatabase.NoGroup, wait) { Origin = stay.Member };
            if (host.Holders.Add(holder) is not null)
            {
                return false;
            }
        }

        session.Process = heir;
        host.Memberships.NoteProcess(session);
        return true;
    }

    /// <summary>Has the cluster name the heir, which is then the process that is waited for, or ended if it hangs.</summary>
    public static async Task PublishAsync(IMemberHost host, MemberSession session, CancellationToken stop)
    {
        ProcessIdentity heir = session.Process;
        foreach (MemberSession.Stay stay in session.Stays().Where(each => !each.IsKernelHeld))
        {
            GroupReport report = new()
            {
                Group = stay.Group,
                Member = stay.Member.Value,
                HeirProcessId = heir.Id,
                HeirProcessStart = heir.StartTicks,
            };
            if (host.FeatureLevel >= FeatureLevels.Rules)
            {
                await host.SubmitAsync(new Command { GroupReport = report }, stop).ConfigureAwait(false);
            }
        }
    }

    /// <summary>An heir that leaves a group holds nothing of it any more.</summary>
    public static void Release(HolderRegistry holders, MemberSession session, MemberId member) =>
        holders.TryRelease(member, session.Process, session.User ?? 0, origin: member);

    private static IEnumerable<string> OpenSockets(int process) =>
        from path in BestEffort.Read(() => Directory.GetFileSystemEntries($"/proc/{process}/fd")) ?? []
        where Path.GetFileName(path) is not ("0" or "1" or "2")
        let target = BestEffort.Read(() => new FileInfo(path).LinkTarget)
        where target is not null && target.StartsWith("socket:", StringComparison.Ordinal)
        select target;
}
