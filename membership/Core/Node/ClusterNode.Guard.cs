using Cluster.Consensus;

namespace Cluster.Membership;

/// <content>What a watchdog asks in order to follow the tolerance.</content>
public sealed partial class ClusterNode
{
    /// <summary>
    /// For how long this node must be able to go without a pet (L5): the tolerance, and a lease's length in which to get the
    /// next lease. Zero without a tolerance. Null while the timeout is to stay as it is: the node has no lease, so its settings
    /// may be old, or a member may run a release that would not wait for a longer timeout.
    /// </summary>
    public TimeSpan? OutageToSurvive(MonotonicTime now) =>
        now >= LeaseDeadline || State.FeatureLevel < FeatureLevels.Tolerance ? null
        : _settings.Timing.Tolerance > TimeSpan.Zero ? _settings.Timing.Tolerance + _settings.Timing.Lease
        : TimeSpan.Zero;

    /// <summary>Asks the other nodes to allow this node's watchdog that long; zero returns to what it joined with.</summary>
    /// <returns>True once they do. That holds until this is called with another value.</returns>
    public bool ExtendGuard(TimeSpan guard)
    {
        bool isKnown = _extender.Want(guard, _isMember ? Own : null);
        IsCalm &= isKnown;
        return isKnown;
    }
}
