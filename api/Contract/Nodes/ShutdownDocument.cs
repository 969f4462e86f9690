namespace Cluster.Api.Contract;

/// <summary>What a shutdown stops.</summary>
/// <param name="Nodes">The nodes that are asked to leave.</param>
/// <param name="Groups">The groups that their lock managers have to leave first.</param>
public sealed record ShutdownDocument(IReadOnlyList<string> Nodes, IReadOnlyList<string> Groups);
