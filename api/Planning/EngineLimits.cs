using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Api.Planning;

/// <summary>
/// Finds the settings that an engine can't follow. The daemon's file, the API and <c>clusterctl restore</c> all ask here, so they
/// refuse the same things in the same words. Pure.
/// </summary>
public static class EngineLimits
{
    /// <summary>What the engine refuses of a cluster with this policy and so many nodes.</summary>
    /// <returns>For each refusal the key under <c>quorum</c> (null: the number of nodes) and a text that names it.</returns>
    public static IEnumerable<(string? Key, string Why)> OfCluster(EngineTraits engine, QuorumPolicy quorum, int nodes)
    {
        if (engine.RefusalOfNodes(nodes, "nodes") is { } tooMany)
        {
            yield return (null, tooMany);
        }
        else if (engine.RefusalOfVoters(quorum.VotersWanted, nodes, "quorum.votersWanted") is { } tooFewVoters)
        {
            yield return ("votersWanted", tooFewVoters);
        }

        if (quorum.TwoNode && engine.Refusal(EngineCapabilities.TwoNode, "quorum.twoNode") is { } twoNode)
        {
            yield return ("twoNode", twoNode);
        }

        if (quorum.LastManStanding && engine.Refusal(EngineCapabilities.LastManStanding, "quorum.lastManStanding") is { } last)
        {
            yield return ("lastManStanding", last);
        }
    }

    /// <summary>Why a node can't have so many votes; null when it can.</summary>
    public static string? OfVotes(EngineTraits engine, string node, long votes) =>
        votes > 1 ? engine.Refusal(EngineCapabilities.Weights, FormattableString.Invariant($"votes: {votes} for {node}")) : null;

    /// <summary>Why a running cluster can't go from one timing to another; null when it can.</summary>
    public static string? OfRetiming(EngineTraits engine, MembershipTiming before, MembershipTiming after)
    {
        string? changed =
            before.HeartbeatInterval != after.HeartbeatInterval ? "timing.heartbeatIntervalMs"
            : before.ElectionTimeoutMin != after.ElectionTimeoutMin ? "timing.electionTimeoutMinMs"
            : before.ElectionTimeoutMax != after.ElectionTimeoutMax ? "timing.electionTimeoutMaxMs"
            : !before.ClockRateBound.Equals(after.ClockRateBound) ? "timing.clockRateBound"
            : null;
        return changed is null ? null : engine.Refusal(EngineCapabilities.Retiming, $"a change of {changed}");
    }
}
