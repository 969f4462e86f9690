using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Globalization;

namespace Cluster.Api.Server.Metrics;

/// <summary>One metric: its name, kind and all its series. The number of series is bounded; what comes beyond is counted, not kept.</summary>
internal sealed class MetricFamily
{
    private static readonly Comparer<MetricSeries> s_byLabels = Comparer<MetricSeries>.Create(static (one, other) => string.CompareOrdinal(one.Labels, other.Labels));

    private readonly ConcurrentDictionary<string, MetricSeries> _series = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, MetricSeries>.AlternateLookup<ReadOnlySpan<char>> _lookup;
    private readonly Lock _adding = new();
    private readonly int _mostSeries;
    private long _dropped;

    public MetricFamily(string name, MetricKind kind, string help, double scale, bool observed, double[]? bounds, int mostSeries)
    {
        Name = name;
        Kind = kind;
        Help = help;
        Scale = scale;
        Observed = observed;
        Bounds = bounds;
        _mostSeries = mostSeries;
        _lookup = _series.GetAlternateLookup<ReadOnlySpan<char>>();
    }

    public string Name { get; }

    public MetricKind Kind { get; }

    public string Help { get; }

    public double Scale { get; }

    /// <summary>Whether its values are asked for at each scrape rather than recorded as they arise.</summary>
    public bool Observed { get; }

    public double[]? Bounds { get; }

    /// <summary>Ordered by their labels.</summary>
    public ImmutableArray<MetricSeries> Series { get; private set; } = [];

    /// <summary>How many measurements were not kept because there were too many series.</summary>
    public long Dropped => Interlocked.Read(ref _dropped);

    public void Record(double value, ReadOnlySpan<KeyValuePair<string, object?>> tags, MetricRecording recording, long scrape)
    {
        if (Find(tags) is not { } series)
        {
            Interlocked.Increment(ref _dropped);
            return;
        }

        double scaled = value * Scale;
        switch (recording)
        {
            case MetricRecording.Add:
                series.Add(scaled);
                break;
            case MetricRecording.Set:
                series.Set(scaled, scrape);
                break;
            default:
                series.Observe(scaled);
                break;
        }
    }

    /// <summary>Takes a whole histogram in the place of what was known of the series.</summary>
    public void Replace(CountedDistribution counted, long scrape)
    {
        if (Find(counted.Labels) is { } series)
        {
            series.Replace(counted.Counts, counted.Sum, scrape);
        }
        else
        {
            Interlocked.Increment(ref _dropped);
        }
    }

    /// <summary>Forgets what an observable instrument has not reported in this scrape: it is not shown, and takes no other series' place.</summary>
    public void ForgetUnseen(long scrape)
    {
        if (!Observed)
        {
            return;
        }

        lock (_adding)
        {
            foreach (MetricSeries series in Series)
            {
                if (series.SeenInScrape != scrape)
                {
                    _series.TryRemove(series.Labels, out _);
                }
            }

            if (_series.Count < Series.Length)
            {
                Series = [.. _series.Values.Order(s_byLabels)];
            }
        }
    }

    private MetricSeries? Find(ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        if (tags.IsEmpty && Series is [{ Labels.Length: 0 } bare, ..])
        {
            return bare;
        }

        // Labels beyond the buffer are cut off: a metric is no place for long texts.
        Span<char> buffer = stackalloc char[1024];
        ReadOnlySpan<char> labels = buffer[..LabelText.Write(tags, buffer)];
        return _lookup.TryGetValue(labels, out MetricSeries? series) ? series : Add(labels);
    }

    private MetricSeries? Add(ReadOnlySpan<char> labels)
    {
        lock (_adding)
        {
            if (!_lookup.TryGetValue(labels, out MetricSeries? series) && Series.Length < _mostSeries)
            {
                series = new MetricSeries(labels.ToString(), Bounds);
                Series = Series.Insert(~Series.BinarySearch(series, s_byLabels), series);
                _series[series.Labels] = series;
            }

            return series;
        }
    }

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Name} ({Kind}, {_series.Count} series)");
}
