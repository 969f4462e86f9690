using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Globalization;
using Cluster.Api.Server.Metrics;
using Cluster.Api.Server.Tests.Support;
using Microsoft.Extensions.Logging.Abstractions;
using Tag = System.Collections.Generic.KeyValuePair<string, object?>;

namespace Cluster.Api.Server.Tests;

/// <summary>What the collector must add to prometheus-net's registry, whose defaults would show something else.</summary>
public sealed class MetricsRegistryTests : IDisposable
{
    private readonly Meter _meter = new("test-" + Guid.NewGuid());
    private readonly MetricsCollector _collector;

    public MetricsRegistryTests() =>
        _collector = new MetricsCollector(NullLogger<MetricsCollector>.Instance, meter => meter.Name == _meter.Name);

    public void Dispose()
    {
        _collector.Dispose();
        _meter.Dispose();
    }

    [Fact]
    public void The_library_adds_no_metrics_of_its_own()
    {
        string[] expected =
        [
            "cluster_metrics_dropped_measurements_total", "cluster_metrics_refused_instruments_total",
            "process_cpu_seconds_total", "process_open_fds", "process_resident_memory_bytes", "process_start_time_seconds",
            "process_threads", "process_virtual_memory_bytes",
        ];
        Assert.Equal(expected, Scrape().Keys.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void An_observed_counter_follows_its_source_through_a_restart()
    {
        long granted = 0;
        _meter.CreateObservableCounter("bare", () => granted);
        _meter.CreateObservableCounter("labelled", () => new Measurement<long>(granted, new Tag("group", "disks")));
        foreach (long value in new long[] { 0, 70, 3, 0, 5 })
        {
            granted = value;
            Dictionary<string, double> scrape = Scrape();
            Assert.Equal(value, scrape["bare_total"]);
            Assert.Equal(value, scrape["labelled_total{group=\"disks\"}"]);
        }
    }

    [Fact]
    public void A_value_without_labels_that_is_no_longer_known_is_absent_and_not_zero()
    {
        Measurement<int>[] votes = [];
        _meter.CreateObservableGauge("votes", () => votes);
        for (int round = 0; round < 2; round++)
        {
            votes = [];
            Assert.DoesNotContain("votes", Scrape().Keys);
            Assert.DoesNotContain("votes", Scrape().Keys);
            votes = [new(3)];
            Assert.Equal(3, Scrape()["votes"]);
        }
    }

    [Theory]
    [InlineData(0, 0, 0, 0)]
    [InlineData(7, 0, 0, 0)]
    [InlineData(0, 0, 1, 86_400.001)]
    [InlineData(4_000_000_000_000, 3, 1, 0.007)]
    [InlineData(5, 6, 1, 70.501)]
    public void A_counted_histogram_shows_exactly_its_buckets_and_sum(long low, long middle, long high, double sum)
    {
        Tag[] labels = [new("group", "disks")];
        CountedDistribution[] counted = [new(labels, [9, 9, 9], 1234.5)];
        _collector.AddCounted("wait", "Waits.", [0.001, 60], () => counted);
        Assert.Equal(27, Scrape()["wait_count{group=\"disks\"}"]);

        counted = [new(labels, [low, middle, high], sum)];
        Dictionary<string, double> scrape = Scrape();
        Assert.Equal(low, scrape["wait_bucket{group=\"disks\",le=\"0.001\"}"]);
        Assert.Equal(low + middle, scrape["wait_bucket{group=\"disks\",le=\"60\"}"]);
        Assert.Equal(low + middle + high, scrape["wait_bucket{group=\"disks\",le=\"+Inf\"}"]);
        Assert.Equal(low + middle + high, scrape["wait_count{group=\"disks\"}"]);
        Assert.Equal(sum, scrape["wait_sum{group=\"disks\"}"]);

        counted = [];
        Assert.DoesNotContain(Scrape().Keys, series => series.StartsWith("wait", StringComparison.Ordinal));
    }

    [Fact]
    public void Series_with_different_label_names_are_one_metric()
    {
        Counter<int> requests = _meter.CreateCounter<int>("requests");
        requests.Add(1, new Tag("route", "/"));
        requests.Add(2, new Tag("route", "/"), new Tag("error.type", "timeout"));
        Assert.Single(_collector.Text().Split('\n'), line => line == "# TYPE requests_total counter");
        Assert.Equal(1, Scrape()["requests_total{route=\"/\"}"]);
        Assert.Equal(2, Scrape()["requests_total{error_type=\"timeout\",route=\"/\"}"]);
    }

    [Fact]
    public void What_the_library_refuses_throws_nothing_into_the_measured_code()
    {
        Counter<int> odd = _meter.CreateCounter<int>("odd");
        odd.Add(2, new Tag("a.b", "first"), new Tag("a_b", "second"), new Tag("long", new string('x', 2000)));
        odd.Add(-1, new Tag("a_b", "first"));
        _meter.CreateHistogram<int>("sizes").Record(1, new Tag("le", "1"));
        _meter.CreateGauge<int>("cluster.metrics.refused.instruments.total").Record(7);

        Dictionary<string, double> scrape = Scrape();
        Assert.Equal(2, scrape["odd_total{a_b=\"first\"}"]);
        Assert.Equal(1, scrape["cluster_metrics_dropped_measurements_total"]);
        Assert.Equal(1, scrape["cluster_metrics_refused_instruments_total"]);
    }

    [Fact]
    public void Recording_within_a_trace_allocates_nothing()
    {
        using Activity trace = new Activity("request").Start();
        Histogram<double> waits = _meter.CreateHistogram<double>("waits", "s");
        Counter<long> sent = _meter.CreateCounter<long>("sent");
        long before = 0;
        for (int at = 0; at < 1000; at++)
        {
            before = at == 1 ? GC.GetAllocatedBytesForCurrentThread() : before;
            waits.Record(0.1);
            waits.Record(0.1, new Tag("peer", "n2"), new Tag("http.route", "/"));
            sent.Add(1, new Tag("peer", "n2"));
        }

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 999);
    }

    [Fact]
    public async Task Concurrent_scrapes_show_consistent_histograms_and_lose_no_observation()
    {
        const int MaxRecorded = 2_000_000;
        Histogram<double> sizes = _meter.CreateHistogram<double>("sizes");
        sizes.Record(2);
        Task scrapes = Task.WhenAll(Enumerable.Range(0, 2).Select(_ => Task.Run(() =>
        {
            for (int round = 0; round < 100; round++)
            {
                Dictionary<string, double> scrape = Scrape();
                Assert.Equal(scrape["sizes_count"], scrape["sizes_bucket{le=\"+Inf\"}"]);
                Assert.Equal(2 * scrape["sizes_count"], scrape["sizes_sum"]);
            }
        })));
        int recorded = 1;
        for (; recorded < MaxRecorded && !scrapes.IsCompleted; recorded++)
        {
            sizes.Record(2);
        }

        await Eventually.Ends(scrapes, "the scrapes");
        Assert.Equal(recorded, Scrape()["sizes_count"]);
    }

    /// <summary>The value of each series; throws if one is written twice.</summary>
    private Dictionary<string, double> Scrape() => _collector.Text()
        .Split('\n', StringSplitOptions.RemoveEmptyEntries)
        .Where(line => line[0] != '#')
        .Select(line => line.Split(' '))
        .ToDictionary(words => words[0], words => double.Parse(words[1], CultureInfo.InvariantCulture));
}
