namespace Cluster.Api.Contract;

/// <summary>What keeps the feature level from rising. Until it has risen, nodes can go back to the former release.</summary>
public sealed record UpgradeDocument
{
    /// <summary>The feature level that the cluster has reached.</summary>
    public required uint FeatureLevel { get; init; }

    /// <summary>The level that the newest release in the cluster supports.</summary>
    public required uint TargetLevel { get; init; }

    /// <summary>The nodes that last ran an older release. Each holds the level back until it is upgraded or removed.</summary>
    public required IReadOnlyList<string> WaitsFor { get; init; }

    /// <summary>Who holds the level until the upgrade is finalized; absent without a hold.</summary>
    public string? HeldBy { get; init; }
}
