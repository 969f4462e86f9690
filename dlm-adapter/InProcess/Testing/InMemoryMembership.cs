using Cluster.Client;

namespace Cluster.Locks.InProcess.Testing;

/// <summary>Lets a test run its own group members on an <see cref="InMemoryCluster"/>.</summary>
public static class InMemoryMembership
{
    /// <summary>A client of one of the cluster's nodes, with its lease and its groups. It has no events and no drain.</summary>
    public static IMembershipClient Connect(this InMemoryCluster cluster, InMemoryNode node)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        ArgumentNullException.ThrowIfNull(node);
        return new InMemoryClient(cluster, node);
    }
}
