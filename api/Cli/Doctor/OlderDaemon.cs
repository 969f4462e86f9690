using Cluster.Api.Contract;
using Cluster.Api.Planning;
using Cluster.Runtime;

namespace Cluster.Api.Cli.Doctor;

/// <summary>Applies a daemon's rules to the metrics of one that serves no warnings.</summary>
internal static class OlderDaemon
{
    /// <summary>The faults that it does not report itself. A daemon of 0.6.0 reports none.</summary>
    public static IEnumerable<AttentionDocument> Faults(NodeReport report, DateTime now)
    {
        var condition = new NodeCondition
        {
            ClockRate = report.Metrics.Of("cluster_clock_rate_ratio") ?? 1,
            LogTrouble = report.Metrics.Of("cluster_log_trouble") is 1 ? "the daemon's log names the error" : null,
            CertificateNotAfter = PeerCertificateNotAfter(report.Metrics, now),
        };
        return MachineFaults.Of(report.Node, condition, now)
            .ExceptBy(report.Cluster.Attention.Select(item => item.Cause), item => item.Cause);
    }

    public static IReadOnlyList<WarningDocument> Warnings(NodeReport report, TimeSpan lease, DateTime now)
    {
        Metrics metrics = report.Metrics;
        double? syncs = metrics.Of("cluster_log_sync_duration_seconds_count");
        var readings = new MachineReadings
        {
            DiskBytes = Both(metrics.Of("cluster_data_filesystem_avail_bytes"), metrics.Of("cluster_data_filesystem_size_bytes")),
            Syncs = Both(syncs - metrics.Of("cluster_log_sync_duration_seconds_bucket", "le", "0.1"), syncs),
            LateRenewals = (long)(metrics.Of("cluster_lease_margin_ratio_bucket", "le", "0.25") ?? 0),
            MaxPause = (Pause("pulse"), Pause("gc")),
            IsRealtime = metrics.Of("cluster_pulse_realtime") is not 0,
            HasPlainLinks = metrics.Of("cluster_peer_links_plain") > 0,
            PeerCertificateNotAfter = PeerCertificateNotAfter(metrics, now),
        };
        DateTimeOffset? api = DateTimeOffset.UnixEpoch + Seconds(metrics.Of("cluster_api_certificate_expiry_timestamp_seconds"));
        return MachineWarnings.Of(report.Node, readings, (lease, Tolerance: TimeSpan.Zero), api, now);

        TimeSpan Pause(string where) => Seconds(metrics.Of("cluster_stall_worst_seconds", "where", where)) ?? TimeSpan.Zero;
    }

    private static DateTimeOffset? PeerCertificateNotAfter(Metrics metrics, DateTimeOffset now) =>
        now + Seconds(metrics.Of("cluster_peer_certificate_remaining_seconds"));

    // A certificate may last until the end of the year 9999, after which no date exists.
    private static TimeSpan? Seconds(double? value) =>
        value is { } known ? TimeSpan.FromSeconds(Math.Clamp(known, int.MinValue, uint.MaxValue)) : null;

    private static (long Part, long Total) Both(double? part, double? total) =>
        part is null || total is null ? default : ((long)part, (long)total);
}
