using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Fencing.Driver;

/// <summary>What the ledger says of an operation to who carries it out. Runs on the node's loop: it only looks.</summary>
internal static class LedgerWords
{
    /// <summary>
    /// Whether the target of an operation that goes on to switch it on may run still: it was cut off from what it shares, and nobody has seen it stopped. To let it in then would
    /// give it back what others hold by now. Of an operation that is not known nothing is known.
    /// </summary>
    public static bool MayStillRun(ClusterState state, OperationId id) =>
        // What is switched on are the devices of the last attempt that succeeded.
        state.FindOperation(id) is not { } operation
        || MayStillRun(operation.Kind, operation.Attempts.LastOrDefault(attempt => attempt is { Action: AttemptAction.SwitchOff, Succeeded: true })?.Evidence ?? Evidence.None);

    /// <inheritdoc cref="MayStillRun(ClusterState, OperationId)"/>
    /// <param name="kind">What the operation is there for. One that lets a node in says itself that it may.</param>
    /// <param name="observed">What was observed of the target.</param>
    public static bool MayStillRun(FenceKind kind, Evidence observed) => kind != FenceKind.On && observed is not (Evidence.ObservedOff or Evidence.SelfFenced);
}
