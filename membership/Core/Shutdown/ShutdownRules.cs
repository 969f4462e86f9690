using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// What the replicated state records of a shutdown. None of it is evidence, so none of it releases a lock.
/// See docs/decisions/0017-the-last-nodes-keep-their-quorum.md.
/// </summary>
internal sealed class ShutdownRules(
    StateContext context, NodeTable nodes, VoterTable voters, FenceLedger ledger, GroupTable groups)
{
    /// <summary>The requester with which <see cref="ShutdownOrder"/> repeats an order.</summary>
    public const string Repeater = "the shutdown in progress";

    /// <summary>Whether members that are not to stop have a majority: the cluster has started again.</summary>
    public bool IsOver => voters.Configuration.IsDecidedBy(
        voter => nodes.Find(voter) is { State: NodeLifeState.Up, IsShuttingDown: false });

    /// <summary>Whether the members have a majority without the nodes that have left.</summary>
    public bool MembersHaveQuorum => voters.Configuration.IsDecidedBy(Stays);

    /// <summary>A suspect node may be dead, so its vote is not counted on.</summary>
    public bool Stays(NodeId voter) => nodes.Find(voter) is { IsHeard: true };

    public bool IsInGroup(NodeRecord node) =>
        groups.UnprovenMembers(node.Id, node.Incarnation).Any() || groups.AnybodyWaitsFor(node);

    /// <summary>Whether a node was stranded, and nothing would wait for evidence about it.</summary>
    public bool NeedsNoFence(NodeRecord node)
    {
        bool mayHold = IsInGroup(node) || node.HasWorkload || context.IsFromBefore(node);
        if (Mutants.IsOn(context.RestartMutations, RestartMutations.SpareStrandedHolder))
        {
            mayHold = false;
        }

        return node.IsStranded && !mayHold && ledger.OpenOperation(node.Id, node.Incarnation) is null;
    }

    /// <summary>Whether a silent node is taken to be still off. Before another node has joined, its silence is a crash.</summary>
    public bool IsLate(NodeRecord node) =>
        NeedsNoFence(node) && nodes.All.Any(other => other.Incarnation.Value > node.StrandedIndex);

    public CommandOutcome Begin(ClusterShutdown shutdown)
    {
        if (shutdown.Who.Length == 0)
        {
            return context.Refused(OutcomeCode.Malformed, "the cluster can't shut down: give the requester's name");
        }

        bool isRepeated = shutdown.Who == Repeater && context.FeatureLevel >= FeatureLevels.Intent;
        if (isRepeated && IsOver)
        {
            return context.Refused(OutcomeCode.Stale, "the cluster has started again since its shutdown");
        }

        if (!isRepeated && nodes.All.Select(ObstacleOf).FirstOrDefault(each => each is not null) is { } obstacle)
        {
            return context.Refused(OutcomeCode.WrongState, $"the cluster can't shut down: {obstacle}");
        }

        foreach (NodeRecord node in nodes.All.Where(each => each is { State: NodeLifeState.Up, IsShuttingDown: false }))
        {
            (node.IsShuttingDown, node.IsDraining) = (true, true);
            nodes.EmitChanged(node, shutdown.Who);
        }

        return context.Accepted();
    }

    /// <summary>Follows a graceful leave.</summary>
    public void Left(NodeRecord node, NodeLeave leave)
    {
        node.StrandedIndex = 0;
        if (node.IsShuttingDown)
        {
            // A drained node would give up its vote, which the next start needs.
            (node.IsShuttingDown, node.IsDraining) = (false, false);
            nodes.EmitChanged(node, "cluster");
        }

        if (Mutants.IsOn(context.RestartMutations, RestartMutations.ForgetStranded))
        {
            return;
        }

        if (leave.MarksStranded && context.FeatureLevel >= FeatureLevels.Tolerance && !MembersHaveQuorum)
        {
            foreach (NodeRecord other in nodes.All.Where(each => Stays(each.Id)))
            {
                other.StrandedIndex = context.Index.Value;
            }
        }
    }

    public CommandOutcome HandOver(VoteHandover handover)
    {
        if (Find(handover.Node, handover.Incarnation) is not { State: NodeLifeState.Left } node)
        {
            return context.Refused(OutcomeCode.Stale, $"incarnation {handover.Incarnation} has not left, or has a successor");
        }

        node.HandsVoteOver = true;
        return context.Accepted();
    }

    public CommandOutcome EndStranding(StrandingEnd end)
    {
        if (Find(end.Node, end.Incarnation) is not { State: NodeLifeState.Up } node || !MembersHaveQuorum)
        {
            return context.Refused(OutcomeCode.Stale, $"incarnation {end.Incarnation} has ended, or is stranded again");
        }

        node.StrandedIndex = 0;
        return context.Accepted();
    }

    private NodeRecord? Find(uint id, ulong incarnation) =>
        nodes.Find(new NodeId(id)) is { } node && node.Incarnation.Value == incarnation ? node : null;

    /// <summary>A file system can't be unmounted while its lock space waits for a failed node.</summary>
    private string? ObstacleOf(NodeRecord node) => node switch
    {
        { State: NodeLifeState.Up } when node.Kubelet.Length > 0 || node.HasWorkload =>
            $"Kubernetes would restart the daemon of {node.Name}; drain the workers and shut their machines down instead",
        { State: NodeLifeState.Up } when ledger.OpenOperation(node.Id, node.Incarnation) is { } operation =>
            $"fence operation {operation.Id.Value} is open for {node.Name}; wait until it has ended",
        { IsSuspect: true } => $"{node.Name} is silent; wait until it has returned or is down",
        { State: not NodeLifeState.Up } when groups.AnybodyWaitsFor(node) =>
            $"lock spaces wait for {node.Name}; wait until it is fenced, or confirm that it is off",
        _ => null,
    };
}
