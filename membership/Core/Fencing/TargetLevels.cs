using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// The fencing levels of each target: those of the replicated devices and topology where these name it, else those of this daemon's own configuration file, as before
/// there were any.
/// </summary>
internal sealed class TargetLevels(MembershipOptions options, SettingsInForce settings, ClusterState state)
{
    private SplitMix64 _random = new(options.Nonce);

    public IReadOnlyList<FenceLevel> Of(NodeId target)
    {
        if (state.FeatureLevel >= FeatureLevels.Fencing && state.FindNode(target) is { } node && state.Topology.Names(node))
        {
            IReadOnlyList<FenceLevel> levels = state.Topology.LevelsOf(node);
            if (Mutants.IsOn(options.Mutations, MembershipMutations.SkipFirstLevel) && levels.Count > 1)
            {
                levels = [.. levels.Skip(1)];
            }

            return levels;
        }

        return settings.Fencing.Levels.TryGetValue(target, out IReadOnlyList<int>? configured)
            ? [.. configured.Select(number => new FenceLevel(number, []))]
            : [];
    }

    /// <summary>How long the devices of a level may take together.</summary>
    public TimeSpan DeadlineOf(FenceLevel level, AttemptAction action, NodeId target) =>
        state.Topology.DeadlineOf(level, action, state.FindNode(target), settings.Values);

    /// <summary>What is waited before the first device of an operation acts: its base, and a random part up to its greatest, which keeps two that see each other fail from acting at once.</summary>
    public uint DrawDelayMs(FenceLevel level, string target)
    {
        (uint leastMs, uint mostMs) = state.Topology.DelayOf(level, target);
        return mostMs == 0 ? 0 : leastMs + (uint)_random.Below(mostMs - leastMs + 1UL);
    }
}
