using System.Globalization;
using Cluster.Client;
using Cluster.Client.Processes;
using Cluster.Linux;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime.Processes;

namespace Cluster.Runtime.MemberSocket;

/// <summary>
/// A member that goes into the background leaves its connection to children, its <em>heirs</em>, one of which is the member's
/// process from then on. All are recorded as holders, so no later daemon and no later incarnation takes the member for stopped
/// while one lives (S3).
/// </summary>
internal static class MemberHeirs
{
    /// <summary>
    /// The sockets of a process that has just connected, among which is its end of the connection. The kernel does not say
    /// which. Its standard streams and what it shares with its parent are left out, because unrelated processes have those too.
    /// The cluster's own programs leave no heirs, and may have many descriptors.
    /// </summary>
    public static HashSet<string> SocketsOf(ProcessIdentity process)
    {
        HashSet<string> sockets = MemberShares.IsOwn(() => ProcessFacts.NameOf(process)) ? [] : [.. OpenSockets(process.Id)];
        if (sockets.Count > 1 && ProcessStat.TryRead($"/proc/{process.Id}") is { } stat)
        {
            sockets.ExceptWith(OpenSockets(stat.Parent));
        }

        return sockets;
    }

    /// <summary>The processes that have a session's sockets: first those with the most, and of those the oldest.</summary>
    public static ProcessIdentity[] Find(MemberSession session) => session.Sockets.Count == 0 ? [] : [..
        from folder in BestEffort.Read(() => Directory.GetDirectories("/proc")) ?? []
        let id = int.TryParse(Path.GetFileName(folder), CultureInfo.InvariantCulture, out int number) ? number : 0
        where id > 0
        let process = ProcessIdentity.Of(id)
        where process?.StartTicks >= session.Process.StartTicks
        let shared = OpenSockets(id).Count(session.Sockets.Contains)
        where shared > 0
        orderby shared descending, process!.Value.StartTicks, id
        select process!.Value];

    /// <summary>The recorded heirs of a member that live, the oldest first.</summary>
    public static IEnumerable<ProcessIdentity> Of(HolderRegistry holders, MemberId member) => holders.Of(member)
        .Where(holder => holder.Origin == member && !holder.Process.HasEnded())
        .Select(holder => holder.Process)
        .OrderBy(process => process.StartTicks);

    /// <summary>The same for all members of a session.</summary>
    public static IEnumerable<ProcessIdentity> Of(HolderRegistry holders, MemberSession session) =>
        session.Stays().SelectMany(stay => Of(holders, stay.Member));

    /// <returns>False if it can't be recorded. Then only the open connection shows that the member lives.</returns>
    public static bool TryRecord(HolderRegistry holders, MemberSession session, ProcessIdentity heir)
    {
        // No other holder has its own member as its origin.
        HolderPolicy wait = new(LateHolder.Wait, TimeSpan.Zero);
        return session.Stays().Where(each => !each.IsKernelHeld).All(stay => holders.Add(
            new Holder(stay.Member, heir, session.User ?? 0, UserDatabase.NoGroup, wait) { Origin = stay.Member }) is null);
    }

    /// <summary>Has the cluster name the heir as the member's process.</summary>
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

    /// <summary>An heir that leaves a group speaks for the whole member, so no heir holds anything of it any more.</summary>
    public static void Release(HolderRegistry holders, MemberSession session, MemberId member)
    {
        ProcessIdentity[] heirs = [.. Of(holders, member)];
        if (session.Find(member) is not null || heirs.Contains(session.Process))
        {
            Array.ForEach(heirs, heir => holders.TryRelease(member, heir, session.User ?? 0, origin: member));
        }
    }

    private static IEnumerable<string> OpenSockets(int process) =>
        from path in BestEffort.Read(() => Directory.GetFileSystemEntries($"/proc/{process}/fd")) ?? []
        where Path.GetFileName(path) is not ("0" or "1" or "2")
        let target = BestEffort.Read(() => new FileInfo(path).LinkTarget)
        where target is not null && target.StartsWith("socket:", StringComparison.Ordinal)
        select target;
}
