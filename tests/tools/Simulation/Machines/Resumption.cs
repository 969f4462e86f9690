using Cluster.Membership;
using Cluster.Simulation.Holders;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Machines;

/// <summary>What the shell of a restarted daemon does about the lock holders of the incarnation that it resumes.</summary>
internal static class Resumption
{
    /// <summary>The incarnation that the file in the data folder offers after a daemon of this boot has ended.</summary>
    public static Incarnation LeftBy(Daemon? former)
    {
        Incarnation incarnation = former?.Core.LocalIncarnation ?? Incarnation.None;
        bool IsMember(ToyLockHolder holder) => holder.MemberKnown && holder.Incarnation == incarnation;
        bool isKept = former is not null && (former.IsAnnounced || former.Machine.Holders.Any(IsMember));
        isKept |= former?.Machine.Kernel is { } kernel && kernel.Mounted != MemberId.None && kernel.Incarnation == incarnation;
        isKept |= former is { Machine.Units: not null, Core.IsInGroup: true };
        return isKept ? incarnation : Incarnation.None;
    }

    /// <summary>The log has decided: members that ended meanwhile are taken out, and the others repeat their requests.</summary>
    public static void Finish(World world, Daemon daemon)
    {
        foreach (GroupRecord group in daemon.Core.State.Groups.Where(each => world.Plan.Groups.Contains(each.Name)).ToArray())
        {
            IEnumerable<GroupMember> departed = group.Departed.Where(each => !each.Clean).Select(each => each.Member);
            foreach (GroupMember member in group.Members.Select(each => each.Member).Concat(departed).ToArray())
            {
                if (member.Incarnation == daemon.Core.Incarnation
                    && world.Checks.Facts.Process(member.Endpoint) is { Alive: false } dead)
                {
                    dead.Id = member.Id;
                    new Departure(world, daemon, dead).Submit();
                }
            }
        }

        foreach (ToyLockHolder holder in daemon.Machine.Holders.ToArray())
        {
            holder.RepeatRequests(daemon);
        }
    }
}
