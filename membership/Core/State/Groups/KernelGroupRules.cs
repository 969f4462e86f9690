using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/*
A kernel keeps its locks, and may write, whatever becomes of the process that controls it, and it never asks the lease. So a
member of a kernel-held group counts as stopped on three grounds only (S3):
- its present controller leaves explicitly, while the incarnation is up (Leave);
- its node is fenced, or confirmed to be stopped (GroupGenerations.ClearDepartedOf);
- its machine has rebooted (RefuseWhileKernelRuns).
The rule stands here and not in the daemon's shell, so that no request, however late, can get around it. Such a member is never
expelled, since no process could end that wait. A controller that is silent counts as hung, and its node is fenced (L2), unless
a successor adopts the member within the group's deadline (L3).
*/

/// <summary>Groups whose locks the kernel holds.</summary>
internal sealed class KernelGroupRules(StateContext context, FenceLedger ledger, GroupTable groups, GroupGenerations generations)
{
    /// <summary>Decides a join as far as it involves the kernel.</summary>
    /// <returns>Null if the rules of all groups decide it.</returns>
    public CommandOutcome? DecideJoin(NodeRecord node, GroupJoin join, string lockSpace)
    {
        if (lockSpace.Length > 0 && FaultOfKernelJoin(join) is { } fault)
        {
            return context.Refused(OutcomeCode.Malformed, $"group {join.Group} can't be joined for the kernel: {fault}");
        }

        GroupRecord? group = groups.Find(join.Group);
        if (group is { Phase: not GroupPhase.Empty } && group.KernelLockSpace != lockSpace)
        {
            return context.Refused(
                OutcomeCode.Conflict,
                $"group {group.Name} is in use by {HolderOf(group.KernelLockSpace)}, so {HolderOf(lockSpace)} can't join it; "
                + "choose another name");
        }

        if (lockSpace.Length == 0)
        {
            return null;
        }

        if (context.FeatureLevel >= FeatureLevels.Tolerance && join is { Adopts: false, Kind.Length: > 0 }
            && group is { Phase: not GroupPhase.Empty, Kind.Length: > 0 } && group.Kind != join.Kind)
        {
            return context.Refused(
                OutcomeCode.Conflict,
                $"lock space '{lockSpace}' is of kind '{group.Kind}', not '{join.Kind}': "
                + "give cluster-dlmd the same --protocol on all nodes, and unmount on all of them to change it");
        }

        if (group?.Members.FirstOrDefault(each => each.Member.Node == node.Id) is not { } own)
        {
            return !join.Adopts ? null : context.Refused(
                OutcomeCode.NotFound,
                $"lock space '{lockSpace}' can't be adopted: this incarnation of {node.Name} is no member of it; "
                + "if its kernel still has that lock space, reboot the machine");
        }

        return join.Adopts ? Adopt(node, group, own, join)
            : own.Nonce == join.Nonce ? context.Accepted(own.Member.Id.Value)
            : context.Refused(
                OutcomeCode.Conflict,
                $"{node.Name} is in lock space '{lockSpace}' already, as member {own.Member.Id.Value}; adopt that member");
    }

    /// <summary>The nonce refuses a leave that an adoption has overtaken: the kernel may use the member again by then.</summary>
    public CommandOutcome Leave(GroupRecord group, GroupLeave leave)
    {
        if (!group.MemberMap.TryGetValue(new MemberId(leave.Member), out GroupMemberRecord? record))
        {
            return context.Refused(OutcomeCode.NotFound, $"member {leave.Member} is not in group {group.Name}");
        }

        bool isExplicit = leave.Evidence == Evidence.None && leave.Nonce == record.Nonce;
        if (Mutants.IsOn(context.KernelMutations, KernelMutations.ExitIsEvidence))
        {
            isExplicit |= leave.Evidence == Evidence.ProcessExited;
        }

        if (!isExplicit)
        {
            return context.Refused(
                OutcomeCode.Conflict,
                $"member {leave.Member} stays in group {group.Name}: the kernel holds its locks, so it leaves only at the "
                + "request of its present controller, with the nonce of its join or adoption");
        }

        record.Member = record.Member with { Departure = DepartureCause.Left, LeaveValue = leave.Value };
        GroupGenerations.Depart(group, record, clean: true);
        generations.Stop(group, [record.Member.Id], $"the member on {record.Member.NodeName} left");
        generations.TryStart(group);
        return context.Accepted();
    }

    /// <summary>Why a member of the former incarnation keeps a node from joining on the same boot; null if it does not.</summary>
    public CommandOutcome? RefuseWhileKernelRuns(NodeRecord node, GroupRecord group, bool hasRebooted)
    {
        if (Mutants.IsOn(context.KernelMutations, KernelMutations.RejoinIsEvidence))
        {
            return null;
        }

        string held = group.IsService
            ? $"it may still run {group.Name}"
            : $"its kernel may still hold locks of lock space '{group.KernelLockSpace}'";
        return hasRebooted ? null : context.Refused(
            OutcomeCode.NotProvenStopped,
            $"{node.Name} can't join yet: {held}, from its "
            + $"previous incarnation {node.Incarnation.Value}; reboot the machine, or wait until it is fenced");
    }

    private static string? FaultOfKernelJoin(GroupJoin join) =>
        join.KernelLockSpace.Length > GroupTable.NameLimit || join.KernelLockSpace.Any(char.IsControl)
            ? $"a lock space's name has 1 to {GroupTable.NameLimit} characters, and no control character"
        : join.RequiredEvidence == Evidence.LeaseExpired
            ? "the kernel does not check the lease, so its expiry is no evidence; require confirmed-by-human or more"
        : !join.Reports || join.LateMember != LateMember.Fence
            ? "only fencing stops a kernel whose controller is gone; report health, and have late members fenced"
        : null;

    private static string HolderOf(string lockSpace) =>
        lockSpace.Length > 0 ? $"the kernel's lock space '{lockSpace}'" : "a lock manager in user space";

    /// <summary>Also on a node that is drained or awaits unfencing: the member needs a controller to leave.</summary>
    private CommandOutcome Adopt(NodeRecord node, GroupRecord group, GroupMemberRecord own, GroupJoin join)
    {
        string refusal = $"lock space '{group.KernelLockSpace}' can't be adopted";
        if (ledger.OpenOperation(node.Id, node.Incarnation) is { } operation)
        {
            return context.Refused(
                OutcomeCode.WrongState, $"{refusal}: {node.Name} is being fenced (operation {operation.Id.Value})");
        }

        // The request of a controller that died before it was decided must not displace that controller's successor.
        if ((join.FormerProcessId, join.FormerProcessStart) != (own.ProcessId, own.ProcessStart)
            && (join.ProcessId, join.ProcessStart) != (own.ProcessId, own.ProcessStart))
        {
            return context.Refused(OutcomeCode.Conflict, $"{refusal}: process {own.ProcessId} came first; try again");
        }

        GroupMember member = own.Member with { Endpoint = join.Endpoint, KeyFingerprint = join.KeyFingerprint };
        group.MemberMap[member.Id] = new GroupMemberRecord(member, join.Nonce, join.ProcessId, join.ProcessStart)
        {
            Acknowledged = own.Acknowledged,
            Health = MemberHealth.Well,
            Kind = own.Kind,
            RequiresKind = own.RequiresKind,
        };
        generations.Stop(group, [], $"the member on {node.Name} has a new controller{generations.Naming(join.Ended)}");
        generations.TryStart(group);
        return context.Accepted(member.Id.Value);
    }
}
