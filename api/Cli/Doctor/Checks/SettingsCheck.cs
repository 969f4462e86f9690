using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Doctor.Checks;

/// <summary>Settings that a node's file has, and that the cluster does not go by; and defaults that it lacks.</summary>
internal static class SettingsCheck
{
    public const string Fine = "no configuration file differs from the settings in force";

    /// <summary>An older daemon does not show the setting, and could not store it.</summary>
    public static IEnumerable<Finding> Recommend(SettingsDocument? settings)
    {
        if (settings?.Values.Groups is { KillAfterMs: 0 })
        {
            yield return new Finding(
                Severity.Notice,
                "a program that hangs as a lock manager, or keeps its node from stopping, is waited for without a limit",
                "have it ended, as in a new cluster: clusterctl settings set groups.killAfter=15s");
        }
    }

    public static IEnumerable<Finding> Run(IEnumerable<(string Node, SettingsDocument? Settings)> nodes) =>
        from node in nodes
        from difference in node.Settings?.FileDifferences ?? []
        group node.Node by (Key: SettingsKeys.WithoutUnit(difference.Key), Values: difference with { Place = "" }) into same
        let key = same.Key.Key
        let inFile = SettingsKeys.WithUnit(same.Key.Values.Key, same.Key.Values.InFile)
        let inForce = SettingsKeys.WithUnit(same.Key.Values.Key, same.Key.Values.InForce)
        select new Finding(
            Severity.Warning,
            $"{key} is {inFile} in the configuration file of {string.Join(", ", same)}, but {inForce} is in force",
            $"apply it with 'clusterctl settings set {key}={inFile}', or remove it from the file and restart the daemon");
}
