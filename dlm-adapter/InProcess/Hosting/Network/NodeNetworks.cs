using Cluster.Client;

namespace Cluster.Locks.Hosting;

/// <summary>How a lock manager uses the networks of the cluster's nodes.</summary>
/// <param name="Cluster">Gives the nodes' present addresses; null: members are reached only where they advertise.</param>
/// <param name="Scope">Where it listens.</param>
internal readonly record struct NodeNetworks(Func<MembershipSnapshot>? Cluster, ListenScope Scope)
{
    /// <inheritdoc cref="Transport.LinkOptions.SharesPool"/>
    public bool SharesPool { get; init; }
}
