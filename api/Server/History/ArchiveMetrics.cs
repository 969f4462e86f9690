using System.Diagnostics.Metrics;
using Cluster.Api.Archive.Keeping;

namespace Cluster.Api.Server.History;

/// <summary>How archiving goes. Only the leader tells what waits.</summary>
internal sealed class ArchiveMetrics : IDisposable
{
    private readonly Meter _meter = new("Cluster.Archive");

    /// <param name="status">How it goes.</param>
    /// <param name="time">By which the age of what waits is told.</param>
    public ArchiveMetrics(ArchiveStatus status, TimeProvider time)
    {
        _meter.CreateObservableGauge(
            "cluster.archive.lag.events", () => Of(status, lag => lag.Events), null, "On the leader: events that are not archived yet");
        _meter.CreateObservableGauge(
            "cluster.archive.lag", () => Of(status, lag => lag.Events == 0 ? 0 : Math.Max(0, (time.GetUtcNow().ToUnixTimeMilliseconds() - lag.SinceUnixMs) / 1000.0)), "s", "On the leader: age of the oldest event that is not archived yet; 0 when all are");
        _meter.CreateObservableCounter("cluster.archive.rows", () => status.Rows, null, "Rows that this node has archived");
        _meter.CreateObservableCounter("cluster.archive.failures", () => status.Failures, null, "Failed attempts to archive");
        _meter.CreateObservableCounter("cluster.archive.gaps", () => status.Gaps, null, "Times that events or a fence operation were lost before they could be archived");
        _meter.CreateObservableCounter("cluster.archive.breaks", () => status.Breaks, null, "Times that the archive was not the one that the cluster's checkpoint names");
    }

    public void Dispose() => _meter.Dispose();

    private static IEnumerable<Measurement<double>> Of(ArchiveStatus status, Func<ArchiveStatus.Lag, double> measure) =>
        status.Waiting is { } lag ? [new(measure(lag))] : [];
}
