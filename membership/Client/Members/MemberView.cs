using Cluster.Membership;

namespace Cluster.Client;

/// <summary>One generation of a group, as one of its members sees it.</summary>
/// <param name="Generation">It only grows, so it serves as a fencing token. Put it into each message to another member.</param>
/// <param name="Self">This member.</param>
/// <param name="Members">All members, the oldest first.</param>
/// <param name="Departed">Those that have left or are proven stopped, and that no ready generation has recovered.</param>
/// <param name="Lease">Check <see cref="ILease.IsHeld"/> again before each act within a long step.</param>
public sealed record MemberView(
    Generation Generation,
    GroupMember Self,
    IReadOnlyList<GroupMember> Members,
    IReadOnlyList<GroupMember> Departed,
    ILease Lease)
{
    /// <summary>Whether this is the oldest member. Unlike the lowest slot, that changes only with its departure.</summary>
    public bool IsPrimary => Members[0].Id == Self.Id;
}
