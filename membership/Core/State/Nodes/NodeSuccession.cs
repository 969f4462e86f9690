using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// When a join proves that the node's former incarnation is over. A cloned or restored machine has a new boot id too, while its
/// original may run on. So the machine must be the same, and the former lease must have ended.
/// </summary>
internal sealed class NodeSuccession(
    StateContext context,
    NodeTable nodes,
    FenceLedger ledger,
    RebootLoops loops,
    GroupTable groups,
    KernelGroupRules kernel,
    NodeLifecycle lifecycle)
{
    /// <summary>
    /// A daemon that starts while its former incarnation counts as up or down may join only when nothing of that incarnation can
    /// still run: the machine has rebooted, or every process that was a group member has ended. That is evidence
    /// (process-exited); it must be enough for each of the groups concerned. A service needs none if the join keeps its claim.
    /// </summary>
    public CommandOutcome? ProveFormerLifeOver(NodeRecord node, NodeJoin join, bool keepsClaims)
    {
        bool isUnknown = IsOfForgottenPast(node);
        if (Mutants.IsOn(context.Mutations, MembershipMutations.TrustFormerLives))
        {
            isUnknown = false;
        }

        if (isUnknown)
        {
            return context.Refused(
                OutcomeCode.NotProvenStopped,
                $"{node.Name} can't join yet: the cluster was recovered or restored, and it is not known what ran on {node.Name} "
                + "before; wait until it is fenced, or confirm that nothing from before still runs there");
        }

        if (RefuseOtherMachine(node, join) is { } other)
        {
            return other;
        }

        bool rebooted = node.HasRebooted(join);

        // A later boot's kubelet must not hold back the fence that this join may have to wait for.
        node.Kubelet = rebooted ? "" : node.Kubelet;
        if (rebooted && node is { IsSuspect: true, IsRestarting: false, SignOfDeath: "" })
        {
            // The wait ends even if a group demands more evidence than this join gives.
            node.SignOfDeath = "its machine has rebooted";
        }

        foreach ((GroupRecord group, MemberId member, _, _) in groups.UnprovenMembers(node.Id, node.Incarnation))
        {
            if (keepsClaims && group.IsService)
            {
                continue;
            }

            if (group.IsKernelHeld && kernel.RefuseWhileKernelRuns(node, group, rebooted) is { } held)
            {
                return held;
            }

            bool mayRun = !rebooted && !group.IsKernelHeld && !join.ExitedMembers.Contains(member.Value);
            if (Mutants.IsOn(context.Mutations, MembershipMutations.TrustFormerLives))
            {
                mayRun = false;
            }

            if (mayRun)
            {
                return context.Refused(
                    OutcomeCode.NotProvenStopped,
                    $"{node.Name} can't join yet: member {member.Value} of group {group.Name}, from its previous incarnation "
                    + $"{node.Incarnation.Value}, is not proven stopped; stop that process, or wait until the node is fenced");
            }

            if (Evidence.ProcessExited < group.RequiredEvidence)
            {
                return context.Refused(
                    OutcomeCode.NotProvenStopped,
                    $"{node.Name} can't join yet: group {group.Name} requires {Words.Of(group.RequiredEvidence)} for its "
                    + $"previous incarnation {node.Incarnation.Value}; wait until the node is fenced");
            }
        }

        FenceOperation? operation = ledger.OpenOperation(node.Id, node.Incarnation);
        FenceAttempt? running = operation?.Running;
        if (running is not null && MayStillAct(running))
        {
            return context.Refused(
                OutcomeCode.WrongState,
                $"{node.Name} can't join now: fence operation {operation!.Id.Value} is in progress on its previous incarnation; "
                + "it may join when that has ended");
        }

        if (operation is { IsAskedFor: true } && !(rebooted && operation.Kind == FenceKind.Reboot))
        {
            return context.Refused(
                OutcomeCode.WrongState,
                $"{node.Name} can't join now: an operator asked to fence it (operation {operation.Id.Value}); "
                + "it may join when that has ended, or when an operator has confirmed that it is stopped");
        }

        if (AwaitLease(node, join) is { } early)
        {
            return early;
        }

        if (node.State == NodeLifeState.Up)
        {
            lifecycle.MarkDown(node, EventReasons.DaemonRestarted(context.FeatureLevel), 0);
        }

        // The daemon is not asked about members that their groups no longer wait for.
        bool sawNoExit = node.IsReleasedByLease && !rebooted && !groups.AnybodyWaitsFor(node);
        lifecycle.MarkFenced(node, sawNoExit ? Evidence.LeaseExpired : Evidence.ProcessExited, operation?.Id ?? default, "");
        if (operation is not null)
        {
            if (running is not null)
            {
                // Nobody will ever report it. Waiting for a new executor could be for ever: perhaps nobody is a member until this
                // node is one.
                ledger.EndLost(operation, running);
            }

            if (rebooted)
            {
                loops.Count(operation);
            }

            ledger.Close(operation, "superseded");
        }

        return null;
    }

    /// <summary>Why a join says nothing about the machine that the former incarnation ran on; null if it does.</summary>
    public CommandOutcome? RefuseOtherMachine(NodeRecord node, NodeJoin join)
    {
        if (Mutants.IsOn(context.Mutations, MembershipMutations.TrustOtherMachine))
        {
            return null;
        }

        string? reason = !context.HasTrust ? null
            : !node.IsSameMachine(join) ? "this machine's identity differs from that of"
            : node.HasCopy && node.HasRebooted(join) ? "two machines have run as this node at once, so a new boot does not end"
            : null;
        return reason is null ? null : context.Refused(
            OutcomeCode.NotProvenStopped,
            $"{node.Name} can't join yet: {reason} its incarnation {node.Incarnation.Value}, which may still run. "
            + $"If this is a copy, stop it. Otherwise wait until {node.Name} is fenced, or confirm that the former machine "
            + "is off");
    }

    public CommandOutcome NoteCopy(NodeCopied copied)
    {
        if (nodes.Find(new NodeId(copied.Node)) is not { Successor: not null } node
            || node.Incarnation.Value != copied.Incarnation)
        {
            return context.Refused(OutcomeCode.Stale, $"no other boot waits to replace incarnation {copied.Incarnation}");
        }

        node.Successor = null;
        node.HasCopy = true;
        return context.Accepted();
    }

    /// <summary>
    /// Keeps a join that lacks only the end of the former lease. The leader's <see cref="NodeDown"/> completes it.
    /// </summary>
    private CommandOutcome? AwaitLease(NodeRecord node, NodeJoin join)
    {
        if (!context.HasTrust || node.State != NodeLifeState.Up || !node.HasRebooted(join))
        {
            return null;
        }

        if (Mutants.IsOn(context.Mutations, MembershipMutations.TrustNewBootEarly))
        {
            return null;
        }

        node.Successor = join.Clone();
        return context.Refused(
            OutcomeCode.NotProvenStopped,
            $"{node.Name} can't join yet: its incarnation {node.Incarnation.Value} may still hold its lease; it joins when that "
            + "has ended");
    }

    /// <summary>
    /// Whether an attempt's executor may have its agent at work. One that leads without being a member has no incarnation here
    /// whose end could be seen, so it always may: were its target let in, it would be switched off a moment later, with a
    /// majority that counts on it. It is not waited for in vain: the leader ends or replaces an attempt that is not reported in
    /// time, and while none is at work a node may join.
    /// </summary>
    private bool MayStillAct(FenceAttempt running) =>
        running.ExecutorIncarnation == Incarnation.None
            ? context.FeatureLevel >= FeatureLevels.Membership
            : nodes.IsStillUp(running.Executor, running.ExecutorIncarnation);

    /// <summary>
    /// Whether a node that is up or down may have had incarnations that the state knows nothing of: neither another boot nor the
    /// end of known processes proves anything of them, in whatever group they were (S3). The survivor's own incarnation is known,
    /// and with it its boot (<see cref="Refounding"/>).
    /// </summary>
    private bool IsOfForgottenPast(NodeRecord node) =>
        node.State is NodeLifeState.Up or NodeLifeState.Down && context.IsFromBefore(node) && node.BootId.Length == 0;
}
