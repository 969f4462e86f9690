using System.Globalization;
using Cluster.Tests.DevCluster;

namespace Cluster.Benchmarks.Scale.FanOut;

/// <summary>How long the daemon itself took to hand events to all streams (its metric <c>cluster_api_events_fanout_seconds</c>): no subscriber's time is in it.</summary>
/// <param name="Count">How often events were handed out.</param>
/// <param name="MeanMs">How long that took on average.</param>
/// <param name="AtMostMs">The least of the metric's bounds that none was above.</param>
internal sealed record FanOutPasses(long Count, double MeanMs, double AtMostMs)
{
    private const string Name = "cluster_api_events_fanout_seconds";
    private IReadOnlyList<(double BoundMs, long Count)> Buckets { get; init; } = [];

    /// <summary>Reads a daemon's metric.</summary>
    public static async Task<FanOutPasses> ReadAsync(BenchApi api, NodeDefinition node)
    {
        List<(double BoundMs, long Count)> buckets = [];
        double sum = 0;
        long count = 0;
        foreach (string line in (await api.MetricsAsync(node)).Split('\n'))
        {
            if (!line.StartsWith(Name, StringComparison.Ordinal))
            {
                continue;
            }

            string value = line[(line.LastIndexOf(' ') + 1)..];
            if (line.StartsWith(Name + "_bucket", StringComparison.Ordinal))
            {
                string bound = line.Split("le=\"")[1].Split('"')[0];
                buckets.Add((bound == "+Inf" ? double.PositiveInfinity : Number(bound) * 1000, (long)Number(value)));
            }
            else if (line.StartsWith(Name + "_sum", StringComparison.Ordinal))
            {
                sum = Number(value);
            }
            else if (line.StartsWith(Name + "_count", StringComparison.Ordinal))
            {
                count = (long)Number(value);
            }
        }

        return Of(count, sum * 1000, buckets);
    }

    /// <summary>What came since an earlier reading.</summary>
    public FanOutPasses Since(FanOutPasses earlier) => Of(
        Count - earlier.Count,
        (MeanMs * Count) - (earlier.MeanMs * earlier.Count),
        [.. Buckets.Select(bucket => (bucket.BoundMs, bucket.Count - earlier.Buckets.FirstOrDefault(each => each.BoundMs == bucket.BoundMs).Count))]);

    private static FanOutPasses Of(long count, double sumMs, IReadOnlyList<(double BoundMs, long Count)> buckets)
    {
        double atMost = buckets.Where(bucket => bucket.Count >= count).Select(bucket => bucket.BoundMs).DefaultIfEmpty(0).Min();
        return new FanOutPasses(count, count == 0 ? 0 : Math.Round(sumMs / count, 2), double.IsInfinity(atMost) ? double.MaxValue : atMost) { Buckets = buckets };
    }

    private static double Number(string text) => double.Parse(text, NumberStyles.Float, CultureInfo.InvariantCulture);
}
