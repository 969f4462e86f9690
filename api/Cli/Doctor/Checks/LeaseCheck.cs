using System.Globalization;

namespace Cluster.Api.Cli.Doctor.Checks;

/// <summary>Whether each node may act, and how close it came to losing that.</summary>
internal static class LeaseCheck
{
    public static IEnumerable<Finding> Run(Examination examination)
    {
        foreach (NodeReport report in examination.Reports)
        {
            if (report.Cluster.Quorum is { Quorate: false } or { Lease.Held: false })
            {
                yield return new Finding(Severity.Serious, $"{report.Node} has no lease: nothing is granted there", $"see the cause: clusterctl status on {report.Node}");
            }
            else if (report.Metrics.Of("cluster_lease_margin_ratio_bucket", "le", "0.25") is { } late and > 0)
            {
                yield return new Finding(
                    Severity.Notice,
                    string.Create(CultureInfo.InvariantCulture, $"since its start {report.Node} has renewed its lease {late:0} times with less than a quarter of it left"),
                    "if that continues, look for a busy machine or a slow network, or choose a longer lease (timing.leaseMs)");
            }
        }
    }
}
