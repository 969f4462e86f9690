using System.Collections.Concurrent;
using Prometheus;

namespace Cluster.Api.Server.Metrics;

/// <summary>One metric and its series in the registry. Their number is bounded; what comes beyond is counted, not kept.</summary>
internal sealed class MetricFamily
{
    private readonly ConcurrentDictionary<string, MetricSeries> _series = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, MetricSeries>.AlternateLookup<ReadOnlySpan<char>> _lookup;
    private readonly Lock _adding = new();
    private readonly IMetricFactory _factory;
    private readonly string _name;
    private readonly string _help;
    private readonly double _scale;
    private readonly double[] _bounds;
    private readonly int _mostSeries;
    private int _count;
    private long _dropped;

    public MetricFamily(
        IMetricFactory factory, MetricName name, MetricKind kind, string help, bool observed, double[] bounds, int mostSeries)
    {
        _factory = factory;
        (_name, _scale) = name;
        (Kind, Help) = (kind, help);
        // prometheus-net escapes label values, but writes the help text as it is.
        _help = help.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\n", "\\n", StringComparison.Ordinal);
        Observed = observed;
        _bounds = bounds;
        _mostSeries = mostSeries;
        _lookup = _series.GetAlternateLookup<ReadOnlySpan<char>>();
    }

    public MetricKind Kind { get; }

    public string Help { get; }

    /// <summary>Whether its values are asked for at each scrape rather than recorded as they arise.</summary>
    public bool Observed { get; }

    /// <summary>What the observations of a histogram pass through.</summary>
    public ObservationGate Observations { get; } = new();

    /// <summary>How many measurements were not kept because there were too many series.</summary>
    public long Dropped => Interlocked.Read(ref _dropped);

    public void Record(double value, ReadOnlySpan<KeyValuePair<string, object?>> tags, MetricRecording recording, long scrape)
    {
        MetricSeries? series = Find(tags, scrape);
        if (series?.Child is Histogram.Child histogram)
        {
            Observations.Observe(histogram, value * _scale);
        }
        else
        {
            series?.Record(value * _scale, recording);
        }
    }

    /// <summary>Takes a whole histogram in the place of what was known of the series.</summary>
    public void Replace(CountedDistribution counted, long scrape) => Find(counted.Labels, scrape)?.Replace(counted, _bounds);

    /// <summary>Removes what an observable instrument has not reported in this scrape.</summary>
    public void ForgetUnseen(long scrape)
    {
        if (!Observed)
        {
            return;
        }

        lock (_adding)
        {
            foreach ((string key, MetricSeries series) in _series)
            {
                if (series.SeenInScrape != scrape)
                {
                    series.Child.Remove();
                    _series.TryRemove(key, out _);
                    _count--;
                }
            }
        }
    }

    private MetricSeries? Find(ReadOnlySpan<KeyValuePair<string, object?>> tags, long scrape)
    {
        MetricSeries? series = tags.IsEmpty ? GetOrAdd([]) : FindLabelled(tags);
        if (series is null)
        {
            Interlocked.Increment(ref _dropped);
        }
        else if (Observed)
        {
            series.SeenInScrape = scrape;
        }

        return series;
    }

    private MetricSeries? FindLabelled(ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        // Labels beyond the buffer are cut off: a metric is no place for long texts.
        Span<char> buffer = stackalloc char[1024];
        return GetOrAdd(buffer[..LabelKey.Write(tags, buffer)]);
    }

    private MetricSeries? GetOrAdd(ReadOnlySpan<char> key) =>
        _lookup.TryGetValue(key, out MetricSeries? known) ? known : Add(key);

    private MetricSeries? Add(ReadOnlySpan<char> key)
    {
        lock (_adding)
        {
            if (!_lookup.TryGetValue(key, out MetricSeries? series) && _count < _mostSeries && Create(key) is { } created)
            {
                _series[key.ToString()] = series = created;
                _count++;
            }

            return series;
        }
    }

    /// <summary>The registry keeps one collector for each set of label names, and writes them as one metric.</summary>
    private MetricSeries? Create(ReadOnlySpan<char> key)
    {
        (string[] names, string[] values) = LabelKey.Read(key);

        // Without SuppressInitialValue, a series that has no labels comes back as 0 after it was removed.
        return Kind switch
        {
            MetricKind.Counter => Of(_factory.CreateCounter(_name, _help, names, new() { SuppressInitialValue = true })),
            MetricKind.Gauge => Of(_factory.CreateGauge(_name, _help, names, new() { SuppressInitialValue = true })),
            // The buckets have this label, so prometheus-net throws at it.
            _ when names.Contains("le") => null,
            _ => Of(_factory.CreateHistogram(
                _name, _help, names, new() { SuppressInitialValue = true, Buckets = [.. _bounds, double.PositiveInfinity] })),
        };

        MetricSeries Of<T>(Collector<T> collector)
            where T : ChildBase => new(() => collector.WithLabels(values));
    }
}
