using System.Globalization;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Doctor.Checks;

/// <summary>Whether each node may act, and how close it came to losing that.</summary>
internal static class LeaseCheck
{
    public static IEnumerable<Finding> Run(Examination examination)
    {
        foreach (NodeReport report in examination.Reports)
        {
            QuorumDocument quorum = report.Cluster.Quorum;

            // Of the first one the check of the cluster has told it.
            bool isTold = report == examination.Reports[0];
            if (!quorum.Quorate && !isTold)
            {
                yield return new Finding(
                    Severity.Serious, $"{report.Node} itself sees no quorum: nothing is granted there", $"see what it says and whom it reaches: clusterctl status and links on {report.Node}");
            }
            else if (!quorum.Lease.Held && !isTold)
            {
                yield return new Finding(Severity.Serious, $"{report.Node} has no lease: nothing is granted there", $"see whom it reaches: clusterctl links on {report.Node}");
            }
            else if (report.Metrics.Of("cluster_lease_margin_ratio_bucket", "le", "0.25") is { } late and > 0)
            {
                yield return new Finding(
                    Severity.Notice,
                    string.Create(CultureInfo.InvariantCulture, $"since its start {report.Node} has renewed its lease {late:0} times with less than a quarter of it left"),
                    "if that goes on, look for a busy machine or a slow network, or choose a longer lease (timing.leaseMs)");
            }
        }
    }
}
