namespace Cluster.Membership;

/// <summary>A target of a <see cref="ProbeDuty"/>.</summary>
/// <param name="Name">The node's name.</param>
/// <param name="Rank">
/// First probes go in ascending rank. A target's probers give it different ranks, so that every target has been seen once after
/// a third of their round.
/// </param>
/// <param name="IsTrial">Whether the member is no prober of it, and only tries whether it could replace one that fails.</param>
public readonly record struct ProbeTarget(string Name, int Rank, bool IsTrial);
