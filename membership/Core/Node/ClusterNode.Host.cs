using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <content>What the duties see of this node beyond its public members.</content>
public sealed partial class ClusterNode : IDutyHost
{
    internal IReadOnlyList<IDuty> Duties => _duties;

    NodeRecord? IDutyHost.Member => _isMember ? Own : null;

    MonotonicTime IDutyHost.LeaderSpokeAt => _dispatcher.LeaderSpokeAt;

    bool IDutyHost.HasRequests => _requests.Count > 0;

    Func<Command, ulong> IDutyHost.Submit => _submit;

    bool IDutyHost.KnowsOfQuorum(MonotonicTime now) => KnowsOfQuorum(now);

    bool IDutyHost.IsCurrent(MonotonicTime now) => now < LeaseDeadline && Stall is not { CommitsStopped: true };

    void IDutyHost.Order(FenceOrder order, MonotonicTime now)
    {
        Effects.FenceOrders.Add(order);
        _evidence.Ordered(order, now);
    }
}
