using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// When a group that waits for fencing starts an interim generation, in which its members withhold what the unfenced ones may
/// hold. See decision 0015.
/// </summary>
internal sealed class InterimRules(NodeTable nodes)
{
    /// <summary>
    /// The departed members that an interim generation must not purge; empty if the group can have none. A member that ended
    /// cleanly is among them while its successor on that node is, because the successor may have taken over its locks.
    /// </summary>
    public DepartedMember[] UnfencedOf(GroupRecord group)
    {
        if (group.RequiredEvidence <= Evidence.LeaseExpired
            || group.IsKernelHeld
            || group.Members.Any(member => !member.TakesInterim)
            || group.Departed.Any(gone => gone.LastGeneration == Generation.Zero))
        {
            return [];
        }

        return
        [
            .. group.Departed.Where(gone => !IsUp(gone) && group.Departed.Any(other =>
                !other.Clean && other.Member.Node == gone.Member.Node && other.Member.Incarnation == gone.Member.Incarnation)),
        ];
    }

    /// <summary>
    /// <see cref="UnfencedOf"/> if an interim generation is to start now, otherwise empty. An ordinary failover needs none: its
    /// survivors serve the last generation. Holders on a node that is up are awaited, since their locks may yet be replayed.
    /// </summary>
    public DepartedMember[] UnfencedIfDue(GroupRecord group)
    {
        DepartedMember[] unfenced = UnfencedOf(group);
        bool hasIdleMember = group.Members.Any(member => member.Acknowledged != group.Generation);
        bool freesLocks = group.Departed.Count > unfenced.Length
            && unfenced.Any(gone => gone.LastGeneration < group.Generation || MayStayUnfenced(gone));
        bool awaitsProcess = group.Departed.Any(gone => !gone.Clean && IsUp(gone));
        return group.Members.Count > 0 && !awaitsProcess && (hasIdleMember || freesLocks) ? unfenced : [];
    }

    private bool MayStayUnfenced(DepartedMember gone) => nodes.Find(gone.Member.Node) is { Kubelet.Length: > 0 };

    private bool IsUp(DepartedMember gone) => nodes.IsStillUp(gone.Member.Node, gone.Member.Incarnation);
}
