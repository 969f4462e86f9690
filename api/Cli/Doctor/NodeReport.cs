using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Doctor;

/// <summary>What one daemon told.</summary>
/// <param name="Node">Its node.</param>
/// <param name="Cluster">The cluster as it sees it.</param>
/// <param name="Links">Its ways to the others.</param>
/// <param name="Metrics">Its metrics.</param>
internal sealed record NodeReport(string Node, ClusterDocument Cluster, IReadOnlyList<LinkDocument> Links, Metrics Metrics)
{
    /// <summary>Its settings, with those of its file that differ.</summary>
    public SettingsDocument? Settings { get; init; }

    /// <summary>Its warnings; null if it does not serve them.</summary>
    public IReadOnlyList<WarningDocument>? Warnings { get; init; }

    public bool IsVirtual { get; init; }

    public bool HasLease => Cluster.Quorum is { Quorate: true, Lease.Held: true };
}
