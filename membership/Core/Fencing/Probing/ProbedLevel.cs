using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>One level of one target. A member that carries it out needs all its devices, so they have the same probers.</summary>
internal sealed class ProbedLevel
{
    public ProbedLevel(NodeRecord target, IReadOnlyList<string> devices, PathRecord[] reports)
    {
        Target = target;
        IsTargetUp = target.State == NodeLifeState.Up;
        Devices = devices;
        Reports = reports;
        Able =
        [
            .. reports.Where(path => path.State.Verdict == PathVerdict.PathSound).GroupBy(path => path.Reporter)
                .Where(paths => paths.Count() == devices.Count).Select(paths => paths.Key),
        ];
    }

    /// <summary>Plans are read outside the loop, so they use only its name and number.</summary>
    public NodeRecord Target { get; }

    public bool IsTargetUp { get; }

    public IReadOnlyList<string> Devices { get; }

    /// <summary>What other members than the target have reported about these devices.</summary>
    public PathRecord[] Reports { get; }

    /// <summary>The members that have found all its devices healthy.</summary>
    public NodeId[] Able { get; }

    /// <summary>Where its order of members begins in a <see cref="ProberRing"/>.</summary>
    public ulong Point { get; set; }

    public NodeId[] Probers { get; set; } = [];

    /// <summary>Whether the other members take turns to try it.</summary>
    public bool NeedsTrials { get; set; }

    public IEnumerable<NodeId> Reporters => Reports.Select(path => path.Reporter).Distinct();

    /// <summary>
    /// Whether a prober has a failure that another member might not have. What a device reads is the same for all.
    /// </summary>
    public bool HasLocalFailure => Array.Exists(Reports, path => path.State.Verdict == PathVerdict.PathBroken
        && Probers.Contains(path.Reporter)
        && path.State.Failure is not (AttemptFailures.Unproven or AttemptFailures.OffWhileRunning));
}
