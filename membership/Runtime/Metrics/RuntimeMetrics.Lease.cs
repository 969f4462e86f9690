using System.Diagnostics.Metrics;
using Cluster.Client;

namespace Cluster.Runtime.Metrics;

/// <content>How long the lease lasts, and how near it came to its end.</content>
internal sealed partial class RuntimeMetrics
{
    private void ObserveLease(NodeRuntime runtime)
    {
        _meter.CreateObservableGauge(
            "cluster.lease.remaining",
            () => Math.Max(0, (runtime.LeaseDeadline - BootTime.Now).TotalSeconds),
            "s",
            "Time until this node's lease ends; 0 when it has none");

        // A scrape sees the lease at one moment out of hundreds of renewals; this counts each of them.
        Histogram<double> margins = _meter.CreateHistogram(
            "cluster.lease.margin.ratio",
            null,
            "Fraction of the lease that was left at renewal; 0 when it had expired",
            advice: new InstrumentAdvice<double> { HistogramBucketBoundaries = [0, 0.1, 0.25, 0.5, 0.75, 0.9, 1] });
        runtime.Lease.Renewed = left =>
        {
            margins.Record(left);
            _lateRenewals += left <= LateRenewalMargin ? 1 : 0;
        };
    }
}
