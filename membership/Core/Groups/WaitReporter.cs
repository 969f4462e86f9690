using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// What the cluster and its groups wait for. It adds what only this node's duties know to what the replicated state shows
/// (<see cref="GroupWaits"/>), and changes nothing.
/// </summary>
internal sealed class WaitReporter(
    ClusterState state,
    IReplicatedLog log,
    Assembly assembly,
    LogStallWatch stalls,
    TwoNodeStandoff standoff,
    GroupSupervisor groups,
    FenceSupervisor fencing)
{
    /// <inheritdoc cref="ClusterNode.MissingNodes"/>
    public IReadOnlyList<string> MissingNodes => log.Status.IsLeader ? [.. assembly.Missing()] : [];

    /// <inheritdoc cref="ClusterNode.NodesLeftToAnOperator"/>
    public IReadOnlyList<string> NodesLeftToAnOperator =>
        log.Status.IsLeader ? [.. state.Nodes.Where(assembly.IsLeftToAnOperator).Select(node => node.Name)] : [];

    /// <summary>What a group waits for. Empty when it is ready.</summary>
    /// <param name="group">The group.</param>
    /// <param name="isQuorate">Whether this node knows that it belongs to a majority.</param>
    /// <param name="incarnation">This node's incarnation; none while it is not a member.</param>
    /// <param name="now">The time.</param>
    public List<GroupWait> Of(GroupRecord group, bool isQuorate, Incarnation incarnation, MonotonicTime now)
    {
        List<GroupWait> reasons = [];
        if (!isQuorate)
        {
            reasons.Add(new(GroupWaitKinds.Quorum));
        }

        if (stalls.Current is { CommitsStopped: true } && group.Phase is GroupPhase.Stopped or GroupPhase.Starting)
        {
            reasons.Add(new(GroupWaitKinds.Commits));
        }

        if (standoff.Describe(now, incarnation) is { Length: > 0 } race)
        {
            reasons.Add(new(GroupWaitKinds.TwoNode, Detail: race));
        }

        if (MissingNodes is { Count: > 0 } missing)
        {
            reasons.Add(new(GroupWaitKinds.AllNodes, Detail: string.Join(", ", missing)));
        }

        foreach (string name in NodesLeftToAnOperator.Where(name => group.Members.Any(member => member.Member.NodeName == name)))
        {
            reasons.Add(new(GroupWaitKinds.Operator, name));
        }

        if (group.Phase == GroupPhase.Starting && state.RestartingIn(group) is { } restarting)
        {
            reasons.Add(new(GroupWaitKinds.Restart, restarting.Name));
        }

        reasons.AddRange(GroupWaits.Of(group, state));
        if (groups.TimeLeft(group, now) is { } left)
        {
            reasons.Add(new(GroupWaitKinds.Deadline, Detail: left));
        }

        foreach (NodeRecord node in state.Nodes)
        {
            if (fencing.IsPostponed(node.Id)
                && group.Departed.Any(departed => !departed.Clean && departed.Member.Node == node.Id))
            {
                reasons.Add(new(GroupWaitKinds.Voter, node.Name, $"{state.VotesNeeded} of {state.VotesTotal}"));
            }
        }

        return reasons;
    }
}
