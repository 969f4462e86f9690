using Cluster.Tests.DevCluster.Guests;

namespace Cluster.Benchmarks.Kernel;

/// <summary>What gives the guests' kernels their membership and fencing.</summary>
internal interface IClusterStack
{
    /// <summary>Its timers, in words.</summary>
    string Timing { get; }

    /// <summary>Returns when guests that have just booted are members and can mount.</summary>
    Task JoinAsync(IReadOnlyList<Guest> booted);

    /// <summary>The guest whose death takes the longest to notice.</summary>
    Task<Guest> WorstVictimAsync();

    /// <summary>The nodes against which fencing was begun, as a running guest knows them.</summary>
    Task<IReadOnlyList<string>> FencedAsync(Guest asked);
}
