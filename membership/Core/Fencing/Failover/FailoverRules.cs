using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Which evidence lets the others take over from a node, and which levels give it. The fence race and the groups decide by
/// these rules. Readiness, plans and the import ask the same ones, so that they promise nothing else.
/// </summary>
public static class FailoverRules
{
    private const string AddStop = "add a level of power devices or poison pills, with no fabric device in it";

    /// <summary>No level of one of two nodes lets the other continue alone.</summary>
    public static FailoverObstacle NoProofOfTwo { get; } = new(
        FailoverObstacle.TwoNode,
        "one of two nodes continues alone only if the other is proven stopped, which neither a fabric cut nor a watchdog does",
        "add an arbiter, or a level with only poison pills on the shared disk or only power devices");

    internal static FailoverObstacle NoMajority { get; } = new(
        FailoverObstacle.Votes,
        "the other nodes have no majority without it, so they would neither fence it nor take over",
        "add an arbiter and give all nodes equal votes, or set quorum.twoNode for two such nodes");

    internal static FailoverObstacle OnlyManual { get; } = new(
        FailoverObstacle.Manual,
        "it can only be fenced manually, so a failover waits for an operator",
        "add a fence device that stops it");

    /// <summary>Whether a device is known to give its evidence although its target's machine has no power at all.</summary>
    internal static bool OutlastsMachine(string? agent, bool isFabric) =>
        MeansOf(agent, isFabric) != FenceMeans.None || BuiltInAgents.Find(agent) is { HasOwnPower: true };

    /// <summary>What a device does.</summary>
    /// <param name="agent">Its agent's name.</param>
    /// <param name="isFabric">Whether it is known to be a fabric device.</param>
    public static FenceMeans MeansOf(string? agent, bool isFabric) => BuiltInAgents.Find(agent) switch
    {
        { Means: not FenceMeans.None and var means } => means,
        _ => isFabric ? FenceMeans.Fabric : FenceMeans.None,
    };

    /// <summary>
    /// Whether one of two nodes may use a level without a quorum. A cut that does not let it continue would only take the disk
    /// from a healthy peer, which would answer in kind.
    /// </summary>
    public static bool MayRace(FenceMeans level) => !level.HasFlag(FenceMeans.Fabric) || WinsRace(level);

    /// <summary>What keeps one of two nodes from continuing without a peer that has these levels; null if nothing.</summary>
    public static FailoverObstacle? OfPair(IEnumerable<FenceMeans> levels) => levels.Any(WinsRace) ? null : NoProofOfTwo;

    /// <summary>What keeps a service from leaving a failed node that has these levels; null if nothing.</summary>
    public static FailoverObstacle? OfService(string service, IEnumerable<FenceMeans> levels) =>
        levels.Any(level => MovesService(EvidenceOf(level), Evidence.ConfirmedByHuman)) ? null : new(
            FailoverObstacle.WeakEvidence,
            $"service {service} would wait for an operator, because a fabric cut does not stop it",
            AddStop);

    /// <summary>What keeps the others from a quorum without a node, outside two-node mode; null if nothing.</summary>
    /// <param name="own">The node's votes.</param>
    /// <param name="total">The votes of all nodes.</param>
    public static FailoverObstacle? OfVotes(long own, long total) => own == total || 2 * own < total ? null : NoMajority;

    internal static FailoverObstacle? OfGroup(GroupRecord group, IEnumerable<FenceMeans> levels) =>
        group.IsService ? OfService(group.Name[ServiceNames.GroupPrefix.Length..], levels)
        : levels.Any(level => EvidenceOf(level) >= group.RequiredEvidence) ? null
        : new(
            FailoverObstacle.WeakEvidence,
            $"group {group.Name} requires the evidence {Words.Of(group.RequiredEvidence)}, which no working level gives",
            "add a level of power devices alone, or have the group accept weaker evidence");

    internal static FailoverObstacle? OfWorkload(IEnumerable<FenceMeans> levels) =>
        levels.Any(level => ProvesStopped(EvidenceOf(level))) ? null : new(
            FailoverObstacle.WeakEvidence, "its pods would not be released, because a fabric cut does not stop them", AddStop);

    /// <summary>Whether one of two nodes may continue alone on this evidence, and a worker's pods may be released.</summary>
    internal static bool ProvesStopped(Evidence evidence) =>
        evidence is Evidence.ObservedOff or Evidence.SelfFenced or Evidence.ConfirmedByHuman;

    /// <summary>A fabric cut outranks a confirmation and a reboot, but leaves an address answering.</summary>
    internal static bool MovesService(Evidence evidence, Evidence required) =>
        evidence >= required && evidence != Evidence.FabricCut;

    /// <summary>What a level proves of a hung node without an operator: the lowest evidence among its devices.</summary>
    internal static Evidence EvidenceOf(FenceMeans level) =>
        (level & (FenceMeans.Manual | FenceMeans.CrashDump)) != 0 ? Evidence.None
        : (level & (FenceMeans.Watchdog | FenceMeans.PoisonPill)) != 0 ? Evidence.SelfFenced
        : level.HasFlag(FenceMeans.Fabric) ? Evidence.FabricCut
        : Evidence.ObservedOff;

    // Both of two nodes lose their leases, so neither may count on the other's watchdog.
    private static bool WinsRace(FenceMeans level) => !level.HasFlag(FenceMeans.Watchdog) && ProvesStopped(EvidenceOf(level));
}
