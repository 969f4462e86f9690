using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>The answer of <see cref="FenceGate"/>.</summary>
/// <param name="Hold">Why the fence is held; none if it may go on.</param>
/// <param name="Detail">The same for people.</param>
internal readonly record struct GateVerdict(HoldCause Hold, string Detail)
{
    public static GateVerdict Go => new(HoldCause.None, "");
}
