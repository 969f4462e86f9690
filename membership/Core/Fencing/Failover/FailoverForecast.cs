using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Applies <see cref="FailoverRules"/> to the state at one moment. The result is no part of the replicated readiness, which
/// every release must derive alike.
/// </summary>
/// <param name="state">The replicated state.</param>
/// <param name="settings">The settings in force.</param>
public sealed class FailoverForecast(ClusterState state, ClusterSettings settings)
{
    // Of all listed nodes: a voter that is away, or not promoted yet, is no fault of the set-up and has its own warning.
    private readonly long _votes = state.Nodes.Sum(node => (long)node.Votes);

    /// <summary>Why the others would not take over if a node failed now; null if they would, or if no level works.</summary>
    public FailoverObstacle? ObstacleOf(NodeRecord node)
    {
        if (node.IsArbiter)
        {
            return null;
        }

        IReadOnlyList<FenceLevel> levels = state.Topology.LevelsOf(node);
        FailoverObstacle? ofLevels = levels.All(level => MeansOf(state, level) == FenceMeans.None)
            ? null
            : ObstacleOf(node, [.. levels.Where(level => MayWork(level, node)).Select(level => MeansOf(state, level))]);
        return ofLevels ?? (IsOneOfTwo(node) || !state.Configuration.IsVoter(node.Id) ? null : OfVoter(node));
    }

    /// <summary>Why these levels would not be enough for a node; null if they would, or if there are none.</summary>
    public FailoverObstacle? ObstacleOf(NodeRecord node, IReadOnlyList<FenceMeans> levels)
    {
        if (levels.Count == 0 || levels.Contains(FenceMeans.None))
        {
            return null;
        }

        if (levels.All(level => level.HasFlag(FenceMeans.Manual)))
        {
            return new(
                FailoverObstacle.Manual,
                "it can only be fenced manually, so a failover waits for an operator",
                "add a fence device that stops it");
        }

        return (IsOneOfTwo(node) ? FailoverRules.OfPair(levels) : null)
            ?? state.Groups.Where(group => group.MemberMap.HasAnyOn(node.Id))
                .Select(group => FailoverRules.OfGroup(group, levels)).FirstOrDefault(obstacle => obstacle is not null)
            ?? (node.HasWorkload ? FailoverRules.OfWorkload(levels) : null);
    }

    /// <summary>Those of a peer's levels that one of two nodes may use without a quorum.</summary>
    internal static IReadOnlyList<FenceLevel> ForRace(ClusterState state, IReadOnlyList<FenceLevel> levels) =>
        state.Topology.HasUnfencing ? [.. levels.Where(level => FailoverRules.MayRace(MeansOf(state, level)))] : levels;

    private static FenceMeans MeansOf(ClusterState state, FenceLevel level) => level.Devices
        .Select(name => state.Topology.FindDevice(name)!.Config)
        .Aggregate(FenceMeans.None, (means, device) => means | FailoverRules.MeansOf(device.Agent, IsFabric(device)));

    /// <summary>Whether the state shows that a device only cuts off. A plug-in may unfence and yet switch power.</summary>
    public static bool IsFabric(FenceDeviceConfig device) =>
        device.UnfencesAtJoin
        && BuiltInAgents.Find(device.Agent) is { MayCutOff: true }
        && !device.Parameters.Any(
            each => each.Name == "agentKind" && each.Value.Equals("power", StringComparison.OrdinalIgnoreCase));

    private FailoverObstacle? OfVoter(NodeRecord node) =>
        state.Voters.Count == settings.Quorum.VotersWanted
        && state.Voters.Count < state.Nodes.Count
        && !state.Configuration.IsDecidedBy(voter => voter != node.Id)
            ? FailoverRules.NoMajority with { Remedy = "raise quorum.votersWanted, and give all nodes equal votes" }
            : FailoverRules.OfVotes(node.Votes, _votes);

    private bool IsOneOfTwo(NodeRecord node) =>
        settings.Quorum.TwoNode
        && !state.Configuration.PartnerOf(node.Id).IsNone
        && !state.Configuration.HasMajorityInAnyHalf(node.Id);

    private bool MayWork(FenceLevel level, NodeRecord node) => state.PathsTo(node.Id)
        .Where(path => level.Devices.Contains(path.Device))
        .GroupBy(path => path.Device)
        .All(paths => paths.Any(path => path.State is { Verdict: not PathVerdict.PathBroken, IsPassive: false }));
}
