namespace Cluster.Recovery;

/// <summary>What became of a data folder from which the cluster goes on.</summary>
/// <param name="Start">The log index with which it begins.</param>
/// <param name="FormerLog">Where a copy of what was there before lies.</param>
/// <param name="Unproven">The nodes that must be proven stopped before anything is given away that they may hold.</param>
/// <param name="Founding">The number of the founding: whoever founds the cluster anew from an older copy has to name it.</param>
public sealed record SurvivorRecovery(ulong Start, string FormerLog, IReadOnlyList<string> Unproven, ulong Founding);
