using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Extends an operator's shutdown to the nodes that join during it. The state alone can't do that: its marks outlast a loss of
/// power, and would stop the cluster again at its next start. So the order holds only while a daemon runs that received it.
/// </summary>
internal sealed class ShutdownOrder(SettingsInForce settings, ClusterState state) : IDuty
{
    private ulong _newestOrdered;
    private ulong _request;
    private MonotonicTime _repeatAt = MonotonicTime.DistantPast;

    /// <summary>Whether this daemon is to stop, or has left, because of a shutdown.</summary>
    public bool IsReceived { get; private set; }

    /// <summary>Whether a node has yet to leave, or has failed meanwhile and is being fenced.</summary>
    public bool AwaitsOthers => IsReceived && (HasLatecomer || state.Nodes.Any(node => node.IsShuttingDown
        && (node.State == NodeLifeState.Up || state.OpenOperation(node.Id, node.Incarnation) is { Hold: HoldCause.None })));

    bool IDuty.IsIdle => !IsReceived;

    private bool HasLatecomer => !state.Shutdown.IsOver && state.Nodes.Any(node =>
        node is { State: NodeLifeState.Up, IsShuttingDown: false } && node.Incarnation.Value > _newestOrdered);

    /// <summary>A node that fails during the shutdown is not powered on again.</summary>
    public FenceKind FenceKindFor(NodeRecord node) =>
        IsReceived && node.IsShuttingDown ? FenceKind.Off : settings.Fencing.OnDown;

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        IsReceived = host.Member?.IsShuttingDown ?? IsReceived;
        if (!IsReceived)
        {
            return;
        }

        foreach (NodeRecord node in state.Nodes.Where(static each => each.IsShuttingDown))
        {
            _newestOrdered = Math.Max(_newestOrdered, node.Incarnation.Value);
        }

        if (Mutants.IsOn(state.RestartMutations, RestartMutations.IgnoreLatecomer))
        {
            return;
        }

        if (_request == 0 && now >= _repeatAt && HasLatecomer && host.KnowsOfQuorum(now))
        {
            _request = host.Submit(new Command { ClusterShutdown = new() { Who = ShutdownRules.Repeater } });
        }
    }

    void IDuty.Answered(ulong request, CommandOutcome outcome, MonotonicTime now)
    {
        if (request == _request)
        {
            (_request, _repeatAt) = (0, outcome.Accepted ? now : now + settings.Timing.Lease);
        }
    }
}
