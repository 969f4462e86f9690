using Cluster.Api.Contract;
using Cluster.Api.Server.Fencing;
using Cluster.Fencing.Watchdog;
using Cluster.Membership;
using Cluster.Runtime;

namespace Cluster.Api.Server.Cluster;

/// <summary>What a node observes itself at one moment. Unlike the replicated state, it is current without quorum too.</summary>
internal sealed record LocalFacts
{
    /// <summary>The moment (UTC).</summary>
    public required DateTime Now { get; init; }

    public required MembershipTiming Timing { get; init; }

    /// <summary>How long ago a majority last confirmed the node's leader; null if none has since the daemon started.</summary>
    public required TimeSpan? SinceQuorum { get; init; }

    /// <summary>The links, by node id.</summary>
    public required IReadOnlyDictionary<uint, PeerLinkStatus> Peers { get; init; }

    /// <summary>The voters' weights in the log's configuration, by node id. They follow a change of a node's votes.</summary>
    public required IReadOnlyDictionary<uint, int> Votes { get; init; }

    public required NodeCondition Condition { get; init; }

    /// <summary>What peers have found of this node's devices in their files; null if none has answered.</summary>
    public FenceReadinessDocument? OwnReadiness { get; init; }

    /// <summary>Null while the node has quorum.</summary>
    public QuorumFacts? Quorum { get; init; }

    /// <summary>An item for each lock space in which the last search found a wait for an orphan or for a kernel.</summary>
    public IReadOnlyList<AttentionDocument> Orphans { get; init; } = [];

    /// <summary>What the other daemons have found of their own paths and lock managers.</summary>
    public IReadOnlyList<AttentionDocument> PeerFindings { get; init; } = [];

    /// <inheritdoc cref="ClusterNode.FlappingLinks"/>
    public IReadOnlyList<(uint One, uint Other)> FlappingLinks { get; init; } = [];

    /// <inheritdoc cref="OptionalParts"/>
    public IReadOnlyList<AttentionDocument> FailedParts { get; init; } = [];

    /// <summary>What the last survey of Kubernetes has found.</summary>
    public IReadOnlyList<AttentionDocument> Kubernetes { get; init; } = [];

    /// <summary>Null if the node has none.</summary>
    public WatchdogDocument? Watchdog { get; init; }

    /// <summary>Why another program could stop that watchdog.</summary>
    public WatchdogExposure Exposure { get; init; }

    /// <summary>Null unless that watchdog would reset the machine within the tolerance.</summary>
    public WatchdogShortfall? WatchdogShortfall { get; init; }
}
