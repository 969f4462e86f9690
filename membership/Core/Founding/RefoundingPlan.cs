using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>How a cluster is to be founded anew from a copy of its state.</summary>
public sealed record RefoundingPlan
{
    /// <summary>The new founding; its number must be greater than that of the copy.</summary>
    public required Founding Founding { get; init; }

    /// <summary>Who votes from then on.</summary>
    public required IReadOnlyList<NodeId> Voters { get; init; }

    /// <summary>The node whose own log the copy comes from: what it held itself stands in it, so its former life is proven over as after any restart. None for a backup.</summary>
    public NodeId Survivor { get; init; }

    /// <summary>Nodes of which <see cref="Who"/> vouches that nothing runs on them that ran before.</summary>
    public IReadOnlyCollection<NodeId> Stopped { get; init; } = [];

    /// <summary>True where the cluster of the copy may run on beside the new one: the copy's fence devices reach its machines.</summary>
    public bool DisablesDevices { get; init; }

    /// <summary>Who does it.</summary>
    public required string Who { get; init; }

    /// <summary>Unix milliseconds, only for what people read.</summary>
    public long AtUnixMs { get; init; }
}
