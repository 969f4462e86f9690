using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <content>Members that hold their group up.</content>
public sealed partial class ClusterState
{
    /// <summary>
    /// Takes a member out that did not acknowledge in time. Nothing is known of its process but that it is slow: it may still act on what it held. So
    /// it counts as departed and not as clean, as if its node were down, and the group waits (S3) until the process gives up by itself or is proven
    /// ended (<see cref="ApplyFarewell"/>), or the node is fenced.
    /// </summary>
    private CommandOutcome ApplyGroupExpel(GroupExpel expel)
    {
        if (FindGroup(expel.Group) is { IsKernelHeld: true })
        {
            return Refused(OutcomeCode.WrongState, $"member {expel.Member} of {expel.Group} is held by the kernel: fence its node");
        }

        MemberId id = new(expel.Member);
        if (expel.IsBlamed)
        {
            return ExpelBlamed(expel.Group, id);
        }

        if (FindGroup(expel.Group) is not { Phase: GroupPhase.Starting } group
            || group.Generation.Value != expel.Generation
            || !group.MemberMap.TryGetValue(id, out GroupMemberRecord? record)
            || record.Acknowledged == group.Generation)
        {
            return Refused(OutcomeCode.Stale, $"group {expel.Group} does not wait for member {expel.Member} in generation {expel.Generation}");
        }

        Depart(group, record, clean: _mutations.HasFlag(MembershipMutations.CountExpelledAsClean));
        Stop(
            group,
            [id],
            $"the member on {record.Member.NodeName} was expelled: it did not acknowledge generation {expel.Generation} within {expel.WaitedMs} ms");
        TryStart(group);
        return Accepted();
    }

    /// <summary>The reports may have changed since the leader proposed it: those of this moment count.</summary>
    private CommandOutcome ExpelBlamed(string name, MemberId id)
    {
        if (FindGroup(name) is not { Stall: { Cause: not GroupStallCause.Holder } stall } group || stall.Member.Id != id)
        {
            return Refused(OutcomeCode.Stale, $"member {id.Value} does not hold up group {name}");
        }

        Depart(group, group.MemberMap[id], clean: false);
        group.DepartedMap[id] = group.DepartedMap[id] with { Cause = stall.Cause == GroupStallCause.Hung ? "it hung" : "it was cut off" };
        Stop(group, [id], $"expelled: {stall.Detail}");
        return Accepted();
    }

    private CommandOutcome ApplyGroupReport(GroupReport report)
    {
        if (FindGroup(report.Group) is not { } group || !group.MemberMap.TryGetValue(new MemberId(report.Member), out GroupMemberRecord? record))
        {
            return Refused(OutcomeCode.NotFound, $"member {report.Member} is not in group {report.Group}");
        }

        record.Health = report.Reports ? new MemberHealth(report.Hung, [.. report.Unreachable], [.. report.Awaited]) : null;
        if (record.Kind.Length == 0 && report.Kind.Length > 0)
        {
            record.Kind = report.Kind;
            group.Kind = GroupKinds.OfMembers(group);
        }

        if (record.Member.KeyFingerprint.Length == 0 && report.KeyFingerprint.Length > 0)
        {
            record.Member = record.Member with { KeyFingerprint = report.KeyFingerprint };
            Stop(group, [], $"the member on {record.Member.NodeName} publishes its key");
            TryStart(group);
        }

        return Accepted();
    }

    /// <summary>
    /// An expelled member gives up by itself, or its daemon saw its process end. Only the life of the node in which it was a member may say so: once
    /// that is down, its fencing is what counts.
    /// </summary>
    private CommandOutcome? ApplyFarewell(GroupRecord group, MemberId id, int[] holders)
    {
        if (!group.DepartedMap.TryGetValue(id, out DepartedMember? departed)
            || departed.Clean
            || !IsStillUp(departed.Member.Node, departed.Member.Incarnation))
        {
            return null;
        }

        group.DepartedMap[id] = departed with { Clean = holders.Length == 0, Holders = holders };
        TryStart(group);
        return Accepted();
    }
}
