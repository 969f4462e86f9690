using System.Collections.ObjectModel;

namespace Cluster.Api.Contract;

/// <summary>A node of the cluster and its latest incarnation.</summary>
public sealed record NodeDocument
{
    /// <summary>Its node id.</summary>
    public required uint Id { get; init; }

    /// <summary>Its name.</summary>
    public required string Name { get; init; }

    /// <summary>This document's URL.</summary>
    public required string Url { get; init; }

    /// <summary>The state of its latest incarnation.</summary>
    public required NodeState State { get; init; }

    /// <summary>Present while it is silent and the cluster waits for it. Its state stays <c>up</c>.</summary>
    public SuspicionDocument? Suspect { get; init; }

    /// <summary>The recorded silences that it survived in any incarnation, oldest first; absent if there are none.</summary>
    public IReadOnlyList<NearMissDocument>? NearMisses { get; init; }

    /// <summary>Whether it has failed again after as many reboots in a row as the settings allow.</summary>
    public bool RebootLoop { get; init; }

    /// <summary>Whether the cluster leaves it powered off: to end that loop, or as a voter that a recovery gave up.</summary>
    public bool LeftOff { get; init; }

    /// <summary>Whether its pods are released in Kubernetes once its machine is proven stopped.</summary>
    public bool HasWorkload { get; init; }

    /// <summary>What such a release still lacks; absent if nothing.</summary>
    public WorkloadDocument? PendingRelease { get; init; }

    /// <summary>
    /// True when its state is only the last known one. <c>absent</c> then means unknown: a daemon replays its log only with quorum.
    /// </summary>
    public bool Stale { get; init; }

    /// <summary>Whether the answering node hears it, and since when. Absent from a daemon of 0.6.0.</summary>
    public NodeContactDocument? Contact { get; init; }

    /// <summary>Its latest incarnation: the log index of its join. 0 before the first join.</summary>
    public required ulong Incarnation { get; init; }

    /// <summary>Whether it is the leader.</summary>
    public required bool Leader { get; init; }

    /// <summary>Whether it votes. A node that does not is a learner: it replicates everything but does not count towards quorum.</summary>
    public bool Voting { get; init; } = true;

    /// <summary>Its vote weight while it is a voter.</summary>
    public int Votes { get; init; } = 1;

    /// <summary>Whether it votes but runs no lock manager.</summary>
    public bool Arbiter { get; init; }

    /// <summary>Whether it is one of the cluster's initial members.</summary>
    public bool Founder { get; init; }

    /// <summary>Where the other nodes reach it, <c>host:port</c>, the preferred one first.</summary>
    public IReadOnlyList<string> Addresses { get; init; } = [];

    /// <summary>Whether it is in maintenance: the cluster does not power it off automatically.</summary>
    public bool Maintenance { get; init; }

    /// <summary>True while the node prepares for its maintenance. If it fails meanwhile, it is still fenced.</summary>
    public bool? MaintenancePending { get; init; }

    /// <summary>Only in the response to a drain, a maintenance or a leave: what follows that may not be meant.</summary>
    public string? Warning { get; init; }

    /// <summary>Whether it is being drained: lock managers on it are asked to leave their groups, and none may join.</summary>
    public bool Draining { get; init; }

    /// <summary>True if it is down, and is not fenced because it held nothing when the cluster shut down.</summary>
    public bool? Stranded { get; init; }

    /// <summary>Its labels, by key.</summary>
    public IReadOnlyDictionary<string, string> Labels { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>
    /// The version of its editable properties: addresses, votes, labels, maintenance, draining and arbiter role. It is this
    /// document's ETag and the value for If-Match, and does not cover the incarnation.
    /// </summary>
    public string Version { get; init; } = "";

    /// <summary>The highest feature level that this incarnation's daemon supports.</summary>
    public uint FeatureLevel { get; init; } = 1;

    /// <summary>The strongest evidence that this incarnation is stopped.</summary>
    public required Evidence Evidence { get; init; }

    /// <summary>The levels of the devices that can fence it, in the order in which they are tried. If empty, only a manual confirmation can.</summary>
    public required IReadOnlyList<int> FenceLevels { get; init; }

    /// <summary>Whether it could be fenced now, according to the members' probes. Unknown without quorum or commits.</summary>
    public FenceReadiness Readiness { get; init; }

    /// <summary>Why it is not ready to be fenced, or why that is unknown; absent when it is ready.</summary>
    public string? ReadinessBecause { get; init; }

    /// <summary>The same as a code, like an attention item's cause; absent if nothing is wrong.</summary>
    public string? ReadinessCause { get; init; }

    /// <summary>Why it would not fail over, which makes it not ready; absent if nothing but its probes decides that.</summary>
    public FailoverObstacleDocument? FailoverObstacle { get; init; }

    /// <summary>Whether a fence device must unfence it before it may hold anything.</summary>
    public bool AwaitsUnfencing { get; init; }

    /// <summary>
    /// The time after its last lease expires, in milliseconds, within which its watchdog resets the machine, as this
    /// incarnation reported; absent if it reported no watchdog.
    /// </summary>
    public long? SelfFencingMs { get; init; }

    /// <summary>While its daemon restarts: how long the cluster waits for it, in milliseconds; absent otherwise.</summary>
    public long? RestartGraceMs { get; init; }

    /// <summary>Where its REST API is reached; absent before it first joined.</summary>
    public string? ApiUrl { get; init; }

    /// <summary>Why it was declared down; absent while it is up.</summary>
    public string? DownReason { get; init; }

    /// <summary>Who confirmed manually that it is stopped; absent otherwise.</summary>
    public string? ConfirmedBy { get; init; }

    /// <summary>Where that confirmation came from; absent otherwise.</summary>
    public string? ConfirmedFrom { get; init; }

    /// <summary>When its state last changed (UTC); absent before the first join.</summary>
    public DateTime? ChangedAt { get; init; }
}
