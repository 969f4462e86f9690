using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>Records that a suspect node's devices show it stopped. That ends the wait for it, and releases nothing.</summary>
internal sealed class StopSigns(StateContext context, NodeTable nodes, FenceTopology topology)
{
    /// <summary>Whether none of a sign's devices has been changed or doubted since it was asked.</summary>
    public static bool IsCurrent(StopSign sign, NodeRecord node, FenceTopology topology) =>
        sign.Devices.Count > 0 && sign.Devices.All(device =>
            (device.IsOfFile || topology.FindDevice(device.Name)?.Version == device.Version)
            && TrustRules.Find(node, DeviceKey.Of(device)).Standing <= DeviceStanding.StandingSeenOn);

    /// <summary>The sign on which an operation's next attempt builds; null once a device has reported a result.</summary>
    public static StopSign? For(FenceOperation operation, ClusterState state) =>
        state.FindNode(operation.Node) is { State: NodeLifeState.Down, StopSign: { } sign } node
        && sign.Incarnation == operation.Incarnation.Value
        && operation.Phase == FencePhase.SeekingEvidence
        && operation.Attempts.All(attempt => !attempt.Ended || attempt.Failure == AttemptFailures.Unreported)
        && IsCurrent(sign, node, state.Topology)
            ? sign
            : null;

    public CommandOutcome Record(StopSign sign)
    {
        if (nodes.Find(new NodeId(sign.Node)) is not { IsSuspect: true } node
            || node.Incarnation.Value != sign.Incarnation
            || node.SuspectIndex != sign.SuspectIndex)
        {
            return context.Refused(OutcomeCode.Stale, $"the suspicion of node {sign.Node} has ended");
        }

        if (!IsCurrent(sign, node, topology))
        {
            return context.Refused(OutcomeCode.Stale, $"a fence device of {node.Name} was changed or doubted after it answered");
        }

        string devices = string.Join(" and ", sign.Devices.Select(device => device.Name));
        node.StopSign = sign;
        node.SignOfDeath = sign.IsCrash ? $"{devices} heard its crash kernel" : $"{devices} reported it off";
        return context.Accepted();
    }
}
