using System.Globalization;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Doctor.Checks;

/// <summary>Room and speed of the disks that the logs are on. The bounds are those of the alerts.</summary>
internal static class DiskCheck
{
    private const double LeastFree = 0.1;
    private const double MostSlow = 0.01;

    /// <summary>Of fewer writes one slow one says nothing.</summary>
    private const double LeastWrites = 100;

    public static IEnumerable<Finding> Run(Examination examination)
    {
        foreach (NodeReport report in examination.Reports)
        {
            Metrics metrics = report.Metrics;
            if (metrics.Of("cluster_log_trouble") is 1 && !report.Has(AttentionCauses.LogDisk))
            {
                yield return new Finding(
                    Severity.Serious, $"the log of {report.Node} has no room for its next file, or can't delete old ones", "make room on the disk of its data folder; the daemon's log names the error");
            }

            if (metrics.Of("cluster_data_filesystem_avail_bytes") is { } free && metrics.Of("cluster_data_filesystem_size_bytes") is { } size and > 0 && free / size < LeastFree)
            {
                yield return new Finding(
                    Severity.Warning,
                    string.Create(CultureInfo.InvariantCulture, $"{free / size * 100:0.0} % of the disk of {report.Node}'s data folder are free ({free / 1e9:0.0} GB)"),
                    "make room, but never delete anything in the data folder: when the disk is full the daemon exits and its node is fenced");
            }

            if (metrics.Of("cluster_log_sync_duration_seconds_count") is { } all and >= LeastWrites
                && metrics.Of("cluster_log_sync_duration_seconds_bucket", "le", "0.1") is { } quick
                && (all - quick) / all > MostSlow)
            {
                yield return new Finding(
                    Severity.Warning,
                    string.Create(CultureInfo.InvariantCulture, $"{(all - quick) / all * 100:0.0} % of the writes of {report.Node}'s log took longer than 100 ms since its start"),
                    "give the data folder a disk of its own, with a cache that survives a loss of power");
            }
        }
    }
}
