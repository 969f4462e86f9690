using Cluster.Consensus;

namespace Cluster.Recovery;

/// <summary>How a cluster that is gone altogether is founded anew from a backup. All but <see cref="Node"/> must be the same for every founder.</summary>
public sealed record RestoreOptions
{
    /// <summary>The name of the node that the folder is for.</summary>
    public required string Node { get; init; }

    /// <summary>The names of those that begin; empty: those that voted when the backup was made.</summary>
    public IReadOnlyList<string> Founders { get; init; } = [];

    /// <summary>The names of nodes on which nothing runs that ran before, by <see cref="Who"/>'s word; the others count as running until they are fenced or confirmed.</summary>
    public IReadOnlyList<string> Stopped { get; init; } = [];

    /// <summary>Who does it.</summary>
    public required string Who { get; init; }

    /// <summary>
    /// The number of the last founding that ran, when the cluster was restored since the backup was made; otherwise 0. Without it two that begin from one backup use the same numbers.
    /// </summary>
    public ulong After { get; init; }

    /// <summary>The new cluster's consensus engine, whichever made the backup; null: the one configured at the first start.</summary>
    public ConsensusEngine? Engine { get; init; }

    /// <summary>The new cluster's id; null: the backup's.</summary>
    public string? Cluster { get; init; }
}
