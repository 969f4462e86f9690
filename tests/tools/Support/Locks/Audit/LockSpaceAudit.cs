using Cluster.Locks.Mastering.Tests.Simulation;
using Cluster.Membership;

namespace Cluster.Locks.Mastering.Tests.Audit;

/// <summary>
/// Compares what the members of a lock space believe. A wrong belief is far more common than the wrong grant that it leads to
/// after several further rare steps, so the simulations do not wait for the grant.
/// <para>
/// The beliefs must agree whenever the lock space is <em>settled</em>: all members serve one generation with a lease, no message
/// is under way, and no work waits for a tick. A broken invariant is a <see cref="Violation"/> that begins with "audit".
/// </para>
/// </summary>
internal static class LockSpaceAudit
{
    /// <summary>Audits the newest generation among these members. False, and nothing is checked, unless it is settled.</summary>
    public static bool TryCheck(IReadOnlyList<LockSpaceCore> running)
    {
        LockSpaceCore? newest = null;
        foreach (LockSpaceCore core in running)
        {
            newest = newest is null || core.Generation > newest.Generation ? core : newest;
        }

        if (newest is null || !IsIdle(newest))
        {
            return false;
        }

        LockSpaceCore[] members = [.. running.Where(core => newest.Parts.View.IsMember(core.Self))];
        bool isSettled = members.Length == newest.Members.Count
            && Array.TrueForAll(members, core => core.Generation == newest.Generation && IsIdle(core))
            && Array.TrueForAll(members, from => Array.TrueForAll(members, to => from == to || HasDelivered(from, to)));
        if (isSettled)
        {
            Check(Array.ConvertAll(members, core => new MemberState(core)));
        }

        return isSettled;
    }

    /// <summary>Whether a member has nothing to do until a message or a user's call arrives.</summary>
    public static bool IsIdle(LockSpaceCore core) =>
        core.Parts is { View.MayServe: true, Answers.HasRefused: false, Mover.AwaitsAnswers: false }
        && core is { HasBacklog: false, Counters.Deferred: 0 };

    /// <summary>Audits all members of a settled lock space.</summary>
    public static void Check(IReadOnlyList<MemberState> members)
    {
        Dictionary<ResourceName, MemberState> masters = FindMasters(members);
        foreach (MemberState member in members)
        {
            HolderAudit.Check(member, masters);
        }

        foreach (MemberState member in members)
        {
            TableAudit.Check(member, members);
            CheckDirectory(member, members, masters);
        }
    }

    public static Violation Broken(string invariant, string facts) => new($"audit: {invariant}: {facts}");

    private static bool HasDelivered(LockSpaceCore from, LockSpaceCore to) =>
        from.Parts.Channel.LinkTo(to.Self) is { HeldBack.Count: 0 } sending
        && to.Parts.Channel.LinkTo(from.Self) is { Early.Count: 0 } taking
        && sending.LastSent == taking.LastTaken;

    private static Dictionary<ResourceName, MemberState> FindMasters(IReadOnlyList<MemberState> members)
    {
        Dictionary<ResourceName, MemberState> masters = [];
        foreach (MemberState member in members)
        {
            foreach (ResourceName root in member.Roots)
            {
                if (!masters.TryAdd(root, member))
                {
                    throw Broken("two masters", $"{root} is in the tables of {masters[root].Self} and {member.Self}");
                }
            }
        }

        return masters;
    }

    private static void CheckDirectory(
        MemberState member, IReadOnlyList<MemberState> members, Dictionary<ResourceName, MemberState> masters)
    {
        foreach (ResourceName root in member.Roots)
        {
            MemberId named = member.Server
                ?? members.First(each => each.Self == member.DirectoryMemberOf(root)).Directory.GetValueOrDefault(root);
            if (named != member.Self)
            {
                throw Broken("wrong directory", $"{member.Self} masters {root}, but a lookup would return {named}");
            }
        }

        foreach ((ResourceName root, MemberId named) in member.Directory)
        {
            if (member.DirectoryMemberOf(root) != member.Self || masters.GetValueOrDefault(root)?.Self != named)
            {
                throw Broken("wrong directory", $"{member.Self} has a stale entry that names {named} as the master of {root}");
            }
        }
    }
}
