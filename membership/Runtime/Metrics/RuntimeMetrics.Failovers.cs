using System.Diagnostics.Metrics;

namespace Cluster.Runtime.Metrics;

/// <content>How long the steps from a node's silence to the recovery of its groups took.</content>
internal sealed partial class RuntimeMetrics
{
    private void ObserveFailovers(NodeRuntime runtime)
    {
        Histogram<double> steps = _meter.CreateHistogram(
            "cluster.failover.step.duration",
            "s",
            "Steps of failovers: detection (silence before a node was declared down), fencing (from then until it was proven stopped), "
                + "fence-wait (from the opening of an operation to its first attempt), groups (from a group's stop until it was ready again). Every node reports all failovers",
            advice: new InstrumentAdvice<double> { HistogramBucketBoundaries = [0.1, 0.25, 0.5, 1, 2, 3, 5, 10, 20, 30, 60, 120, 300, 600] });
        var times = new FailoverTimes(
            DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), (step, took) => steps.Record(took.TotalSeconds, new KeyValuePair<string, object?>("step", step)));
        runtime.Events.Added = times.Note;
    }
}
