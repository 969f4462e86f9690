using System.Globalization;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Doctor.Checks;

/// <summary>Certificates, for the links between nodes and for the API.</summary>
internal static class CertificateCheck
{
    /// <summary>As the alert ClusterCertificateExpiring has it.</summary>
    private static readonly TimeSpan Soon = TimeSpan.FromDays(21);

    private static readonly TimeSpan VerySoon = TimeSpan.FromDays(3);

    public static IEnumerable<Finding> Run(Examination examination)
    {
        foreach (NodeReport report in examination.Reports)
        {
            double? api = report.Metrics.Of("cluster_api_certificate_expiry_timestamp_seconds") - new DateTimeOffset(examination.Now).ToUnixTimeSeconds();
            foreach (Finding finding in new[]
            {
                report.Has(AttentionCauses.CertificateExpired) ? null : Judge(report.Metrics.Of("cluster_peer_certificate_remaining_seconds"), report.Node, $"the certificate of {report.Node}", "a link that breaks does not come back"),
                Judge(api, report.Node, $"the certificate of {report.Node}'s API", "callers refuse it"),
            }.OfType<Finding>())
            {
                yield return finding;
            }
        }

        string[] plain = [.. examination.Reports.Where(report => report.Metrics.Of("cluster_peer_links_plain") > 0).Select(report => report.Node)];
        if (plain.Length > 0)
        {
            yield return new Finding(
                Severity.Notice,
                $"links of {string.Join(", ", plain)} are neither encrypted nor authenticated: any host that reaches their port can impersonate a node",
                "give every node a certificate (peerTls), unless the network is the cluster's own");
        }
    }

    private static Finding? Judge(double? secondsLeft, string node, string what, string consequence) => secondsLeft is not { } left || left >= Soon.TotalSeconds ? null : new Finding(
        left < VerySoon.TotalSeconds ? Severity.Serious : Severity.Warning,
        left <= 0 ? $"{what} has expired: {consequence}" : string.Create(CultureInfo.InvariantCulture, $"{what} expires in {left / 86400:0.0} days"),
        $"make a new one (clusterctl pki renew {node}.crt --ca DIR --out DIR) and move its files over the old ones; nothing is restarted");
}
