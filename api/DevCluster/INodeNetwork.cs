namespace Cluster.Tests.DevCluster;

/// <summary>Network namespaces for a <see cref="LocalCluster"/>: one for each node, and one for all BMCs.</summary>
public interface INodeNetwork
{
    /// <summary>The path by which a node's namespace is entered.</summary>
    string NamespaceOf(int node);

    /// <summary>A node's address on each network.</summary>
    IReadOnlyList<string> AddressesOf(int node);

    /// <summary>The address of a node's BMC.</summary>
    string BmcAddressOf(int node);

    /// <summary>Calls <paramref name="act"/> on a thread in the BMCs' namespace.</summary>
    T AmongBmcs<T>(Func<T> act);
}
