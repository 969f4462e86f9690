using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <content>What a node that comes back says of the proof that it was stopped.</content>
public sealed partial class ClusterState
{
    /// <summary>Why a fenced node may not join before its machine has booted anew; null when it may.</summary>
    private CommandOutcome? RefuseWhoRunsOn(NodeRecord node, NodeJoin join)
    {
        if (node is { State: NodeLifeState.Fenced, Evidence: Evidence.FabricCut, ConfirmedBy.Length: 0 } && RefuseOtherMachine(node, join) is { } other)
        {
            return other;
        }

        if (node.State != NodeLifeState.Fenced || HasBootedAnew(node, join))
        {
            return null;
        }

        if (node.Evidence == Evidence.FabricCut)
        {
            // Its processes may run on, with what they believe to hold; only what they shared was taken from them, and joining gives it back (S3).
            NoteBoot(node, join);
            string onceMore = IsFromBefore(node) ? " (once more if it has rebooted since it was cut off: the cluster was recovered or restored, and does not know on which boot that was)" : "";
            return Refused(
                OutcomeCode.NotProvenStopped,
                $"{node.Name} can't join yet: its previous incarnation {node.Incarnation.Value} was only cut off from shared resources, and may still be running; reboot the machine, and it joins automatically{onceMore}");
        }

        bool isSameBoot = node.BootId.Length > 0 && node.BootId == join.BootId;
        if (node.Evidence != Evidence.ObservedOff || !isSameBoot || FeatureLevel < FeatureLevels.Disproof)
        {
            return null;
        }

        if (!join.KnowsOfFence && FeatureLevel >= FeatureLevels.KnownFence)
        {
            // It may have been asked before the machine was switched off, and says nothing of the device then. A daemon that runs asks again, and knows by then.
            return Refused(
                OutcomeCode.NotProvenStopped,
                $"{node.Name} can't join yet: its machine was observed off, perhaps after this request; if it is running, its daemon retries");
        }

        string devices = Disprove(node);
        return Refused(
            OutcomeCode.NotProvenStopped,
            $"{node.Name} can't join yet: {devices} reported it off, but its machine has not rebooted since, so its previous incarnation {node.Incarnation.Value} may still be using locks that others now hold; "
            + $"reboot the machine (it then joins automatically), and find out whose power {devices} switches");
    }

    /// <summary>
    /// What a device has reported of a node is disproved: it is not used for that node again before it is configured anew, because what others are given the next time would be given on its word.
    /// </summary>
    /// <returns>The devices, in words.</returns>
    private string Disprove(NodeRecord node)
    {
        FenceOperation? operation = null;
        FenceAttempt? proof = null;
        foreach (FenceOperation each in _operations.Values)
        {
            if (each.Node == node.Id && each.Incarnation == node.Incarnation && each.AttemptList.FindLast(attempt => attempt is { Succeeded: true, Evidence: Evidence.ObservedOff }) is { } found)
            {
                (operation, proof) = (each, found);
            }
        }

        if (operation is null || proof is null)
        {
            return "a fence device";
        }

        if (proof.Devices.Count == 0)
        {
            DisproveFileDevices(node, proof.Device);
        }

        foreach (string name in proof.Devices)
        {
            if (Topology.FindDevice(name) is { } device && !device.IsDisprovedFor(node.Name) && device.Version < Math.Max(operation.ClosedIndex.Value, operation.Id.Value))
            {
                Topology.Put(device.DisprovedFor(node.Name));
                RenewReadiness([node]);
            }
        }

        return proof.Devices.Count > 0 ? string.Join(" and ", proof.Devices) : proof.Device.Length > 0 ? proof.Device : "a fence device";
    }
}
