using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Locks.Hosting;

/// <content>What a member may promise to a user that can't be fenced.</content>
internal sealed partial class LockSpaceHost
{
    /// <summary>The weakest evidence on which the lock space goes on without a holder.</summary>
    public Evidence RequiredEvidence => _options.RequiredEvidence;

    /// <summary>The end of the lease of this member's incarnation; in the past once the member has ended.</summary>
    public MonotonicTime LeaseDeadline
    {
        get
        {
            // In this order: the next incarnation's lease is not held until this member has ended.
            MonotonicTime deadline = _lease.Deadline;
            return _lease.IsHeld && !Loss.IsLost ? deadline : MonotonicTime.DistantPast;
        }
    }
}
