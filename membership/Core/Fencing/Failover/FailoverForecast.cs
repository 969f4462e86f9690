using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Asks the rules that decide a failover what they would do in the state at one moment (L10). The result is no part of the
/// replicated readiness, which every release must derive alike.
/// </summary>
/// <param name="state">The replicated state.</param>
/// <param name="settings">The settings in force.</param>
public sealed partial class FailoverForecast(ClusterState state, ClusterSettings settings)
{
    // Of all listed nodes: a voter that is away, or not promoted yet, is no fault of the set-up and has its own warning.
    private readonly long _votes = state.Nodes.Sum(node => (long)node.Votes);

    /// <summary>
    /// Which choice of an operator keeps the others from taking over from a node; null if none does, or if no level works.
    /// </summary>
    public FailoverObstacle? ObstacleOf(NodeRecord node)
    {
        if (node.IsArbiter)
        {
            return null;
        }

        IReadOnlyList<FenceLevel> levels = state.Topology.LevelsOf(node);
        FailoverObstacle? ofLevels = levels.All(level => MeansOf(state, level) == FenceMeans.None)
            ? null
            : ObstacleOf(node, [.. levels.Where(MayWork).Select(level => MeansOf(state, level))]);
        return ofLevels
            ?? OfMaintenance(node)
            ?? (IsOneOfTwo(node) || !state.Configuration.IsVoter(node.Id) ? null : OfVoter(node));

        bool MayWork(FenceLevel level) => LevelForecast.MayWork(state, level, node);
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
            return FailoverRules.OnlyManual;
        }

        return (IsOneOfTwo(node) ? FailoverRules.OfPair(levels) : null)
            ?? state.Groups.Where(group => group.MemberMap.HasAnyOn(node.Id))
                .Select(group => FailoverRules.OfGroup(group, levels)).FirstOrDefault(obstacle => obstacle is not null)
            ?? (node.HasWorkload ? FailoverRules.OfWorkload(levels) : null);
    }

    /// <summary>Those of a peer's levels that one of two nodes may use without a quorum.</summary>
    internal static IReadOnlyList<FenceLevel> ForRace(ClusterState state, IReadOnlyList<FenceLevel> levels) =>
        state.Topology.HasUnfencing ? [.. levels.Where(level => FailoverRules.MayRace(MeansOf(state, level)))] : levels;

    private static FenceMeans MeansOf(ClusterState state, FenceLevel level) => LevelForecast.MeansOf(state, level);

    /// <summary>Whether the state shows that a device only cuts off. A plug-in may unfence and yet switch power.</summary>
    public static bool IsFabric(FenceDeviceConfig device) =>
        device.UnfencesAtJoin
        && BuiltInAgents.Find(device.Agent) is { MayCutOff: true }
        && !device.Parameters.Any(
            each => each.Name == "agentKind" && each.Value.Equals("power", StringComparison.OrdinalIgnoreCase));

    /// <summary>That the locks of a node in maintenance wait is its purpose. A service or a peer that waits is not.</summary>
    private FailoverObstacle? OfMaintenance(NodeRecord node)
    {
        if (node.State != NodeLifeState.Up)
        {
            return null;
        }

        bool holdsService = node.IsMaintained && state.Groups.Any(group => group.IsService && group.MemberMap.HasAnyOn(node.Id));
        return OfSparingPeer(node) ?? (holdsService && OfGate(node) is { Kind: FailoverObstacle.Maintenance } own ? own : null);
    }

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
}
