using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// One job of a node. <see cref="ClusterNode"/> makes each call on all duties, in the order of its list. Implement the optional
/// members explicitly, so that a wrong signature does not compile.
/// </summary>
internal interface IDuty
{
    /// <summary>False while time alone may take something further: the node then skips no ticks.</summary>
    bool IsIdle => true;

    /// <summary>Does what is due. The replicated state does not change until all duties have had their turn.</summary>
    void Tick(IDutyHost host, MonotonicTime now);

    /// <summary>This node has become the leader of a new term.</summary>
    void TenureBegan() { }

    /// <summary>This process did not run for <paramref name="gap"/>, which must count against nobody else (L3).</summary>
    void Paused(TimeSpan gap, MonotonicTime now) { }

    /// <summary>A request of this node is decided. It may be that of another duty, or of a user.</summary>
    void Answered(ulong request, CommandOutcome outcome, MonotonicTime now) { }
}
