using System.Buffers;
using System.Globalization;
using System.Text;

namespace Cluster.Api.Server.Metrics;

/// <summary>
/// Writes the text exposition format 0.0.4 (Prometheus documentation, "Exposition formats"). Used for one scrape after the other, and leaves no garbage: collecting it stops the
/// node's loop too.
/// </summary>
internal sealed class ExpositionWriter
{
    private const int LongestNumber = 32;

    private readonly ArrayBufferWriter<byte> _text = new();

    /// <summary>All that was written since <see cref="Clear"/>, in UTF-8.</summary>
    public ReadOnlySpan<byte> Written => _text.WrittenSpan;

    public void Clear() => _text.ResetWrittenCount();

    public void Write(MetricFamily family)
    {
        bool hasHead = false;
        foreach (MetricSeries series in family.Series)
        {
            if (!hasHead)
            {
                Head(family.Name, family.Kind, family.Help);
                hasHead = true;
            }

            if (family.Kind == MetricKind.Histogram)
            {
                Histogram(family, series);
            }
            else
            {
                Text(family.Name).Sample(series.Labels, series.Value);
            }
        }
    }

    public void WriteSingle(string name, MetricKind kind, string help, double value)
    {
        Head(name, kind, help);
        Text(name).Sample("", value);
    }

    private void Head(string name, MetricKind kind, string help)
    {
        string escaped = help.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\n", "\\n", StringComparison.Ordinal);
        string word = kind switch
        {
            MetricKind.Counter => "counter",
            MetricKind.Gauge => "gauge",
            _ => "histogram",
        };
        Text("# HELP ").Text(name).Text(" ").Text(escaped).Text("\n");
        Text("# TYPE ").Text(name).Text(" ").Text(word).Text("\n");
    }

    /// <summary>What follows the name in a line.</summary>
    private void Sample(string labels, double value)
    {
        if (labels.Length > 0)
        {
            Text("{").Text(labels).Text("}");
        }

        Text(" ").Number(value).Text("\n");
    }

    private void Histogram(MetricFamily family, MetricSeries series)
    {
        Span<long> buckets = stackalloc long[family.Bounds!.Length + 1];
        (double sum, long count) = series.ReadHistogram(buckets);
        long below = 0;
        for (int at = 0; at < buckets.Length; at++)
        {
            below += buckets[at];
            double bound = at < family.Bounds.Length ? family.Bounds[at] : double.PositiveInfinity;
            Text(family.Name).Text("_bucket{").Text(series.Labels).Text(series.Labels.Length == 0 ? "le=\"" : ",le=\"").Number(bound).Text("\"} ").Number(below).Text("\n");
        }

        Text(family.Name).Text("_sum").Sample(series.Labels, sum);
        Text(family.Name).Text("_count").Sample(series.Labels, count);
    }

    private ExpositionWriter Text(string text)
    {
        _text.Advance(Encoding.UTF8.GetBytes(text, _text.GetSpan(Encoding.UTF8.GetMaxByteCount(text.Length))));
        return this;
    }

    private ExpositionWriter Number(double value)
    {
        if (double.IsInfinity(value))
        {
            return Text(value > 0 ? "+Inf" : "-Inf");
        }

        _ = value.TryFormat(_text.GetSpan(LongestNumber), out int length, "R", CultureInfo.InvariantCulture);
        _text.Advance(length);
        return this;
    }
}
