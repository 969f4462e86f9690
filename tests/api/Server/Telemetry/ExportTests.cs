using System.Text.Json;
using Cluster.Api.Server.Telemetry;
using Cluster.Api.Server.Tests.Support;
using Cluster.Fencing.Driver;
using Cluster.Locks.Tests.Support;

namespace Cluster.Api.Server.Tests.Telemetry;

/// <summary>What real daemons write and send.</summary>
[Tier(Tier.Full)]
public sealed class ExportTests
{
    [Sample]
    [Fact]
    public async Task A_failover_is_one_trace_at_the_collector_and_the_log_comes_too()
    {
        await using Collector collector = await Collector.StartAsync();
        await using var nodes = new ProcessNodes(3)
        {
            LogLevel = "information",
            Environment = new Dictionary<string, string> { ["COLLECTOR_SECRET"] = "Bearer s3cret" },
            Extra = $$"""
                timing: { profile: wan, tolerance: 0s, startupGrace: 10s }
                telemetry: { endpoint: "{{collector.Address}}", authorization: "env:COLLECTOR_SECRET" }
                """,
        };
        await nodes.StartAsync(0, 1, 2);
        int leader = ProcessNodes.Leader(await nodes.AllUpAsync(0));
        int victim = (leader + 1) % 3;
        nodes[victim].Crash();
        JsonElement cluster = await nodes.UntilAsync(leader, "the dead node is down", now => now.GetProperty("openFenceOperations").GetArrayLength() == 1);
        ulong operation = cluster.GetProperty("openFenceOperations")[0].GetProperty("id").GetUInt64();
        byte[] trace = Convert.FromHexString(OperationTrace.IdOf("test", operation).ToHexString());

        await Eventually.Holds(
            () => Task.FromResult(collector.Holds("traces", trace) && collector.Holds("traces", $"n{victim + 1} silent") && collector.Holds("logs", "The API is listening on")),
            "trace and log are at the collector",
            () => $"traces: {collector.Holds("traces", trace)}, logs: {collector.Holds("logs", "The API is listening on")}");
        Assert.Equal(["Bearer s3cret"], collector.Authorizations);
    }

    [Fact]
    public async Task A_collector_that_is_not_there_is_told_once_and_harms_nothing()
    {
        await using var nodes = new ProcessNodes(1)
        {
            LogLevel = "information",
            Extra = $$"""telemetry: { endpoint: "http://127.0.0.1:{{FreePorts.Take()}}" }""",
        };
        await nodes.StartAsync(0);
        await nodes.AllUpAsync(0);
        await Task.Delay(TimeSpan.FromSeconds(12)); // two deliveries of the log
        nodes[0].Terminate();
        (int code, string error) = await nodes[0].EndAsync();
        Assert.Equal(0, code);
        Assert.Single(error.Split('\n'), line => line.Contains("does not accept logs", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_signal_that_is_refused_says_nothing_of_the_other()
    {
        await using Collector collector = await Collector.StartAsync();
        var lines = new CapturingLogger();
        ExportWatch[] watches = [new(collector.Address, "traces") { Log = lines }, new(collector.Address, "logs") { Log = lines }];
        for (int round = 0; round < 3; round++)
        {
            foreach (ExportWatch watch in watches)
            {
                collector.Status = watch.Signal == "traces" ? 404 : 200;
                using HttpClient client = watch.NewClient();
                using HttpResponseMessage response = await client.PostAsync(new Uri(collector.Address, $"/v1/{watch.Signal}"), new ByteArrayContent([]));
            }
        }

        Assert.Contains("does not accept traces: it responds with status 404", Assert.Single(lines.All), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Lines_are_json_objects_with_the_event_and_its_values()
    {
        await using var nodes = new ProcessNodes(1) { LogLevel = "information", Extra = "logFormat: json" };
        await nodes.StartAsync(0);
        await nodes.AllUpAsync(0);
        nodes[0].Terminate();
        (_, string error) = await nodes[0].EndAsync();
        JsonElement[] lines = [.. error.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => JsonElement.Parse(line))];
        JsonElement serving = Assert.Single(lines, line => line.GetProperty("EventId").GetInt32() == 5301);
        Assert.StartsWith("http://", serving.GetProperty("State").GetProperty("Addresses").GetString(), StringComparison.Ordinal);
        Assert.True(serving.GetProperty("Timestamp").TryGetDateTimeOffset(out _));
    }
}
