using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>What a group waits for, as far as the replicated state shows it.</summary>
internal static class GroupWaits
{
    public static List<GroupWait> Of(GroupRecord group, ClusterState state)
    {
        List<GroupWait> reasons = [];
        foreach (NodeRecord node in state.Nodes)
        {
            if (node.IsSuspect && group.MemberMap.HasAnyOn(node.Id))
            {
                reasons.Add(new(GroupWaitKinds.Suspect, node.Name));
            }
        }

        if (state.StallOf(group) is { Cause: not GroupStallCause.Holder } stall)
        {
            reasons.Add(new(GroupWaitKinds.Member, stall.Member.NodeName, stall.Detail));
        }

        string? lastNode = null;
        foreach (DepartedMember departed in group.Departed)
        {
            if (SummaryRules.IsSetAside(departed) && IsExpelled(departed, state)
                && state.FindNode(departed.Member.Node) is { IsSuspect: true })
            {
                reasons.Add(new(GroupWaitKinds.Suspect, departed.Member.NodeName));
            }
            else if (IsExpelled(departed, state))
            {
                reasons.Add(new(GroupWaitKinds.EndOfProcess, departed.Member.NodeName, Processes(departed)));
            }
            else if (!departed.Clean && departed.Member.NodeName != lastNode)
            {
                lastNode = departed.Member.NodeName;
                reasons.Add(new(GroupWaitKinds.Fencing, lastNode, Fencing(departed, group, state)));
            }
        }

        if (group.Phase == GroupPhase.Starting)
        {
            foreach (GroupMemberRecord member in group.Members)
            {
                if (member.Acknowledged != group.Generation)
                {
                    reasons.Add(new(GroupWaitKinds.Ack, member.Member.NodeName, $"member {member.Member.Id.Value}"));
                }
            }
        }

        return reasons;
    }

    /// <summary>Whether a member is gone from its group but for all that is known neither from its node nor from this world.</summary>
    public static bool IsExpelled(DepartedMember departed, ClusterState state) =>
        !departed.Clean
        && state.FindNode(departed.Member.Node) is { State: NodeLifeState.Up } node
        && node.Incarnation == departed.Member.Incarnation;

    private static string Processes(DepartedMember departed)
    {
        GroupMember member = departed.Member;
        string cause = departed.Cause.Length > 0 ? departed.Cause : "it did not acknowledge in time";
        return departed.Holders.Count > 0
            ? $"{GroupBlame.Describe(departed)} (holding locks of member {member.Id.Value})"
            : $"process {departed.ProcessId} on {member.NodeName} (member {member.Id.Value}, expelled: {cause})";
    }

    private static string Fencing(DepartedMember departed, GroupRecord group, ClusterState state)
    {
        string what = $"requires at least {Words.Of(group.RequiredEvidence)}";
        if (state.FindNode(departed.Member.Node) is { } node && node.Incarnation == departed.Member.Incarnation && state.IsLeftToAnOperator(node))
        {
            string ways = group.RequiredEvidence <= Evidence.ConfirmedByHuman ? "fence it, confirm that it is stopped, or end its maintenance" : "fence it, or end its maintenance";
            return $"{what}; {node.Name} is in maintenance, so the cluster does not fence it automatically: {ways}";
        }

        FenceOperation? operation = state.OpenOperation(departed.Member.Node, departed.Member.Incarnation);
        if (operation is null || operation.Attempts.Count == 0)
        {
            return operation is null || operation.Hold == HoldCause.None ? $"{what}; no attempt yet" : Held(what, operation);
        }

        if (operation.Hold != HoldCause.None)
        {
            return Held(what, operation);
        }

        FenceAttempt last = operation.Attempts[^1];
        return last.Ended
            ? $"{what}; attempt {last.Number} failed: {last.Failure}: {last.Detail}"
            : $"{what}; attempt {last.Number} is in progress";
    }

    private static string Held(string what, FenceOperation operation)
    {
        string then = operation.Hold is HoldCause.Quorum or HoldCause.TwoNode ? "" : "; an operator can override that";
        return $"{what}; operation {operation.Id.Value} is held back ({Words.Of(operation.Hold)}): {operation.HoldDetail}{then}";
    }
}
