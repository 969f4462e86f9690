using System.Diagnostics;
using Cluster.Api.Server.Telemetry;
using Cluster.Api.Server.Tests.Support;
using Cluster.Fencing;
using Cluster.Fencing.Driver;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Api.Server.Tests.Telemetry;

public sealed class OperationTraceTests
{
    private const string Cluster = "traced";

    [Fact]
    public async Task What_each_device_was_asked_stands_in_the_trace_of_the_operation()
    {
        ActivityTraceId trace = OperationTrace.IdOf(Cluster, 7);
        using var spans = new Spans(trace);
        var bench = new FenceBench(new FenceDevice("bmc", "fake", ["n3"], new Dictionary<string, string> { ["address"] = "10.0.0.3" }));
        await using FenceEngine engine = bench.Engine;
        using var meters = new FenceMeters(engine);
        var driver = new FenceDriver(engine, meters, NullLogger<FenceDriver>.Instance) { Cluster = Cluster };
        driver.Follow((_, _) => Task.FromResult(false));
        bench.Act = _ => FenceResult.Failed(FenceFailure.StillOn, "the power is still on");

        await driver.ExecuteAsync(new FenceOrder(new OperationId(7), 2, "n3", 1, AttemptAction.SwitchOff, TimeSpan.FromSeconds(20)), default);

        Activity attempt = Assert.Single(spans.Ended, span => span.OperationName == "attempt 2: Off n3");
        Activity device = Assert.Single(spans.Ended, span => span.OperationName == "bmc: Off n3");
        Assert.Equal(attempt.SpanId, device.ParentSpanId);
        Assert.Equal((ActivityStatusCode.Error, "still-on"), (attempt.Status, attempt.StatusDescription));
        Assert.DoesNotContain(device.TagObjects, tag => tag.Value is string text && text.Contains("10.0.0.3", StringComparison.Ordinal));
    }

    [Fact]
    public void The_steps_of_a_failover_are_told_with_the_times_of_the_events_by_one_node()
    {
        using var spans = new Spans(OperationTrace.IdOf(Cluster, 100));
        bool leads = true;
        var failover = new FailoverSpans(Cluster, () => leads);
        Play(failover);
        Assert.Equal(
            [("n3 silent", 9_200, 800), ("n3 not proven stopped", 10_000, 150), ("locks stopped", 10_000, 175)],
            spans.Ended.Select(span => (
                span.OperationName, (int)new DateTimeOffset(span.StartTimeUtc).ToUnixTimeMilliseconds(), (int)span.Duration.TotalMilliseconds)));

        leads = false;
        Play(failover);
        Assert.Equal(3, spans.Ended.Count);
    }

    [Fact]
    public void A_group_that_stops_because_a_member_left_is_no_failover()
    {
        using var spans = new Spans(OperationTrace.IdOf(Cluster, 300));
        var failover = new FailoverSpans(Cluster, () => true);
        failover.Note(new ClusterEvent { Index = 300, AtUnixMs = 10_000, GroupStop = new GroupStopEvent { Group = "locks" } });
        failover.Note(new ClusterEvent { Index = 301, AtUnixMs = 10_100, GroupReady = new GroupReadyEvent { Group = "locks" } });
        Assert.Empty(spans.Ended);
    }

    private static void Play(FailoverSpans failover)
    {
        failover.Note(new ClusterEvent { Index = 100, AtUnixMs = 10_000, NodeDown = new NodeDownEvent { Name = "n3", Incarnation = 9, SilentMs = 800, Reason = "silent" } });
        failover.Note(new ClusterEvent { Index = 100, AtUnixMs = 10_000, GroupStop = new GroupStopEvent { Group = "locks" } });
        failover.Note(new ClusterEvent { Index = 100, AtUnixMs = 10_000, FenceOpened = new FenceOpenedEvent { Operation = 100, Name = "n3", Incarnation = 9 } });
        failover.Note(new ClusterEvent { Index = 104, AtUnixMs = 10_150, NodeFenced = new NodeFencedEvent { Name = "n3", Incarnation = 9, Operation = 100 } });
        failover.Note(new ClusterEvent { Index = 106, AtUnixMs = 10_175, GroupReady = new GroupReadyEvent { Group = "locks" } });
    }

    /// <summary>The spans of one trace that have ended: others of this process are other tests' business.</summary>
    private sealed class Spans : IDisposable
    {
        private readonly ActivityListener _listener;

        public Spans(ActivityTraceId trace)
        {
            _listener = new ActivityListener
            {
                ShouldListenTo = source => source.Name is OperationTrace.SourceName or FenceActivity.SourceName,
                Sample = (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllDataAndRecorded,
                ActivityStopped = span =>
                {
                    if (span.TraceId == trace)
                    {
                        lock (Ended)
                        {
                            Ended.Add(span);
                        }
                    }
                },
            };
            ActivitySource.AddActivityListener(_listener);
        }

        public List<Activity> Ended { get; } = [];

        public void Dispose() => _listener.Dispose();
    }
}
