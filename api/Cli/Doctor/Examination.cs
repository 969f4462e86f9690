using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Doctor;

/// <summary>All that was learned; the checks judge it and ask nobody.</summary>
internal sealed record Examination
{
    /// <summary>What the nodes told that answered. The first is the one that the endpoint names.</summary>
    public required IReadOnlyList<NodeReport> Reports { get; init; }

    /// <summary>The nodes that are up and did not tell anything, with the reason.</summary>
    public required IReadOnlyDictionary<string, string> Silent { get; init; }

    /// <summary>What the cluster survives.</summary>
    public required QuorumSimulationDocument Simulation { get; init; }

    /// <summary>What a failure would lead to now; null from a daemon before 0.10.0.</summary>
    public ForecastDocument? Forecast { get; init; }

    /// <summary>How long a lease lasts.</summary>
    public required TimeSpan Lease { get; init; }

    /// <summary>Since when nodes are in maintenance or draining, as far as events tell.</summary>
    public required IReadOnlyDictionary<string, DateTime> SetAsideSince { get; init; }

    /// <summary>When all this was asked.</summary>
    public required DateTime Now { get; init; }

    /// <summary>The cluster as the node sees it that the endpoint names.</summary>
    public ClusterDocument Cluster => Reports[0].Cluster;
}
