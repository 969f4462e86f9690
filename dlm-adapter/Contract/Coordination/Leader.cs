namespace Cluster.Locks.Contract.Coordination;

/// <summary>The leader of an <see cref="Election"/>, as others see it.</summary>
/// <param name="Value">What it campaigned with, such as its address.</param>
/// <param name="Token">Greater than that of every leader before (S6).</param>
public sealed record Leader(string Value, FencingToken Token);
