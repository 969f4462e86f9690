using Cluster.Membership;

namespace Cluster.Locks.Hosting;

/// <summary>The member that a frame names as its sender, and what the frame's connection has shown.</summary>
/// <param name="Member">The member named.</param>
/// <param name="Node">The node in the connection's hello.</param>
/// <param name="Key">The fingerprint of the connection's key; null on a plain connection.</param>
internal readonly record struct ClaimedSender(MemberId Member, uint Node, string? Key)
{
    /// <summary>The message came from this process, over an in-memory link: there is no connection to prove.</summary>
    public bool IsInMemory { get; init; }
}
