using Cluster.Tests.DevCluster.Guests;
using Cluster.Tests.Support.Guests;

namespace Cluster.Benchmarks.Kernel;

/// <summary>Debian's corosync and dlm_controld.</summary>
internal sealed class RivalStack(GuestCluster cluster) : IClusterStack
{
    private readonly CorosyncStack _stack = new(cluster);

    public string Timing => "defaults";

    public Task JoinAsync(IReadOnlyList<Guest> booted) => _stack.StartAsync(booted, CancellationToken.None);

    /// <summary>The lowest node represents the ring.</summary>
    public Task<Guest> WorstVictimAsync() => Task.FromResult(cluster.Guests[0]);

    public Task<IReadOnlyList<string>> FencedAsync(Guest asked) => Task.FromResult(_stack.Fenced);
}
