using Prometheus;

namespace Cluster.Api.Server.Metrics;

/// <summary>One series in prometheus-net's registry, cached because looking it up there allocates.</summary>
/// <param name="create">Adds the series to the registry, with no value yet.</param>
internal sealed class MetricSeries(Func<ChildBase> create)
{
    public ChildBase Child { get; private set; } = create();

    /// <summary>The scrape in which an observable instrument last reported it.</summary>
    public long SeenInScrape { get; set; }

    /// <summary>Records a value of a counter or gauge.</summary>
    public void Record(double value, MetricRecording recording)
    {
        switch (Child, recording)
        {
            case (Gauge.Child gauge, MetricRecording.Add):
                gauge.Inc(value);
                break;
            case (Gauge.Child gauge, MetricRecording.Set):
                gauge.Set(value);
                break;
            // prometheus-net throws at a negative increment, and the exception would reach the code that is measured.
            case (Counter.Child counter, MetricRecording.Add) when value >= 0:
                counter.Inc(value);
                break;
            // An observed count falls when its source restarts, and Prometheus must see that reset.
            case (Counter.Child counter, MetricRecording.Set):
                (value < counter.Value ? Reset<Counter.Child>() : counter).IncTo(value);
                break;
        }
    }

    /// <summary>Replaces the buckets and the sum of a histogram. Only between scrapes.</summary>
    /// <param name="counted">What it is to show.</param>
    /// <param name="bounds">Its upper bounds: at least one, and none negative.</param>
    public void Replace(CountedDistribution counted, double[] bounds)
    {
        Histogram.Child histogram = Reset<Histogram.Child>();
        for (int at = 0; at < counted.Counts.Length; at++)
        {
            histogram.Observe(at < bounds.Length ? bounds[at] : Math.BitIncrement(bounds[^1]), counted.Counts[at]);
        }

        // prometheus-net can't set a sum; it adds value * count. The first call makes the sum exactly 0, the second exactly the
        // counted one. Neither value is positive, so both go to the first bucket, where their counts cancel.
        histogram.Observe(-histogram.Sum, 1);
        histogram.Observe(-Math.Max(counted.Sum, 0), -1);
    }

    private T Reset<T>()
        where T : ChildBase
    {
        Child.Remove();
        Child = create();
        return (T)Child;
    }
}
