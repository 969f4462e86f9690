using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>What the join of a fenced node shows about the evidence that it was stopped.</summary>
internal sealed class FenceDisproof(
    StateContext context, FenceLedger ledger, TrustTable trust, NodeSuccession succession, ReleaseRules releases)
{
    /// <summary>Why a fenced node may not join before its machine has rebooted; null when it may.</summary>
    public CommandOutcome? RefuseWhoRunsOn(NodeRecord node, NodeJoin join)
    {
        if (node is { State: NodeLifeState.Fenced, Evidence: Evidence.FabricCut, ConfirmedBy.Length: 0 }
            && succession.RefuseOtherMachine(node, join) is { } other)
        {
            return other;
        }

        if (node.State != NodeLifeState.Fenced || node.HasRebooted(join))
        {
            return null;
        }

        if (node.Evidence == Evidence.FabricCut)
        {
            // Its processes may run on, with what they believe to hold; only what they shared was taken from them, and joining
            // gives it back (S3).
            NoteBoot(node, join);
            string onceMore = context.IsFromBefore(node)
                ? " (once more if it has rebooted since it was cut off: the cluster was recovered or restored, "
                    + "and does not know on which boot that was)"
                : "";
            return context.Refused(
                OutcomeCode.NotProvenStopped,
                $"{node.Name} can't join yet: its previous incarnation {node.Incarnation.Value} was only cut off from shared "
                + $"resources, and may still be running; reboot the machine, and it joins automatically{onceMore}");
        }

        bool isSameBoot = node.BootId.Length > 0 && node.BootId == join.BootId;
        if (node.Evidence != Evidence.ObservedOff || !isSameBoot || context.FeatureLevel < FeatureLevels.Disproof)
        {
            return null;
        }

        if (!join.KnowsOfFence && context.FeatureLevel >= FeatureLevels.KnownFence)
        {
            // It may have been asked before the machine was switched off, and says nothing of the device then. A daemon that runs
            // asks again, and knows by then.
            return context.Refused(
                OutcomeCode.NotProvenStopped,
                $"{node.Name} can't join yet: its machine was observed off, perhaps after this request; if it is running, "
                + "its daemon retries");
        }

        string devices = Disprove(node);
        releases.Refuse(node, "the machine still runs, although its device reported it off");
        return context.Refused(
            OutcomeCode.NotProvenStopped,
            $"{node.Name} can't join yet: {devices} reported it off, but its machine has not rebooted since, so its previous "
            + $"incarnation {node.Incarnation.Value} may still be using locks that others now hold; "
            + $"reboot the machine (it then joins automatically), and find out whose power {devices} switches");
    }

    /// <summary>
    /// Who was only cut off joins once its machine has rebooted, and on which boot an incarnation of before ran is not known
    /// (<see cref="Refounding"/>). So the first boot from which this founding is asked is noted. When it is asked from another
    /// one too, in whichever order the two come in, the machine has booted since it was asked first; what ran there before the
    /// founding began earlier, and has ended.
    /// </summary>
    private void NoteBoot(NodeRecord node, NodeJoin join)
    {
        if (context.IsFromBefore(node) && node.BootId.Length == 0)
        {
            node.BootId = join.BootId;
        }
    }

    /// <summary>
    /// What a device has reported of a node is disproved: it is not used for that node until it is configured again,
    /// because what others are given the next time would be given on its word.
    /// </summary>
    /// <returns>The devices, in words.</returns>
    private string Disprove(NodeRecord node)
    {
        FenceOperation? operation = null;
        FenceAttempt? proof = null;
        foreach (FenceOperation each in ledger.All)
        {
            if (each.Node == node.Id
                && each.Incarnation == node.Incarnation
                && each.AttemptList.FindLast(tried => tried is { Succeeded: true, Evidence: Evidence.ObservedOff }) is { } found)
            {
                (operation, proof) = (each, found);
            }
        }

        if (operation is null || proof is null)
        {
            return "a fence device";
        }

        trust.Disprove(node, operation, proof);
        return proof.Devices.Count > 0
            ? string.Join(" and ", proof.Devices)
            : proof.Device.Length > 0 ? proof.Device : "a fence device";
    }
}
