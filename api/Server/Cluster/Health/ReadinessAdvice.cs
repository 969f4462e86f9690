using Cluster.Api.Contract;
using FailoverObstacle = Cluster.Membership.FailoverObstacle;
using FeatureLevels = Cluster.Membership.FeatureLevels;

namespace Cluster.Api.Server.Cluster;

/// <summary>Whether each member could be fenced if it failed now.</summary>
internal static class ReadinessAdvice
{
    /// <summary>Why nothing is known of any node's readiness on a node without quorum.</summary>
    private const string WithoutQuorum = "this node has no quorum, so what it knows of the probes may be outdated";

    private const string Failing = "an attempt to fence it has failed";

    private const string Alone = "no other member is up to carry it out";

    /// <summary>Adds the cause to a readiness that is not good, and replaces a stale one with unknown.</summary>
    public static NodeDocument Qualify(NodeDocument node, ClusterDocument view, FenceReadinessDocument? fromPeers)
    {
        // The peers' files decide whether this node can be fenced, whatever its own file lists.
        bool isOwn = node.Name == view.AnsweredBy
            && (node is { Readiness: FenceReadiness.Unknown, ReadinessBecause: null } || node.FenceLevels.Count == 0);
        if (isOwn && fromPeers is { Levels: { } levels } && levels.Count + node.FenceLevels.Count > 0)
        {
            node = node with
            {
                Readiness = levels.Count > 0 ? fromPeers.Readiness : FenceReadiness.NotReady,
                ReadinessBecause = levels.Count > 0 ? fromPeers.Because : "its peers' files list no fence device for it",
                FenceLevels = [.. levels.Select(level => level.Level)],
            };
        }

        return node switch
        {
            { Arbiter: true } => node,
            { Stale: true } => Unknown(AttentionCauses.NoQuorum, WithoutQuorum),
            _ when view.Quorum.Stall is { CommitsStopped: true } =>
                Unknown(AttentionCauses.CommitsStopped, "commits have stopped, so no probe is recorded and no node is fenced"),
            { State: NodeState.Down, Readiness: FenceReadiness.Ready } when HasFailedAttempt() => node with
            {
                Readiness = FenceReadiness.NotReady,
                ReadinessCause = AttentionCauses.FenceNotReady,
                ReadinessBecause = Failing,
            },
            { Readiness: FenceReadiness.Ready or FenceReadiness.Degraded, FailoverObstacle: { } why } => Obstructed(node, why),
            { Readiness: FenceReadiness.Ready } => node,
            { Readiness: FenceReadiness.Degraded } => node with { ReadinessCause = AttentionCauses.FenceDegraded },
            { Readiness: FenceReadiness.NotReady } => node with { ReadinessCause = AttentionCauses.FenceNotReady },
            { FenceLevels.Count: 0 } => Unknown(AttentionCauses.NoFenceDevice, "it has no fence device"),
            _ when !isOwn || fromPeers is not null => Unknown(AttentionCauses.FenceNotProbed, "not probed yet"),

            // No operator can fix these two, and a rolling upgrade waits for an empty list of problems after its first node.
            _ when view.Nodes.Count == 1 => Unknown(null, "there is no other node that could probe its fence devices"),
            _ when Peers().Any() && Peers().All(peer => peer.FeatureLevel < FeatureLevels.Tolerance) =>
                Unknown(null, "its peers run an older release, which does not report its probes; ask one of them"),
            _ when !Peers().Any() => node with
            {
                Readiness = FenceReadiness.NotReady,
                ReadinessCause = AttentionCauses.FenceNotReady,
                ReadinessBecause = Alone,
            },
            _ => Unknown(AttentionCauses.FenceNotProbed, "no other member has reported a probe of its fence devices"),
        };

        // A device may answer its probes, and still refuse to switch the power.
        bool HasFailedAttempt() => view.OpenFenceOperations.Any(
            open => open.Node == node.Name && open.Attempts.Any(attempt => attempt.State == FenceAttemptState.Failed));

        IEnumerable<NodeDocument> Peers() => view.Nodes.Where(peer => peer.State == NodeState.Up && peer.Id != node.Id);

        NodeDocument Unknown(string? cause, string because) =>
            node with { Readiness = FenceReadiness.Unknown, ReadinessCause = cause, ReadinessBecause = because };
    }

    /// <summary>Gives the readiness list the same judgement as the nodes have.</summary>
    public static FenceReadinessList Qualify(
        IEnumerable<FenceReadinessDocument> all, ClusterDocument judged, FenceReadinessDocument? fromPeers)
    {
        ILookup<string, NodeDocument> nodes = judged.Nodes.ToLookup(node => node.Name);
        return new FenceReadinessList(
        [
            .. all.Select(each => nodes[each.Node].FirstOrDefault() switch
            {
                { ReadinessCause: AttentionCauses.NoQuorum or AttentionCauses.CommitsStopped } node =>
                    each with { Readiness = FenceReadiness.Unknown, Because = node.ReadinessBecause, Stale = true },
                { ReadinessBecause: Failing } => each with { Readiness = FenceReadiness.NotReady, Because = Failing },
                { } node when node.Name == judged.AnsweredBy && each.Paths.Count == 0
                    && (fromPeers is not null || node.ReadinessBecause == Alone) =>
                    each with { Readiness = node.Readiness, Because = node.ReadinessBecause, Paths = fromPeers?.Paths ?? [] },
                { FailoverObstacle: not null } node when each.Readiness is FenceReadiness.Ready or FenceReadiness.Degraded =>
                    each with { Readiness = node.Readiness, Because = node.ReadinessBecause },
                { } node when each.Readiness == FenceReadiness.Unknown =>
                    each with { Because = each.Because ?? node.ReadinessBecause },
                _ => each,
            }),
        ]);
    }

