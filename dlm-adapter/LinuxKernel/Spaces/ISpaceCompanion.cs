using Cluster.Client;
using Cluster.Membership;

namespace Cluster.Locks.LinuxKernel.Spaces;

/// <summary>
/// A service that shares each kernel lock space's group. The calls for one lock space come one at a time, except for
/// <see cref="Inspect"/> and <see cref="FindUnreachable"/>.
/// </summary>
internal interface ISpaceCompanion
{
    /// <summary>
    /// Called before the group is joined or adopted. It must not wait for other nodes, which may be waiting for this one.
    /// An exception refuses a mount; an adoption goes on without the companion.
    /// </summary>
    /// <returns>The options to join with. The endpoint may be extended after a semicolon.</returns>
    Task<GroupJoinOptions> OpenAsync(KernelSpace space, GroupJoinOptions options, CancellationToken cancellation);

    /// <summary>Every change of the group, in order. Ready means that all kernels are stopped, not that they recovered.</summary>
    void Changed(KernelSpace space, MemberId self, GroupChange change);

    /// <summary>
    /// The kernel has no user of the lock space, and the group is about to be left. Also called, without
    /// <see cref="OpenAsync"/>, for a lock space that was released while no controller ran.
    /// </summary>
    Task CloseAsync(KernelSpace space);

    /// <summary>The members that do not answer on its links. It must not hold up the control loop.</summary>
    IReadOnlyList<MemberId> FindUnreachable(KernelSpace space);

    /// <summary>Answers an operator's question; null if it has nothing to add.</summary>
    string? Inspect(KernelSpace space, string question);
}
