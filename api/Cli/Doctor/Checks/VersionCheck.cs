using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Api.Planning;

namespace Cluster.Api.Cli.Doctor.Checks;

/// <summary>Daemons of different age.</summary>
internal static class VersionCheck
{
    public static IEnumerable<Finding> Run(Examination examination)
    {
        string[] versions =
        [
            .. examination.Reports.GroupBy(report => report.Cluster.Version).OrderBy(each => each.Key, StringComparer.Ordinal)
                .Select(each => $"{string.Join(", ", each.Select(report => report.Node))} {(each.Count() == 1 ? "runs" : "run")} {each.Key}"),
        ];
        if (versions.Length > 1)
        {
            yield return new Finding(Severity.Warning, $"versions differ: {string.Join("; ", versions)}", "upgrade all nodes to the same release, one at a time");
        }

        // Known of every node, also of those that were not asked.
        UpgradeDocument upgrade = UpgradeProgress.Of(examination.Cluster);
        uint highest = upgrade.TargetLevel;
        string[] behind = [.. upgrade.WaitsFor];
        if (behind.Length > 0)
        {
            yield return new Finding(
                Severity.Warning,
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{string.Join(", ", behind)} {(behind.Length == 1 ? "supports" : "support")} fewer features than the others: the cluster is at feature level {examination.Cluster.FeatureLevel}, and {highest} is possible"),
                $"upgrade {string.Join(", ", behind)} to the release of the others");
        }
    }
}
