using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>Members that leave their group, or are expelled because they hold it up.</summary>
internal sealed class GroupDepartures(
    StateContext context, NodeTable nodes, GroupTable groups, GroupGenerations generations, KernelGroupRules kernel)
{
    public SummaryRules Summaries => field ??= new SummaryRules(context, nodes, groups, generations);

    public CommandOutcome Leave(GroupLeave leave)
    {
        if (Mutants.IsOn(context.Mutations, MembershipMutations.IgnoreHolders))
        {
            leave.Holders.Clear();
        }

        MemberId id = new(leave.Member);
        GroupRecord? group = groups.Find(leave.Group);
        if (group is { IsKernelHeld: true })
        {
            return kernel.Leave(group, leave);
        }

        if (group is null || !group.MemberMap.TryGetValue(id, out GroupMemberRecord? record))
        {
            return (group is null ? null : LeaveExpelled(group, id, [.. leave.Holders], leave.Ended)) ?? context.Refused(
                OutcomeCode.NotFound, $"member {id.Value} is not in group {leave.Group}");
        }

        bool isInBurst = generations.IsInBurst(group);
        UnrecoveredDepartures.NoteLeave(group, record, leave, context.FeatureLevel);
        GroupGenerations.Depart(group, record, clean: leave.Holders.Count == 0);
        group.DepartedMap[id] = group.DepartedMap[id] with { Holders = [.. leave.Holders] };
        string how = leave.Evidence == Evidence.ProcessExited ? "ended" : "left";
        generations.Stop(group, [id], $"the member on {record.Member.NodeName} {how}{generations.Naming(leave.Ended)}");
        generations.StartOrCollect(group, isInBurst);
        return context.Accepted();
    }

    /// <summary>
    /// Takes a member out that did not acknowledge in time. Nothing is known of its process but that it is slow: it may still act
    /// on what it held. So it counts as departed and not as clean, as if its node were down, and the group waits (S3) until the
    /// process gives up by itself or is proven ended (<see cref="LeaveExpelled"/>), or the node is fenced.
    /// </summary>
    public CommandOutcome Expel(GroupExpel expel)
    {
        if (groups.Find(expel.Group) is { IsKernelHeld: true })
        {
            return context.Refused(
                OutcomeCode.WrongState, $"member {expel.Member} of {expel.Group} is held by the kernel: fence its node");
        }

        MemberId id = new(expel.Member);
        if (expel.IsBlamed)
        {
            return ExpelBlamed(expel.Group, id);
        }

        if (groups.Find(expel.Group) is not { Phase: GroupPhase.Starting } group
            || group.Generation.Value != expel.Generation
            || !group.MemberMap.TryGetValue(id, out GroupMemberRecord? record)
            || record.Acknowledged == group.Generation)
        {
            return context.Refused(
                OutcomeCode.Stale,
                $"group {expel.Group} does not wait for member {expel.Member} in generation {expel.Generation}");
        }

        GroupGenerations.Depart(group, record, clean: false);
        if (Mutants.IsOn(context.Mutations, MembershipMutations.CountExpelledAsClean))
        {
            group.DepartedMap[id] = group.DepartedMap[id] with { Clean = true };
        }

        generations.Stop(
            group,
            [id],
            $"the member on {record.Member.NodeName} was expelled: "
            + $"it did not acknowledge generation {expel.Generation} within {expel.WaitedMs} ms");
        generations.TryStart(group);
        return context.Accepted();
    }

    /// <summary>The reports may have changed since the leader proposed it: those of this moment count.</summary>
    private CommandOutcome ExpelBlamed(string name, MemberId id)
    {
        if (groups.Find(name) is not { Stall: { Cause: not GroupStallCause.Holder } stall } group || stall.Member.Id != id)
        {
            return context.Refused(OutcomeCode.Stale, $"member {id.Value} does not hold up group {name}");
        }

        GroupGenerations.Depart(group, group.MemberMap[id], clean: false);
        string cause = stall.Cause == GroupStallCause.Hung ? DepartedMember.Hung : "it was cut off";
        group.DepartedMap[id] = group.DepartedMap[id] with { Cause = cause };
        generations.Stop(group, [id], $"expelled: {stall.Detail}");
        if (group.DepartedMap[id].Summary.Length > 0)
        {
            generations.TryStart(group);
        }

        return context.Accepted();
    }

    /// <summary>
    /// An expelled member gives up by itself, or its daemon saw its process end. Only the incarnation of the node in which it was
    /// a member may say so: once that is down, its fencing is what counts.
    /// </summary>
    private CommandOutcome? LeaveExpelled(GroupRecord group, MemberId id, int[] holders, string ended)
    {
        if (!group.DepartedMap.TryGetValue(id, out DepartedMember? departed)
            || departed.Clean
            || !nodes.IsStillUp(departed.Member.Node, departed.Member.Incarnation))
        {
            return null;
        }

        group.DepartedMap[id] = departed with { Clean = holders.Length == 0, Holders = holders };
        if (group.Phase == GroupPhase.Stopped && generations.Naming(ended) is { Length: > 0 } named)
        {
            generations.EmitStop(group, [], $"the member on {departed.Member.NodeName} has departed{named}");
        }

        generations.TryStart(group);
        return context.Accepted();
    }
}
