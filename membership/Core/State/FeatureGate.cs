using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>Raises the feature level, and refuses daemons and commands that do not fit it.</summary>
internal sealed class FeatureGate(StateContext context, RequestHistory requests, NodeTable nodes)
{
    /// <inheritdoc cref="ClusterState.CommonFeatureLevel"/>
    public uint CommonFeatureLevel
    {
        get
        {
            uint lowest = uint.MaxValue;
            foreach (NodeRecord node in nodes.All)
            {
                lowest = Math.Min(lowest, LimitOf(node));
            }

            return lowest == uint.MaxValue ? context.FeatureLevel : Math.Max(lowest, context.FeatureLevel);
        }
    }

    /// <summary>Whether the cluster is at a level, or gets there without an upgrade or an operator.</summary>
    public bool CanReach(uint level) =>
        level <= context.FeatureLevel || (level <= context.UnderstoodLevel && !IsHeldBelow(level));

    /// <summary>Whether <see cref="Raise"/> would accept a level.</summary>
    public bool Admits(uint level) =>
        level <= context.UnderstoodLevel && !nodes.All.Any(node => HoldsBack(node) && node.FeatureLevel < level);

    /// <remarks>
    /// This must refuse no more than the released builds do: after a downgrade they replay the log, and stop at a raise that they
    /// would have accepted. Nodes that have left and an operator's hold therefore keep the leader from proposing it.
    /// </remarks>
    public CommandOutcome Raise(FeatureRaise raise)
    {
        if (raise.Level <= context.FeatureLevel)
        {
            return context.Accepted();
        }

        foreach (NodeRecord node in nodes.All)
        {
            if (HoldsBack(node) && node.FeatureLevel < raise.Level)
            {
                return context.Refused(
                    OutcomeCode.Unsupported,
                    $"the cluster can't go to feature level {raise.Level}: {node.Name} supports only level {node.FeatureLevel}; "
                    + $"upgrade clusterd on {node.Name}");
            }
        }

        if (raise.Level > context.UnderstoodLevel)
        {
            throw new FeatureLevelException(raise.Level, context.UnderstoodLevel);
        }

        if (raise.Founders.Count > 0 && !raise.Founders.SequenceEqual(Founders()))
        {
            // What was applied so far may have come out otherwise here than elsewhere (S1).
            throw new InvalidOperationException(
                $"the cluster's initial members are {Words.Of(raise.Founders)}, but this node started with "
                + $"{Words.Of(Founders())}; give it the same node list as the others, and, if it was added later, "
                + "start it with an empty data folder");
        }

        SetLevel(raise.Level);
        return context.Accepted();
    }

    public void SetLevel(uint level)
    {
        context.FeatureLevel = level;
        context.Events.BoundsBytes = level >= FeatureLevels.Bounds;
        requests.IsShort = level >= FeatureLevels.Bounds;
    }

    /// <summary>The nodes as long as they are those that the cluster began with.</summary>
    public IEnumerable<ListedNode> Founders()
    {
        foreach (NodeRecord node in nodes.All)
        {
            yield return new ListedNode { Node = node.Id.Value, Name = node.Name };
        }
    }

    /// <summary>Why a daemon may not become a member with what it understands; null when it may.</summary>
    public CommandOutcome? RefuseTooOld(NodeRecord node, uint understands) => understands >= context.FeatureLevel
        ? null
        : context.Refused(
            OutcomeCode.Unsupported,
            $"{node.Name} can't join: its clusterd supports feature level {understands}, "
            + $"the cluster runs at {context.FeatureLevel}; install the other nodes' release on {node.Name}");

    /// <summary>
    /// Why a command may not be carried out yet; null when it may. The same on every build, whether it knows the command's kind
    /// or not.
    /// </summary>
    public CommandOutcome? RefuseTooNew(Command command) => command.RequiredLevel <= context.FeatureLevel
        ? null
        : context.Refused(
            OutcomeCode.Unsupported,
            $"the command needs feature level {command.RequiredLevel}, the cluster runs at {context.FeatureLevel}; "
            + "upgrade clusterd on all nodes before using it");

    // Apart, because its closure is allocated on entry, and each reading of the settings asks CanReach.
    private bool IsHeldBelow(uint level) => nodes.All.Any(node => LimitOf(node) < level);

    /// <summary>The highest level that a node lets the cluster rise to. The release of one that never joined is unknown.</summary>
    private static uint LimitOf(NodeRecord node) => Math.Min(
        node.State == NodeLifeState.Absent ? uint.MaxValue : node.FeatureLevel,
        node.Labels.ContainsKey(NodeLabels.UpgradeHold) ? FeatureLevels.Baseline : uint.MaxValue);

    private static bool HoldsBack(NodeRecord node) =>
        node.State is NodeLifeState.Up or NodeLifeState.Down or NodeLifeState.Fenced;
}
