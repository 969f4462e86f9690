using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// When a group that waits for fencing, or for an absent member, starts an interim generation, in which its members withhold
/// what the unfenced ones may hold. See decision 0015.
/// </summary>
internal sealed class InterimRules(NodeTable nodes)
{
    /// <summary>Whether the group can have interim generations.</summary>
    public static bool AreTakenBy(GroupRecord group) =>
        group.RequiredEvidence > Evidence.LeaseExpired
        && !group.IsKernelHeld
        && group.Members.All(member => member.TakesInterim)
        && group.Departed.All(gone => gone.LastGeneration != Generation.Zero);

    /// <summary>
    /// The departed members that an interim generation must not purge; empty if the group can have none. A member that ended
    /// cleanly is among them while its successor on that node is, because the successor may have taken over its locks.
    /// </summary>
    public DepartedMember[] UnfencedOf(GroupRecord group)
    {
        if (group.Departed.Count == 0 || !AreTakenBy(group))
        {
            return [];
        }

        var unproven = group.Departed.Where(gone => !gone.Clean)
            .Select(gone => (gone.Member.Node, gone.Member.Incarnation)).ToHashSet();
        return
        [
            .. group.Departed.Where(gone =>
                unproven.Contains((gone.Member.Node, gone.Member.Incarnation)) && !IsAwaited(gone, group)),
        ];
    }

    /// <summary>
    /// <see cref="UnfencedOf"/> if an interim generation is to start now, otherwise empty. An ordinary failover needs none: its
    /// survivors serve the last generation. An absent member gets one at once, and so does a new lock summary.
    /// </summary>
    public DepartedMember[] UnfencedIfDue(GroupRecord group)
    {
        DepartedMember[] unfenced = UnfencedOf(group);
        bool hasIdleMember = group.Members.Any(member => member.Acknowledged != group.Generation);
        bool freesLocks = group.Departed.Count > unfenced.Length
            && unfenced.Any(gone => gone.LastGeneration < group.Generation || MayStayUnfenced(gone));
        bool awaitsProcess = group.Departed.Any(gone => !gone.Clean && IsAwaited(gone, group));
        bool hasNewAbsence = unfenced.Any(gone =>
            (gone.LastGeneration == group.Generation && IsUp(gone)) || gone.SummarizedIn == group.Generation);
        return group.Members.Count > 0 && !awaitsProcess && (hasIdleMember || freesLocks || hasNewAbsence) ? unfenced : [];
    }

    /// <summary>
    /// Whether a member has a lock summary or has left holders in a pod, and has no successor yet. A successor can restore locks
    /// only in its first generation, so that one must wait until it can name the former member as departed. The answer is the
    /// same for all departed members of a node, because each may have taken over the locks of the one before.
    /// </summary>
    private bool IsAbsent(DepartedMember gone, GroupRecord group) =>
        group.Members.All(each => each.Member.Node != gone.Member.Node)
        && group.Departed.All(each => each.Member.Node != gone.Member.Node || each.Clean || each.Summary.Length > 0
            || (each.Holders.Count > 0 && MayStayUnfenced(each)));

    private bool IsAwaited(DepartedMember gone, GroupRecord group) => IsUp(gone) && !IsAbsent(gone, group);

    private bool MayStayUnfenced(DepartedMember gone) => nodes.Find(gone.Member.Node) is { Kubelet.Length: > 0 };

    private bool IsUp(DepartedMember gone) => nodes.IsStillUp(gone.Member.Node, gone.Member.Incarnation);
}