    /// <summary>
    /// Whether every lock space goes on without fencing. Of two nodes, neither can declare the other down without it.
    /// </summary>
    public static bool RunsOnLeases(ClusterDocument view) =>
        view.Nodes.Count > 2
        && view.Groups.Any(group => group.RequiredEvidence == Evidence.LeaseExpired)
        && view.Groups.All(group => group.RequiredEvidence == Evidence.LeaseExpired || group.State == GroupState.Empty);

    public static IEnumerable<AttentionDocument> Of(ClusterDocument view)
    {
        ILookup<string?, NodeDocument> members =
            view.Nodes.Where(node => node.State == NodeState.Up).ToLookup(node => node.ReadinessCause);
        foreach (NodeDocument node in members[AttentionCauses.FenceNotReady].Concat(members[AttentionCauses.FenceDegraded]))
        {
            yield return Advice.Warning(
                node.ReadinessCause!,
                node.Name,
                node.ReadinessCause == AttentionCauses.FenceDegraded ? $"only some fence paths to {node.Name} work"
                    : node.FailoverObstacle is { Kind: FailoverObstacle.WeakEvidence } ? $"{node.Name} would not fail over"
                    : $"{node.Name} could not be fenced",
                node.ReadinessBecause,
                $"see the result of each probe: clusterctl readiness {node.Name}");
        }

        IEnumerable<NodeDocument> fenceable =
            members[AttentionCauses.NoFailover].Concat(members[AttentionCauses.FenceDegraded]).Concat(members[null]);
        foreach (NodeDocument node in fenceable)
        {
            if (node.FailoverObstacle is { } why && NeedsAttention(node, why, view))
            {
                yield return Advice.Warning(
                    AttentionCauses.NoFailover, node.Name, $"{node.Name} would not fail over", why.Reason, why.Remedy);
            }
        }

        // In a cluster of one there is no node that could use a device, and none that would wait for it.
        if (Names(AttentionCauses.NoFenceDevice) is { Length: > 0 } without && view.Nodes.Count > 1 && !RunsOnLeases(view))
        {
            yield return Advice.Warning(
                AttentionCauses.NoFenceDevice,
                "fencing",
                $"no fence device for {Advice.Few(without)}",
                "if such a node fails, its locks stay blocked until an operator confirms that it is off",
                "add a fence device for each: clusterctl device add --help");
        }

        if (Names(AttentionCauses.FenceNotProbed) is { Length: > 0 } unknown)
        {
            yield return Advice.Warning(
                AttentionCauses.FenceNotProbed,
                "fencing",
                $"fencing of {Advice.Few(unknown)} is not probed yet",
                "it is unknown whether the fence devices work",
                "wait for the first probes, or run one on another node: clusterctl device probe DEVICE").InProgress();
        }

        string[] Names(string cause) => [.. members[cause].Select(node => node.Name)];
    }

    /// <summary>
    /// Nobody defines a service on several nodes so that it stops with the first, so too few votes are no choice then. While a
    /// node is missing, its own item says that.
    /// </summary>
    private static bool NeedsAttention(NodeDocument node, FailoverObstacleDocument why, ClusterDocument view) => why.Kind switch
    {
        FailoverObstacle.Maintenance => node.ReadinessCause is not null,
        FailoverObstacle.Votes => view.Nodes.Count > 1
            && view.Services?.Any(service => service.Node == node.Name) == true
            && view.Nodes.All(each => each.State == NodeState.Up),
        _ => false,
    };

    /// <summary>
    /// Too few votes and manual fencing can be an operator's choice. They are no problem of the node in the status, which could
    /// never be healthy otherwise; readiness and the doctor report them.
    /// </summary>
    private static NodeDocument Obstructed(NodeDocument node, FailoverObstacleDocument obstacle) => node with
    {
        Readiness = FenceReadiness.NotReady,
        ReadinessBecause = $"{obstacle.Reason}; {obstacle.Remedy}{(node.ReadinessBecause is { } probes ? $"; {probes}" : "")}",
        ReadinessCause = obstacle.Kind switch
        {
            not (FailoverObstacle.Votes or FailoverObstacle.Manual or FailoverObstacle.Maintenance) =>
                AttentionCauses.FenceNotReady,
            _ when node.Readiness == FenceReadiness.Degraded => AttentionCauses.FenceDegraded,
            FailoverObstacle.Maintenance => AttentionCauses.NoFailover,
            _ => null,
        },
    };
}
