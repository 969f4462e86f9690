namespace Cluster.Membership;

/// <summary>
/// Asks the devices of one level about a silent node, without switching anything. The shell reports through
/// <see cref="ClusterNode.PowerAnswered"/>.
/// </summary>
/// <param name="Id">Identifies it within this process.</param>
/// <param name="Target">The node's name.</param>
/// <param name="Level">The fencing level.</param>
/// <param name="Devices">The level's replicated devices; empty for those in this daemon's own configuration.</param>
/// <param name="Deadline">How long it may take.</param>
public sealed record PowerQuestion(ulong Id, string Target, int Level, IReadOnlyList<string> Devices, TimeSpan Deadline);
