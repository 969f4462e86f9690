using Cluster.Consensus;

namespace Cluster.Locks.LinuxKernel.Core;

/// <summary>
/// After its last lock space, the kernel closes its connections one by one. Linux 6.1 waits three minutes for each that does not
/// close, unless the peer's comms entry is removed, as dlm_controld does when a node leaves the cluster.
/// </summary>
internal sealed class Closing(IEnumerable<Space> spaces, CommsTable comms)
{
    /// <summary>Later kernels give up by themselves after 5 s.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(6);

    private MonotonicTime _overdueAt = MonotonicTime.DistantFuture;

    public bool IsOverdue(MonotonicTime now) => now >= _overdueAt;

    // A removal blocks while the kernel waits for a further peer, and no group may wait for this node then.
    public void Advance(MonotonicTime now) => _overdueAt =
        comms.Entries.Any() && spaces.All(space => space is { Use: KernelUse.None or KernelUse.Released, HasMember: false })
            ? MonotonicTime.Min(_overdueAt, now + s_patience)
            : MonotonicTime.DistantFuture;

    // A peer that runs on without having heard of the close would keep its sequence numbers, and ignore the next mount.
    public void End(Input.Lingers wait, MonotonicTime now)
    {
        if (IsOverdue(now)
            && comms.Entries.FirstOrDefault(entry => entry.Node == wait.Node) is { } peer
            && (wait.WasHeard || wait.Incarnation != peer.Incarnation))
        {
            _ = comms.TryRemoveUnused(peer.Node);
        }
    }
}
