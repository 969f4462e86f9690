namespace Cluster.Tests.DevCluster;

/// <summary>Network namespaces for a <see cref="LocalCluster"/>: one for each node, and one for all BMCs.</summary>
public interface INodeNetwork
{
    /// <summary>The nodes, each with its namespace and its address on each network.</summary>
    IReadOnlyList<NodeDefinition> NodesOf(LocalClusterOptions options);

    /// <summary>The address of a node's BMC.</summary>
    string BmcAddressOf(int node);

    /// <summary>Calls <paramref name="act"/> on a thread in the BMCs' namespace.</summary>
    T AmongBmcs<T>(Func<T> act);
}
