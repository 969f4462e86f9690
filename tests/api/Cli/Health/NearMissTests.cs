using Cluster.Api.Contract;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Cli.Tests;

/// <summary>Near misses in the metrics, and the tolerance that the doctor recommends.</summary>
public sealed class NearMissTests
{
    [Theory]
    [InlineData(6000, 2999, 6000, 0, 0, "ok +tolerance +a node may be silent for 6 s; the longest near miss lasted 3 s")]
    [InlineData(6000, 3000, 6000, 0, 4, @"warning +tolerance .* n3 was silent for 3 s \(6 s allowed\).*\n.*timing.tolerance=9s")]
    [InlineData(6000, 4100, 6000, 8, 0, @"notice +tolerance .*\n.*clusterctl settings set timing.tolerance=13s")]
    [InlineData(13_000, 4100, 6000, 0, 0, "ok +tolerance ")]
    [InlineData(6000, 4100, 10_000, 0, 0, "ok +tolerance ")]
    [InlineData(6000, 90_000, null, 0, 0, @"ok +tolerance +a node may be silent for 6 s\n")]
    [InlineData(600_000, 400_000, 600_000, 0, 4, @"fix the cause\n")]
    [InlineData(0, 500, 777, 0, 0, @"notice +tolerance +no tolerance is in force.* lasted 0.5 s\n.*timing.tolerance=6s")]
    public async Task The_doctor_derives_a_tolerance(int tolerance, int silent, int? allowed, int days, int code, string expected)
    {
        FakeCluster cluster = With(new NearMissDocument(DateTime.UtcNow.AddDays(-days), silent, "pause", allowed));
        cluster.ToleranceMs = tolerance;

        Assert.Matches(expected, await DoctorAsync(cluster, code));
    }

    [Theory]
    [InlineData("lan", false, "upgrade all nodes, .*timing.tolerance=6s")]
    [InlineData("wan", false, "timing.tolerance=10s")]
    [InlineData("fast", false, "ok +tolerance ")]
    [InlineData("lan", true, "virtual machines: clusterctl settings set timing.tolerance=30s")]
    public async Task Without_a_tolerance_the_profile_and_the_machine_decide(string profile, bool isVirtual, string expected)
    {
        FakeCluster cluster = BadStates.Healthy();
        (cluster.ToleranceMs, cluster.Readings) = (0, new() { IsVirtual = isVirtual });
        cluster.Settings[0] = new(1, cluster.Settings[0].Values, new() { Timing = new() { Profile = profile } }, "ann", 1);

        Assert.Matches(expected, await DoctorAsync(cluster, 0));
    }

    [Theory]
    [InlineData(2, 0, "notice")]
    [InlineData(3, 4, "warning")]
    public async Task A_pause_is_a_warning_from_half_the_tolerance(int seconds, int code, string severity)
    {
        FakeCluster cluster = BadStates.Healthy();
        cluster.Readings = new() { MaxPause = (TimeSpan.FromSeconds(seconds), TimeSpan.Zero) };

        Assert.Matches($"{severity} +clock +n1 was paused", await DoctorAsync(cluster, code));
    }

    [Fact]
    public async Task The_alert_sees_the_worst_of_the_last_hour_that_had_a_limit()
    {
        DateTime now = DateTime.UtcNow;
        await using ApiFixture api = await ApiFixture.StartAsync(With(
            new(now.AddHours(-2), 5900, "pause", 6000),
            new(now.AddMinutes(-9), 4500, "pause", 6000),
            new(now, 900, "pause", 6000),
            new(now, 90_000, "network")));

        string[] metrics = (await api.Client.GetStringAsync("/metrics")).Split('\n');

        Assert.Contains("""cluster_near_miss_recent_ratio{cause="pause",node="n3"} 0.75""", metrics);
        Assert.Contains("""cluster_near_miss_recent_ratio{cause="network",node="n3"} 0""", metrics);
        Assert.Contains("""cluster_near_miss_longest_seconds{cause="pause",node="n3"} 5.9""", metrics);
        Assert.Contains("""cluster_near_misses{cause="pause",node="n3"} 3""", metrics);
        Assert.Contains("cluster_tolerance_seconds 6", metrics);
        Assert.Contains("cluster_healthy 1", metrics);
    }

    private static FakeCluster With(params NearMissDocument[] misses)
    {
        FakeCluster cluster = BadStates.Healthy();
        cluster.Nodes[2] = cluster.Nodes[2] with { NearMisses = misses };
        return cluster;
    }

    private static async Task<string> DoctorAsync(FakeCluster cluster, int exitCode)
    {
        await using ApiFixture api = await ApiFixture.StartAsync(cluster);
        return await Surfaces.RunAsync(api.Address.ToString(), exitCode, "doctor");
    }
}
