using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>A boot of a machine that is proven stopped, and whose workload is still to be released.</summary>
/// <param name="Operation">What a <see cref="ReleaseReport"/> names.</param>
/// <param name="NodeName">The member's name.</param>
/// <param name="BootId">The stopped boot; empty if it is not known, as after a restore.</param>
/// <param name="Identities">What the machine reported of itself.</param>
/// <param name="Evidence">What shows that it stopped.</param>
/// <param name="IsTainted">The taint is recorded as set.</param>
/// <param name="IsHeldOff">
/// It did not reset itself, and no power-on has begun. If that is left to an operator, this holds only for the first 20 s.
/// </param>
public sealed record OwedRelease(
    OperationId Operation,
    string NodeName,
    string BootId,
    IReadOnlyList<string> Identities,
    Evidence Evidence,
    bool IsTainted,
    bool IsHeldOff);
