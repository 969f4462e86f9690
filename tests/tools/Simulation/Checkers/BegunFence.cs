using Cluster.Membership.Protocol;

namespace Cluster.Simulation.Checkers;

/// <summary>An operation to switch a node off has taken effect: it was opened without a hold, or that hold has ended.</summary>
/// <param name="Opened">The event that opened it.</param>
/// <param name="Request">The command that opened it; null for a silent node.</param>
/// <param name="Index">The log index at which it took effect.</param>
/// <param name="At">When that was first seen.</param>
/// <param name="IsAutomatic">The cluster is its requester, and no operator has overridden a hold.</param>
internal sealed record BegunFence(FenceOpenedEvent Opened, FenceOpen? Request, ulong Index, long At, bool IsAutomatic);
