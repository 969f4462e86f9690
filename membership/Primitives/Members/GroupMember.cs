using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>A member of a group as the others need to know it.</summary>
/// <param name="Id">This stay of this process in the group.</param>
/// <param name="Slot">The lowest small integer (from 0) that was free when it joined; stable while it stays.</param>
/// <param name="Node">The node it runs on.</param>
/// <param name="NodeName">That node's name.</param>
/// <param name="Incarnation">The life of the node it belongs to.</param>
/// <param name="Endpoint">Where the other members reach it, e.g. <c>127.0.0.1:7301</c>.</param>
public sealed record GroupMember(
    MemberId Id,
    int Slot,
    NodeId Node,
    string NodeName,
    Incarnation Incarnation,
    string Endpoint)
{
    /// <summary>
    /// Identifies the key with which it proves itself to the other members; its daemon vouches for it. Empty if it has published
    /// none. It can be set once in a later generation, when the cluster reaches feature level 11, and only an adoption changes it.
    /// </summary>
    public string KeyFingerprint { get; init; } = "";

    /// <summary>In a kernel-held group: the boot of its machine. Empty elsewhere, and if a recovery has lost it.</summary>
    public string BootId { get; init; } = "";

    /// <summary>For a departed member of a kernel-held group: whether it left or failed. Otherwise unspecified.</summary>
    public DepartureCause Departure { get; init; }

    /// <summary>With <see cref="DepartureCause.Left"/>: the value that it left with.</summary>
    public uint LeaveValue { get; init; }
}
