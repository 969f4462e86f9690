namespace Cluster.Api.Contract;

/// <summary>A member of a group.</summary>
/// <param name="Member">The id of this group membership: the log index of its join.</param>
/// <param name="Slot">Its slot number, stable while it is a member.</param>
/// <param name="Node">The node it runs on.</param>
/// <param name="Incarnation">That node's incarnation.</param>
/// <param name="Endpoint">Where the other members reach it.</param>
/// <param name="Acknowledged">The newest generation it has recovered.</param>
public sealed record GroupMemberDocument(
    ulong Member, int Slot, string Node, ulong Incarnation, string Endpoint, ulong Acknowledged)
{
    /// <summary>The id of its process on its node; absent for a member that the kernel or a service holds.</summary>
    public int? ProcessId { get; init; }
}

/// <summary>A departed member, which the next generation's start will report.</summary>
/// <param name="Member">The id of the group membership that ended.</param>
/// <param name="Slot">The slot it had.</param>
/// <param name="Node">The node it ran on.</param>
/// <param name="Incarnation">That node's incarnation.</param>
/// <param name="Clean">Whether it is proven stopped or has left gracefully.</param>
public sealed record DepartedMemberDocument(ulong Member, int Slot, string Node, ulong Incarnation, bool Clean);
