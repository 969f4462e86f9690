using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>Admits members to groups, and records what they report of themselves.</summary>
internal sealed class GroupJoins(
    StateContext context,
    NodeTable nodes,
    GroupTable groups,
    GroupGenerations generations,
    KernelGroupRules kernel,
    FenceTopology topology)
{
    public CommandOutcome Join(GroupJoin join)
    {
        if (nodes.Find(new NodeId(join.Node)) is not { } node)
        {
            return nodes.RefuseUnknown(join.Node);
        }

        bool isForSupervisors = join.Group == ServiceNames.SupervisorGroup && context.FeatureLevel >= FeatureLevels.Tolerance;
        if (!isForSupervisors && !GroupTable.IsGroupName(join.Group))
        {
            return context.Refused(
                OutcomeCode.Malformed, $"a group's name has 1 to {GroupTable.NameLimit} characters of a-z 0-9 . _ -");
        }

        if (join.Group is "." or ".." && context.FeatureLevel >= FeatureLevels.Rules && groups.Find(join.Group) is null)
        {
            return context.Refused(OutcomeCode.Malformed, "'.' and '..' can't name a group, as no URL can; use another name");
        }

        if (join.RequiredEvidence is <= Evidence.None or > Evidence.ObservedOff)
        {
            // A demand beyond the strongest could never be met: the group would wait, and a node of it stay out, for ever.
            return context.Refused(
                OutcomeCode.Malformed,
                $"joining group {join.Group} needs the weakest evidence that it accepts; give a valid one");
        }

        if (!Enum.IsDefined(join.LateMember))
        {
            return context.Refused(
                OutcomeCode.Malformed,
                $"joining group {join.Group} names an action for late members that this release does not support: "
                + $"{join.LateMember:D}");
        }

        bool hasEnded = node.State != NodeLifeState.Up || node.Incarnation.Value != join.Incarnation;
        if (Mutants.IsOn(context.Mutations, MembershipMutations.LetDeadJoinGroups))
        {
            hasEnded = false;
        }

        if (hasEnded)
        {
            return context.Refused(
                OutcomeCode.Stale,
                $"incarnation {join.Incarnation} of {node.Name} has ended; join again from its newest incarnation");
        }

        if (join.Resumptions != node.Resumptions)
        {
            return context.Refused(OutcomeCode.Stale, $"the daemon of {node.Name} was restarted; join again");
        }

        string lockSpace = context.FeatureLevel >= FeatureLevels.KernelGroups ? join.KernelLockSpace : "";
        if ((kernel.DecideJoin(node, join, lockSpace) ?? DecideRepeatOrRefusal(node, join)) is { } decided)
        {
            return decided;
        }

        (string kind, bool requiresKind) = context.FeatureLevel >= FeatureLevels.Kinds
            ? (join.Kind, join.RequiresKind)
            : ("", false);
        GroupRecord? former = groups.Forgotten.Find(join.Group);
        bool isStranger = join.IsStranger && context.FeatureLevel >= FeatureLevels.Rules;
        string? RefusalBy(GroupRecord known) => GroupKinds.RefusalOf(known, kind, requiresKind)
            ?? GroupKinds.RefusalOfStranger(known, kind, isStranger)
            ?? UnrecoveredDepartures.RefusalOf(known, kind, context.FeatureLevel);

        if (former is not null && RefusalBy(former) is { } taken)
        {
            return context.Refused(OutcomeCode.Conflict, taken);
        }

        GroupRecord group = groups.Find(join.Group) ?? groups.Add(join.Group, join.RequiredEvidence, kind);
        if (RefusalBy(group) is { } mix)
        {
            return context.Refused(OutcomeCode.Conflict, mix);
        }

        group.Unrecovered = UnrecoveredDepartures.Inherited(former ?? group, kind);

        if (group.Phase == GroupPhase.Empty)
        {
            // Nobody is in it and nothing of a departed member is left in it: a demand named by mistake must not stick to the
            // name for ever.
            group.Kind = kind;
            group.KernelLockSpace = lockSpace;
            group.RequiredEvidence = join.RequiredEvidence;
            group.AckDeadline = AckDeadlineOf(join);
            group.LateMember = LateMemberOf(join);
        }
        else if (group.RequiredEvidence != join.RequiredEvidence)
        {
            return context.Refused(
                OutcomeCode.Conflict,
                $"group {group.Name} requires {Words.Of(group.RequiredEvidence)}, not {Words.Of(join.RequiredEvidence)}; "
                + "configure the same evidence on all members");
        }
        else if (group is { AckDeadline: null, LateMember: LateMember.Unspecified })
        {
            // What its first members named was not heeded if they joined before this level: from now on it counts.
            group.AckDeadline = AckDeadlineOf(join);
            group.LateMember = LateMemberOf(join);
        }
        else if (group.AckDeadline != AckDeadlineOf(join) || group.LateMember != LateMemberOf(join))
        {
            return context.Refused(
                OutcomeCode.Conflict,
                $"members of group {group.Name} have {Words.Deadline(group.AckDeadline, group.LateMember)} to acknowledge, "
                + $"not {Words.Deadline(AckDeadlineOf(join), LateMemberOf(join))}; configure the same on all members");
        }

        bool isWatched = context.FeatureLevel >= FeatureLevels.MemberHealth;
        bool takesInterim = join.TakesInterim && context.FeatureLevel >= FeatureLevels.Tolerance;
        MemberId id = new(context.Index.Value);
        GroupMember member = new(id, GroupTable.LowestFreeSlot(group), node.Id, node.Name, node.Incarnation, join.Endpoint)
        {
            KeyFingerprint = isWatched ? join.KeyFingerprint : "",
            BootId = group.IsKernelHeld ? node.BootId : "",
        };
        bool isInBurst = generations.IsInBurst(group);
        group.MemberMap.Add(
            member.Id,
            new GroupMemberRecord(member, join.Nonce, join.ProcessId, join.ProcessStart)
            {
                Health = isWatched && join.Reports ? MemberHealth.Well : null,
                Kind = kind,
                RequiresKind = requiresKind,
                IsStranger = isStranger,
                TakesInterim = takesInterim,
                IsNewcomer = takesInterim,
            });
        group.Kind = group.Kind.Length == 0 ? kind : group.Kind;
        bool wasEmpty = group.Phase == GroupPhase.Empty;
        generations.Stop(group, [], $"a member joins on {node.Name}");
        generations.StartOrCollect(group, isInBurst, wasEmpty);
        return context.Accepted(member.Id.Value);
    }

    public CommandOutcome Report(GroupReport report)
    {
        if (groups.Find(report.Group) is not { } group
            || !group.MemberMap.TryGetValue(new MemberId(report.Member), out GroupMemberRecord? record))
        {
            return context.Refused(OutcomeCode.NotFound, $"member {report.Member} is not in group {report.Group}");
        }

        if (report.HeirProcessId != 0 && context.FeatureLevel >= FeatureLevels.Rules)
        {
            (record.ProcessId, record.ProcessStart) = (report.HeirProcessId, report.HeirProcessStart);
            return context.Accepted();
        }

        record.Health = report.Reports ? new MemberHealth(report.Hung, [.. report.Unreachable], [.. report.Awaited]) : null;
        record.TakesInterim |= report.TakesInterim && context.FeatureLevel >= FeatureLevels.Tolerance;
        if (record.Kind.Length == 0 && report.Kind.Length > 0)
        {
            record.Kind = report.Kind;
            group.Kind = GroupKinds.OfMembers(group);
        }

        if (record.Member.KeyFingerprint.Length == 0 && report.KeyFingerprint.Length > 0)
        {
            record.Member = record.Member with { KeyFingerprint = report.KeyFingerprint };
            generations.Stop(group, [], $"the member on {record.Member.NodeName} publishes its key");
            generations.TryStart(group);
        }

        return context.Accepted();
    }

    // A member whose repeated join is refused stays in the group without knowing it, and never acknowledges.
    private CommandOutcome? DecideRepeatOrRefusal(NodeRecord node, GroupJoin join) =>
        context.FeatureLevel >= FeatureLevels.Tolerance
            ? AcceptRepeat(node, join) ?? RefuseToHold(node, join.Group)
            : RefuseToHold(node, join.Group) ?? AcceptRepeat(node, join);

    private CommandOutcome? AcceptRepeat(NodeRecord node, GroupJoin join) =>
        groups.Find(join.Group)?.Members.FirstOrDefault(each => each.Nonce == join.Nonce && each.Member.Node == node.Id)
            is { } own
            ? context.Accepted(own.Member.Id.Value)
            : null;

    /// <summary>Why no lock manager may join a group from a node; null when it may.</summary>
    public CommandOutcome? RefuseToHold(NodeRecord node, string group)
    {
        if (Mutants.IsOn(context.Mutations, MembershipMutations.IgnoreDraining))
        {
            return null;
        }

        if (node.IsArbiter)
        {
            return context.Refused(
                OutcomeCode.WrongState, $"{node.Name} is an arbiter: it only votes; run lock managers on other nodes");
        }

        if (node.IsDraining && !AwaitsSuccessor(node, group))
        {
            return context.Refused(
                OutcomeCode.WrongState,
                $"{node.Name} is being drained: no lock manager may join on it; join on another node, or end the draining");
        }

        if (Mutants.IsOn(context.Mutations, MembershipMutations.SkipUnfencing))
        {
            return null;
        }

        return !node.AwaitsUnfencing ? null : context.Refused(
            OutcomeCode.WrongState,
            $"{node.Name} has not been unfenced yet by {string.Join(", ", topology.UnfencingOf(node))}; join when it has, "
            + $"or see 'clusterctl fence history {node.Name}'");
    }

    // A drain takes no lock away, so a lock manager that is restarted during one must get back the locks of its holders.
    private bool AwaitsSuccessor(NodeRecord node, string group) =>
        groups.Find(group) is { } known && known.Departed.Any(each =>
            each is { Clean: false, Holders.Count: > 0 }
            && each.Member.Node == node.Id
            && nodes.IsStillUp(node.Id, each.Member.Incarnation));

    // Older builds know nothing of deadlines: until all nodes have a later one, what a join says of them counts nowhere.
    private TimeSpan? AckDeadlineOf(GroupJoin join) =>
        join.AckDeadlineMs == 0 || context.FeatureLevel < FeatureLevels.Membership
            ? null
            : TimeSpan.FromMilliseconds(join.AckDeadlineMs);

    private LateMember LateMemberOf(GroupJoin join) =>
        context.FeatureLevel < FeatureLevels.Membership ? LateMember.Unspecified : join.LateMember;
}
