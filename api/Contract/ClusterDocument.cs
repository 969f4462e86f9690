namespace Cluster.Api.Contract;

/// <summary>
/// A consistent snapshot of the answering node's view of the cluster. A subscriber that continues with the events after
/// <c>position</c> misses nothing.
/// </summary>
public sealed record ClusterDocument
{
    /// <summary>The cluster's id.</summary>
    public required string Cluster { get; init; }

    /// <summary>The node that answered.</summary>
    public required string AnsweredBy { get; init; }

    /// <summary>The version of the daemon that answered.</summary>
    public required string Version { get; init; }

    /// <summary>The feature level that the cluster has reached, which decides what mixed releases may use. It never decreases.</summary>
    public uint FeatureLevel { get; init; } = 1;

    /// <summary>What keeps the feature level from rising; absent if no node and no operator does.</summary>
    public UpgradeDocument? Upgrade { get; init; }

    /// <summary>The consensus engine, the same on every node.</summary>
    public EngineKind Engine { get; init; }

    /// <summary>
    /// How long a running node may be silent without being declared down, in milliseconds. With 0, only its lease is waited for.
    /// </summary>
    public long ToleranceMs { get; init; }

    /// <summary>True if nothing needs attention: the node has quorum and a lease, every member is heard and could be fenced, and no group waits.</summary>
    public required bool Healthy { get; init; }

    /// <summary>Counts the changes of the set of nodes that are up.</summary>
    public required ulong Epoch { get; init; }

    /// <summary>The newest event included. Resume <c>/v1/events</c> after it.</summary>
    public required string Position { get; init; }

    /// <summary>Quorum, leader and this node's lease.</summary>
    public required QuorumDocument Quorum { get; init; }

    /// <summary>The watchdog of the node that answered; absent when it has none.</summary>
    public WatchdogDocument? Watchdog { get; init; }

    /// <summary>All configured nodes, ordered by id.</summary>
    public required IReadOnlyList<NodeDocument> Nodes { get; init; }

    /// <summary>The fence operations that are not closed, oldest first.</summary>
    public required IReadOnlyList<FenceOperationDocument> OpenFenceOperations { get; init; }

    /// <summary>All groups, by name.</summary>
    public required IReadOnlyList<GroupDocument> Groups { get; init; }

    /// <summary>The cuts that keep nodes out of groups, oldest first; absent if there is none.</summary>
    public IReadOnlyList<CutDocument>? Cuts { get; init; }

    /// <summary>The services that fail over, by name; absent if there is none.</summary>
    public IReadOnlyList<ServiceDocument>? Services { get; init; }

    /// <summary>What needs attention, most urgent first, each with a remedy. Empty when the cluster is healthy.</summary>
    public required IReadOnlyList<AttentionDocument> Attention { get; init; }

    /// <summary>The items of <c>attention</c>, with similar ones merged. Absent in a cluster of up to 32 nodes.</summary>
    public IReadOnlyList<AttentionDocument>? Summary { get; init; }

    /// <summary>The document without what changes while nothing happens: times that run, and places in the log.</summary>
    public ClusterDocument WithoutRunningValues() => this with
    {
        Quorum = Quorum with { CommitIndex = 0, AppliedIndex = 0, Lease = Quorum.Lease with { RemainingMs = 0 }, StaleSince = null, StaleMs = null },
        Watchdog = Watchdog is { } watchdog ? watchdog with { SincePetMs = 0, MarginMs = 0 } : null,
        Nodes =
        [
            .. Nodes.Select(node => node with
            {
                Contact = node.Contact is { } contact ? new NodeContactDocument(contact.Kind) : null,
                Suspect = node.Suspect is { } suspicion ? suspicion with { Since = default } : null,
            }),
        ],
    };
}
