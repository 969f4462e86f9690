namespace Cluster.Tests.DevCluster.Counters;

/// <summary>A lock that another node held was granted to <paramref name="Node"/>.</summary>
public sealed record TakeOver(string Manager, string Node, string Token, DateTime At);
