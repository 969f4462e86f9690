namespace Cluster.Benchmarks.Disturbance;

/// <summary>How a cluster is set up for a disturbance.</summary>
/// <param name="Nodes">How many nodes it has.</param>
/// <param name="IsGrown">Ours starts with one node and has three voters, so no links remain from a common bootstrap.</param>
/// <param name="WithNames">Nodes and BMCs are configured by host name.</param>
/// <param name="WithOwnProgram">The last node runs a copy of the daemon, whose pages no other process uses.</param>
internal sealed record Layout(int Nodes = 3, bool IsGrown = false, bool WithNames = false, bool WithOwnProgram = false);
