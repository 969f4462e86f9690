using System.Diagnostics.Metrics;
using Cluster.Api.Contract;
using Cluster.Api.Server.Metrics;
using Cluster.Api.Server.Tests.Support;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Api.Server.Tests;

public sealed class ServiceMetricsTests
{
    [Fact]
    public async Task A_scrape_shows_where_a_service_runs_and_follows_it_to_another_node()
    {
        var cluster = new FakeCluster();
        cluster.RunWebService();
        cluster.ReportWebService("n1", ServicePhase.Running, "the check of IPaddr2 failed");
        await using ApiFixture api = await ApiFixture.StartAsync(cluster);

        string[] series = Series(await api.Client.GetStringAsync("/metrics"));
        Assert.Equal(13, series.Length);
        Assert.Contains("""cluster_service_state{name="web",state="running"} 1""", series);
        Assert.Contains("""cluster_service_state{name="web",state="awaits-fencing"} 0""", series);
        Assert.Contains("""cluster_service_enabled{name="web"} 1""", series);
        Assert.Contains("""cluster_service_holder{name="web",node="n1"} 1""", series);
        Assert.Contains("""cluster_service_restarts{name="web"} 1""", series);
        Assert.Contains("""cluster_service_supervised{name="web",node="n1"} 1""", series);

        cluster.ReportWebService("n1", ServicePhase.Stopped);
        cluster.ReportWebService("n2", ServicePhase.Starting);
        series = Series(await api.Client.GetStringAsync("/metrics"));
        Assert.Equal(13, series.Length);
        Assert.Contains("""cluster_service_state{name="web",state="starting"} 1""", series);
        Assert.Contains("""cluster_service_holder{name="web",node="n2"} 1""", series);
        Assert.Contains("""cluster_service_restarts{name="web"} 0""", series);
    }

    [Fact]
    public async Task A_series_is_gone_once_it_does_not_apply()
    {
        var cluster = new FakeCluster();
        cluster.RunWebService();
        ClusterDocument now = await cluster.ReadAsync(default);
        ServiceDocument web = now.Services![0] with { Supervised = false };
        using var meter = new Meter("test-" + Guid.NewGuid());
        using var collector = new MetricsCollector(NullLogger<MetricsCollector>.Instance, each => each.Name == meter.Name);
        ServiceMetrics.Observe(meter, () => now);

        now = now with { Services = [web] };
        Assert.Contains("""cluster_service_supervised{name="web",node="n1"} 0""", Series(collector.Text()));

        now = now with { Services = [web with { State = ServiceState.AwaitsFencing }] };
        Assert.DoesNotContain("cluster_service_supervised{", collector.Text(), StringComparison.Ordinal);

        now = now with { Services = null };
        Assert.Empty(Series(collector.Text()));
    }

    private static string[] Series(string text) =>
        [.. text.Split('\n').Where(line => line.StartsWith("cluster_service_", StringComparison.Ordinal))];
}
