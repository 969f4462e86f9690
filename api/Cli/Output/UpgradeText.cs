using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Output;

/// <summary>The state of an upgrade in one line.</summary>
internal static class UpgradeText
{
    private const int MaxNames = 10;

    public static string Of(UpgradeDocument upgrade)
    {
        string hold = upgrade.HeldBy is { } who ? $", held by {who} until 'clusterctl upgrade finalize'" : "";
        string more = upgrade.WaitsFor.Count > MaxNames ? $" and {upgrade.WaitsFor.Count - MaxNames} more" : "";
        string next = upgrade.WaitsFor.Count > 0
            ? $"level {upgrade.TargetLevel} waits for the upgrade of {string.Join(", ", upgrade.WaitsFor.Take(MaxNames))}{more}"
            : upgrade.TargetLevel > upgrade.FeatureLevel ? $"all nodes support level {upgrade.TargetLevel}"
            : "no node supports a higher one, and a release with a lower one can't return";
        return Words.Safe($"feature level {upgrade.FeatureLevel}{hold}; {next}");
    }
}
