namespace Cluster.Api.Server.Metrics;

/// <content>Distributions that others have counted, for which <see cref="System.Diagnostics.Metrics"/> has no instrument.</content>
internal sealed partial class MetricsCollector
{
    private readonly List<(MetricFamily Family, Func<IEnumerable<CountedDistribution>> Read)> _counted = [];

    /// <summary>Shows one more histogram, asked for at each scrape.</summary>
    /// <param name="name">The metric's name as it is written.</param>
    /// <param name="help">What it is.</param>
    /// <param name="bounds">Upper bounds of its buckets but the last, ascending: at least one, and none negative.</param>
    /// <param name="read">Reads it, by labels.</param>
    public void AddCounted(string name, string help, double[] bounds, Func<IEnumerable<CountedDistribution>> read)
    {
        MetricFamily family = _families.GetOrAdd(name, _ => new MetricFamily(
            _factory, new MetricName(name, 1), MetricKind.Histogram, help, observed: true, bounds, MostRecordedSeries));
        lock (_scrapeGate)
        {
            _counted.Add((family, read));
        }
    }

    private void ReadCounted()
    {
        foreach ((MetricFamily family, Func<IEnumerable<CountedDistribution>> read) in _counted)
        {
            foreach (CountedDistribution counted in read())
            {
                family.Replace(counted, _scrape);
            }
        }
    }
}
