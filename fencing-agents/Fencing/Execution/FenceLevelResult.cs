namespace Cluster.Fencing;

/// <summary>The outcome of one attempt, as a whole and for each device.</summary>
/// <param name="Result">The outcome of the level.</param>
/// <param name="ByDevice">
/// By name, the result of each device that was run. A device that a veto or a configuration error kept from running is absent.
/// </param>
public sealed record FenceLevelResult(FenceResult Result, IReadOnlyDictionary<string, FenceResult> ByDevice);
