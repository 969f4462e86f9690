namespace Cluster.Membership;

/// <summary>Why a group is held up although its members' nodes are up.</summary>
/// <param name="Cause">The kind of fault.</param>
/// <param name="Member">The member that is blamed.</param>
/// <param name="Detail">One line for operators.</param>
public sealed record GroupStall(GroupStallCause Cause, GroupMember Member, string Detail)
{
    /// <summary>Both ends report the broken link, so the tolerance applies and not the group's deadline.</summary>
    public bool IsCut { get; init; }
}
