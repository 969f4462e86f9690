using System.Globalization;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>Decides whether a fence may go on, or why it is held (L8). It changes nothing.</summary>
/// <remarks>
/// An operation ends its target's lease. So a running node meets the limits before its operation takes effect, whereas a silent
/// one, which has no lease to lose, meets them before the first attempt. For the same reason, only the fence of a running node
/// must be able to work, and to help. Whether it helps is for an operator to judge, who may also insist on one that can't work.
/// </remarks>
internal sealed class FenceGate(
    StateContext context,
    SettingsTable settings,
    NodeTable nodes,
    VoterTable voters,
    FenceLedger ledger,
    FenceHolds holds,
    DeviceRegistry devices,
    QuorumRules quorum)
{
    private FencePolicy Policy => settings.Values.Fencing;

    /// <summary>Whether a new fence may begin.</summary>
    /// <param name="cause">Why it is wanted.</param>
    /// <param name="node">The target.</param>
    /// <param name="group">The service or lock space that wants it, if any.</param>
    /// <param name="seen">What the requester has observed.</param>
    public GateVerdict Judge(FenceCause cause, NodeRecord node, GroupRecord? group = null, GateObservations seen = default)
    {
        bool needsOperator = node.IsMaintained;
        if (Mutants.IsOn(context.Mutations, MembershipMutations.IgnoreMaintenance))
        {
            needsOperator = false;
        }

        return cause switch
        {
            FenceCause.Operator or FenceCause.Drill => ByQuorum(node) ?? ByDevices(cause, node, group, seen) ?? GateVerdict.Go,
            _ when needsOperator => new(HoldCause.Maintenance, "it is in maintenance, so only an operator can fence it"),
            FenceCause.Silence => JudgeAttempt(node, null),
            _ => ByCondition(cause, node) ?? ByDevices(cause, node, group, seen) ?? ByEarlierFences(node, group)
                ?? ByQuorum(node) ?? ByBenefit(node, group, seen) ?? GateVerdict.Go,
        };
    }

    /// <summary>Whether the next attempt to switch a node off may begin.</summary>
    /// <param name="node">The target.</param>
    /// <param name="operation">Its operation; null for a silent node that has none yet.</param>
    /// <param name="seen">What the caller has observed.</param>
    public GateVerdict JudgeAttempt(NodeRecord node, FenceOperation? operation, GateObservations seen = default)
    {
        bool isLimited = context.FeatureLevel >= FeatureLevels.Fencing && Policy.AttemptsMax > 0;
        if (Mutants.IsOn(context.Mutations, MembershipMutations.IgnoreAttemptsMax))
        {
            isLimited = false;
        }

        if (isLimited && seen.Failures >= Policy.AttemptsMax)
        {
            return new(
                HoldCause.Attempts, $"{seen.Failures} attempts have failed; after {Policy.AttemptsMax}, an operator must decide");
        }

        if (seen.KubeletAnswers && operation is not { IsAskedFor: true })
        {
            return new(HoldCause.Kubelet, $"the kubelet of {node.Name} answers, so its machine has not failed");
        }

        // The exact count looks at all nodes, so the size of the window is tested first.
        int unrecorded = seen.HasUnrecordedFence ? 1 : 0;
        if ((operation is null || FenceHolds.IsGoverned(operation)) && holds.IsFull(holds.FencesInWindow.Count + unrecorded))
        {
            int begun = holds.CountAgainst(node.Id, seen.PassedThrough) + unrecorded;
            if (holds.IsFull(begun))
            {
                string span = Policy.Window.TotalSeconds.ToString("0.###", CultureInfo.InvariantCulture);
                return new(
                    HoldCause.Window, $"{begun} operations started within {span} s, which is the limit for automatic fencing");
            }
        }

        return seen.CostsQuorum ? NoMajority(node) : GateVerdict.Go;
    }

    /// <summary>A lock space waits on all nodes for its fence. These causes can wait, so they ask more of the target.</summary>
    private GateVerdict? ByCondition(FenceCause cause, NodeRecord node)
    {
        return cause switch
        {
            FenceCause.NotReady when !node.IsSteady || node.IsDraining =>
                new GateVerdict(HoldCause.Busy, "it is silent, restarting or draining"),
            FenceCause.NotReady when ledger.OpenOperations.Any(each => each.Hold != HoldCause.Kubelet) =>
                new GateVerdict(HoldCause.Busy, "another fence operation is open"),
            FenceCause.FailedStop when !node.IsSteady || node.IsShuttingDown =>
                new GateVerdict(HoldCause.Busy, "it is silent, restarting or shutting down"),
            FenceCause.FailedStop when !MayBeStopped(node) =>
                new GateVerdict(HoldCause.NoDevice, "no fence device is ready to stop its machine"),
            FenceCause.NotReady or FenceCause.FailedStop when node.FencesInARow >= Policy.RebootsMax =>
                new GateVerdict(HoldCause.Reboots, "it has reached fencing.rebootsMax"),
            _ => null,
        };
    }

    /// <summary>An operation that can't stop the machine would free no service, and would stall the node's locks too.</summary>
    public bool MayBeStopped(NodeRecord node) => WhyItFails(node, default) is null && !devices.Topology.OnlyCutsOff(node);

    /// <summary>Can it work? One that can't would only take a running node out of the cluster.</summary>
    private GateVerdict? ByDevices(FenceCause cause, NodeRecord node, GroupRecord? group, GateObservations seen)
    {
        // A lock space that accepts an expired lease needs no device.
        bool needsDevice = cause == FenceCause.Operator
            ? seen.OnlyIfItCanWork && node is { IsHeard: true }
            : group is not { AcceptsExpiredLease: true };
        return context.FeatureLevel >= FeatureLevels.Rules && needsDevice && WhyItFails(node, seen) is { } why
            ? new GateVerdict(HoldCause.NoDevice, $"no fence device is ready for it: {why}")
            : null;
    }

    /// <summary>Null unless the probes, or the lack of any device, show that no attempt would succeed.</summary>
    private string? WhyItFails(NodeRecord node, GateObservations seen)
    {
        bool usesFiles = context.FeatureLevel >= FeatureLevels.Rules && !devices.Topology.Names(node);
        if (usesFiles && devices.FilePathsTo(node.Id) is { Length: > 0 } paths)
        {
            bool areBroken = paths.All(path => path.State is { Verdict: PathVerdict.PathBroken } or { IsPassive: true });
            return areBroken ? "no device in the other nodes' files has passed its probe" : null;
        }

        return devices.Readiness.Of(node.Id) is { Readiness: Readiness.NotReady } readiness ? readiness.Because
            : usesFiles && seen.HasNoDevice ? "it has none"
            : null;
    }

    /// <summary>Will it help? Not if no other node waits for the target, or could take its work.</summary>
    private GateVerdict? ByBenefit(NodeRecord node, GroupRecord? group, GateObservations seen)
    {
        bool hasSuccessor = !seen.HasNoSuccessor && nodes.All.Any(other => other != node && other.State == NodeLifeState.Up
            && (other is { IsArbiter: false, IsDraining: false } || group?.MemberMap.HasAnyOn(other.Id) == true));
        return hasSuccessor || context.FeatureLevel < FeatureLevels.Rules
            ? null
            : new GateVerdict(HoldCause.NoSuccessor, "no other node could take over, so a fence would only stop what still runs");
    }

    private GateVerdict? ByEarlierFences(NodeRecord node, GroupRecord? group)
    {
        if (Mutants.IsOn(context.ToleranceMutations, ToleranceMutations.FenceAgainForOneCause))
        {
            group = null;
        }

        if (group is not null && group.FencedIncarnation != Incarnation.None)
        {
            string what = group.IsService ? $"service {group.Name[ServiceNames.GroupPrefix.Length..]}" : $"group {group.Name}";
            return new GateVerdict(HoldCause.Repeat, $"{what} has already had a running node fenced, and has not worked since");
        }

        // The limit grows for racks that fail, not for members that still work.
        bool isFull = holds.CountAgainst(node.Id) >= Policy.WindowMax;
        if (Mutants.IsOn(context.ToleranceMutations, ToleranceMutations.RunningNodesSkipWindow))
        {
            isFull = false;
        }

        return isFull ? new GateVerdict(HoldCause.Window, "the cluster has reached fencing.windowMax") : null;
    }

    private GateVerdict? ByQuorum(NodeRecord node) =>
        node.State == NodeLifeState.Up && quorum.WouldLoseQuorum(node) ? NoMajority(node) : null;

    private GateVerdict NoMajority(NodeRecord node) => new(
        voters.Configuration.Voters.Length == 2 ? HoldCause.TwoNode : HoldCause.Quorum,
        $"without {node.Name} fewer than {voters.VotesNeeded} of {voters.VotesTotal} votes would be up; "
            + "bring another voter back");
}
