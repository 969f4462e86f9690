using System.Diagnostics.Metrics;
using System.Text.RegularExpressions;
using Cluster.Api.Archive.Keeping;
using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.History;
using Cluster.Api.Server.Hooks;
using Cluster.Api.Server.Hosting;
using Cluster.Api.Server.Metrics;
using Cluster.Api.Server.Tests.Support;
using Cluster.Fencing.PoisonPill;
using Cluster.Fencing.Watchdog;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Api.Server.Tests.Alerts;

/// <summary><c>docs/reference/metrics.md</c> lists what daemons expose, all of it and nothing else.</summary>
[Tier(Tier.Default)]
public sealed partial class MetricsPageTests
{
    [Fact]
    public async Task Every_series_of_running_daemons_is_on_the_page_with_its_type_and_labels()
    {
        await using var nodes = new ProcessNodes(2) { Hosted = [1], LogLevel = "error" };
        await nodes.StartAsync(0, 1);
        await nodes.AllUpAsync(0);
        string text = await nodes.GetAsync(0, "/metrics");
        MetricsPage page = MetricsPage.Read();
        List<string> wrong = [];
        string type = "";
        string metric = "";
        foreach (string line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            if (line.StartsWith("# TYPE ", StringComparison.Ordinal))
            {
                (metric, type) = (line.Split(' ')[2], line.Split(' ')[3]);
                if (!page.Lists(metric) || (page.Rows.TryGetValue(metric, out var row) && row.Type != type))
                {
                    wrong.Add(line);
                }
            }
            else if (line[0] != '#' && page.Rows.TryGetValue(metric, out var row))
            {
                string[] labels = [.. Label().Matches(line).Select(label => label.Groups["name"].Value).Where(label => type != "histogram" || label != "le")];
                if (!row.Labels.SetEquals(labels))
                {
                    wrong.Add(line);
                }
            }
        }

        Assert.True(wrong.Count == 0, $"docs/reference/metrics.md does not say so:\n{string.Join('\n', wrong)}");
        Assert.Contains("cluster_build_info{", text, StringComparison.Ordinal);
        Assert.Matches("(?m)^cluster_data_filesystem_avail_bytes [1-9]", text);
        Assert.Matches("(?m)^cluster_clock_rate_ratio (1|1\\.0|0\\.9)", text);
        await CheckAsync(text);
    }

    [Fact]
    public async Task The_page_shows_each_metric_of_a_daemon_with_its_type_and_help()
    {
        using var folder = new TemporaryFolder();

        // Daemons of tests beside this one have the same instruments; the meters of tests are called otherwise.
        using var collector = new MetricsCollector(NullLogger<MetricsCollector>.Instance, meter => meter.Name.StartsWith("Cluster", StringComparison.Ordinal));
        await using Daemon daemon = Daemon.Create(ConfigurationFile.Parse(
            $$"""
            cluster: test
            node: n1
            nodes: [ { id: 1, name: n1, address: "127.0.0.1:{{FreePorts.Take()}}" } ]
            dataDirectory: ./data
            peerTls: plain
            api: { listen: "127.0.0.1:0", socket: ./api.sock }
            members: { socket: ./members.sock }
            logLevel: critical
            """,
            folder["n1.yaml"]));
        var serving = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var stop = new TaskCompletionSource();
        Task<bool> running = Task.Run(() => daemon.RunAsync(_ => serving.SetResult(), stop.Task, default));
        await Eventually.Ends(Task.WhenAny(serving.Task, running), "the daemon to serve");

        // Only listed, never read: what they would read is not there.
        new HookMetrics().Dispose();
        new ArchiveMetrics(new ArchiveStatus(), TimeProvider.System).Dispose();
        new WatchdogMetrics(null!).Dispose();
        new PillMetrics(null!).Dispose();
        using Meter locks = new("Cluster.Locks.Listed");
        _ = new LockMetrics(new FakeCluster(), locks, collector);
        _ = collector.Text(); // a scrape adds the metrics that have no instrument
        Dictionary<string, MetricFamily> known = collector.Known.ToDictionary(StringComparer.Ordinal);

        stop.SetResult();
        await Eventually.Ends(running, "the daemon to end");
        Assert.Equal(known.Keys.Order(StringComparer.Ordinal), MetricsPage.Read().Rows.Keys.Order(StringComparer.Ordinal));
        Assert.Null(ReferencePage.CheckRows("metrics", (name, cells) =>
            [Text(known[name].Kind), cells[1], ReferencePage.Cell(known[name].Help.TrimEnd('.'))]));
    }

    private static string Text(MetricKind kind) => kind switch
    {
        MetricKind.Counter => "counter",
        MetricKind.Gauge => "gauge",
        _ => "histogram",
    };

    private static async Task CheckAsync(string exposition)
    {
        if (!Programs.Installed("promtool"))
        {
            return;
        }

        using var folder = new TemporaryFolder();
        await File.WriteAllTextAsync(folder["metrics"], exposition);
        ProcessResult result = await ProcessRunner.RunAsync("sh", ["-c", $"promtool check metrics < {folder["metrics"]}"], Eventually.Deadline);
        Assert.True(result.ExitCode == 0, result.Output + result.Error);
    }

    [GeneratedRegex("(?<name>[a-z_]+)=\"")]
    private static partial Regex Label();
}
