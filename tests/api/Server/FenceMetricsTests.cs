using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Cluster.Api.Contract;
using Cluster.Api.Server.Metrics;
using Cluster.Api.Server.Tests.Support;
using Cluster.Fencing;
using Cluster.Fencing.Driver;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Api.Server.Tests;

/// <summary>The metrics that <c>docs/fencing/devices.md</c> names are there, by name, with the labels and the values that it says.</summary>
public sealed partial class FenceMetricsTests
{
    [Fact]
    public async Task Every_metric_of_fencing_and_readiness_that_is_documented_is_told_with_its_labels_and_value()
    {
        var bench = new FenceBench(Device("of-file"))
        {
            Probe = target => target == "n3"
                ? FenceProbe.From(FenceResult.Failed(FenceFailure.Authentication, "the password is refused"))
                : FenceProbe.From(FenceResult.Done(PowerState.On, "power is on")),
        };
        await using FenceEngine engine = bench.Engine;
        engine.ClusterDevices.Apply([Device("pdu") with { Version = 1 }, new FenceDevice("half", "fake", ["n2"], new Dictionary<string, string> { ["password"] = "file:gone" }) { Version = 1 }]);
        var cluster = new FakeCluster();
        cluster.Nodes = [.. cluster.Nodes.Select((node, at) => node with { Readiness = (FenceReadiness)at + 1 })];
        cluster.Replace(cluster.AddOperation("n3", FenceOperationPhase.SeekingEvidence) with { Held = new FenceHoldDocument(FenceHoldCause.Attempts, "3 attempts have failed") });

        // Tests beside this one have meters of the same names: only those made here and now are listened to.
        int thread = Environment.CurrentManagedThreadId;
        bool isMaking = false;
        using var collector = new MetricsCollector(NullLogger<MetricsCollector>.Instance, _ => isMaking && Environment.CurrentManagedThreadId == thread);
        isMaking = true;
        using var ofCluster = new Meter("Cluster.Test");
        var clusterMetrics = new ClusterMetrics(cluster, ofCluster);
        using var meters = new FenceMeters(engine);
        isMaking = false;

        await engine.ClusterPaths.ProbeAsync("pdu", "n2", default);
        await engine.ClusterPaths.ProbeAsync("pdu", "n3", default);
        await engine.FilePaths.ProbeAsync("of-file", "n2", default);
        var driver = new FenceDriver(engine, meters, NullLogger<FenceDriver>.Instance);
        await driver.ExecuteAsync(new FenceOrder(new OperationId(7), 1, "n2", 1, AttemptAction.SwitchOff, TimeSpan.FromSeconds(20)) { Devices = ["pdu"] }, default);
        await driver.ExecuteAsync(new FenceOrder(new OperationId(7), 2, "n2", 1, AttemptAction.SwitchOff, TimeSpan.FromSeconds(20)) { Devices = ["half"] }, default);
        await clusterMetrics.RefreshAsync(default);
        string[] told = collector.Text().Split('\n');

        foreach (string line in new[]
        {
            """cluster_fence_path_sound{device="pdu",node="n2",source="cluster"} 1""",
            """cluster_fence_path_sound{device="pdu",node="n3",source="cluster"} 0""",
            """cluster_fence_path_sound{device="of-file",node="n2",source="file"} 1""",
            """cluster_fence_device_trouble{device="pdu",source="cluster"} 0""",
            """cluster_fence_device_trouble{device="half",source="cluster"} 1""",
            """cluster_fence_device_trouble{device="of-file",source="file"} 0""",
            """cluster_fence_readiness{node="n1"} 1""",
            """cluster_fence_readiness{node="n2"} 2""",
            """cluster_fence_readiness{node="n3"} 3""",
            """cluster_fence_operations_held{cause="attempts"} 1""",
            """cluster_fence_operations_held{cause="window"} 0""",
            """cluster_fence_attempts_total{action="off",outcome="success"} 1""",
            """cluster_fence_attempts_total{action="off",outcome="configuration"} 1""",
            """cluster_fence_attempt_duration_seconds_count{action="off"} 2""",
        })
        {
            Assert.Contains(line, told);
        }

        foreach (string name in new[] { "cluster_fence_path_age_seconds", "cluster_fence_path_probe_duration_seconds" })
        {
            string line = Assert.Single(told, each => each.StartsWith(name + """{device="pdu",node="n2",source="cluster"} """, StringComparison.Ordinal));
            Assert.InRange(double.Parse(line.Split(' ')[1], System.Globalization.CultureInfo.InvariantCulture), 0, 600);
        }

        MatchCollection documented = Documented().Matches(await File.ReadAllTextAsync(Path.Combine(Root(), "docs", "fencing", "devices.md")));
        Assert.NotEmpty(documented);
        foreach (string name in documented.Select(each => each.Groups["name"].Value))
        {
            Assert.True(told.Any(line => line.StartsWith($"# TYPE {name} ", StringComparison.Ordinal)), $"{name} is documented, and not told");
        }
    }

    private static FenceDevice Device(string name) => new(name, "fake", ["n2", "n3"], new Dictionary<string, string> { ["address"] = "10.0.0.1" });

    private static string Root([CallerFilePath] string file = "") => Path.GetFullPath(Path.Combine(Path.GetDirectoryName(file)!, "../../.."));

    [GeneratedRegex("`(?<name>cluster_fence_[a-z_]+)")]
    private static partial Regex Documented();
}
