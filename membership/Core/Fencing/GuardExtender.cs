using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Keeps this node's <see cref="NodeRecord.ExtendedGuard"/> at what its watchdog needs. It has one request under way at a time,
/// so a shorter promise never overtakes a longer one on which the watchdog already relies (S3).
/// </summary>
internal sealed class GuardExtender(ClusterState state, LeaseHolder holder, bool isGuarded) : IDuty
{
    // Unknown until the watchdog reports: a former daemon may have handed over an extended timer.
    private TimeSpan? _wanted = isGuarded ? null : TimeSpan.Zero;
    private ulong _request;
    private MonotonicTime _answeredAt = MonotonicTime.DistantPast;

    /// <inheritdoc cref="ClusterNode.ExtendGuard"/>
    public bool Want(TimeSpan guard, NodeRecord? own)
    {
        _wanted = TimeSpan.FromMilliseconds(Math.Ceiling(guard.TotalMilliseconds));

        // A later lease shows that the other of two nodes knows of the commit, and so allows its attempts the time.
        return _request == 0 && own?.ExtendedGuard == _wanted && holder.GrantedAsOf > _answeredAt;
    }

    void IDuty.Answered(ulong request, CommandOutcome outcome, MonotonicTime now)
    {
        if (request == _request)
        {
            (_request, _answeredAt) = (0, now);
        }
    }

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        NodeRecord? own = host.Member;
        if (own is null || _request != 0 || _wanted is not { } wanted || own.ExtendedGuard == wanted
            || state.FeatureLevel < FeatureLevels.Tolerance)
        {
            return;
        }

        GuardExtend extend = new()
        {
            Node = own.Id.Value,
            Incarnation = own.Incarnation.Value,
            Resumptions = own.Resumptions,
            GuardMs = (uint)wanted.TotalMilliseconds,
        };
        _request = host.Submit(new Command { GuardExtend = extend });
    }
}
