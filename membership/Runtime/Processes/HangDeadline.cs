using Cluster.Membership;
using Cluster.Runtime.Processes;

namespace Cluster.Runtime;

/// <summary>The rule by which a daemon ends a hung member, for messages.</summary>
public static class HangDeadline
{
    /// <summary>When its daemon ends a member that is hung and idle; null if it is not hung, or is never ended.</summary>
    public static TimeSpan? Of(GroupRecord group, GroupMember member, GroupPolicy policy) =>
        HungMember.Find(group, member.Id, member.Incarnation, policy)?.IdleLimit;
}
