using Cluster.Client;
using Cluster.Membership;

namespace Cluster.Locks.LinuxKernel.Core;

/// <summary>What the kernel or the cluster reports about the lock space named <c>Space</c>.</summary>
internal abstract record Input(string Space)
{
    /// <summary>A mount created the lock space, and waits uninterruptibly for <see cref="KernelEffect.Answer"/>.</summary>
    public sealed record Online(string Space, bool IsGfs2 = false) : Input(Space);

    /// <summary>Its last user is done, and waits likewise. From kernel 6.18 on, the event has a value for the others.</summary>
    public sealed record Offline(string Space, uint LeaveValue = 0) : Input(Space);

    /// <summary>The kernel has freed it.</summary>
    public sealed record Removed(string Space) : Input(Space);

    /// <summary>The kernel can't free its last lock space until a connection has closed.</summary>
    /// <param name="Space">That lock space.</param>
    /// <param name="Node">The peer.</param>
    /// <param name="WasHeard">The peer has acknowledged the close.</param>
    /// <param name="Incarnation">The one in which the peer is up; null if it is not.</param>
    public sealed record Lingers(string Space, uint Node, bool WasHeard, ulong? Incarnation = null) : Input(Space);

    /// <summary>The positive answer to <see cref="Effect.CheckPeers"/>.</summary>
    public sealed record PeersReached(string Space) : Input(Space);

    /// <summary>The positive answer to <see cref="Effect.CheckStopped"/>.</summary>
    public sealed record PeersStopped(string Space) : Input(Space);

    /// <summary>A join or an adoption succeeded. The group's changes follow.</summary>
    public sealed record Joined(string Space, MemberId Member) : Input(Space);

    /// <summary>A join or an adoption failed.</summary>
    public sealed record Refused(string Space, string Reason) : Input(Space);

    public sealed record Changed(string Space, GroupChange Change) : Input(Space);

    /// <summary>A leave has returned.</summary>
    public sealed record Left(string Space) : Input(Space);

    /// <summary>The cluster listed a member of this node in the group. That may be out of date.</summary>
    public sealed record MemberFound(string Space) : Input(Space);
}
