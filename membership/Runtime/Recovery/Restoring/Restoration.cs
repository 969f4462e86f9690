namespace Cluster.Recovery;

/// <summary>What became of an empty folder.</summary>
/// <param name="Cluster">The cluster's id.</param>
/// <param name="Node">The node's number.</param>
/// <param name="Founders">The nodes that the cluster begins with: all of them, each with such a folder.</param>
/// <param name="Unproven">The nodes that must be proven stopped before anything is given away that they may hold.</param>
/// <param name="Mark">Equal for equal backups and options: founders whose marks differ do not hear each other.</param>
/// <param name="Founding">The number of the founding; <see cref="RestoreOptions.After"/> of the next one, should that begin from an older copy.</param>
public sealed record Restoration(string Cluster, uint Node, IReadOnlyList<string> Founders, IReadOnlyList<string> Unproven, string Mark, ulong Founding);
