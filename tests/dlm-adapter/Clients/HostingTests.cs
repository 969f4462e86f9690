using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Threading.Channels;
using Cluster.Locks.Contract;
using Cluster.Locks.Inspection;
using Cluster.Locks.UserSpace.Client;
using Cluster.Locks.UserSpace.Tests;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace Cluster.Locks.Clients.Tests;

public sealed class HostingTests
{
    [Fact]
    public async Task One_line_gives_a_configured_lock_space_with_health_metrics_and_traces()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2, "hosted");
        ConcurrentQueue<string> seen = new();
        using ActivityListener traces = new()
        {
            ShouldListenTo = source => source.Name == ClusterLocks.TelemetryName,
            Sample = (ref _) => ActivitySamplingResult.AllData,
            ActivityStopped = activity => Note("trace", activity.TagObjects),
        };
        ActivitySource.AddActivityListener(traces);
        using MeterListener meters = new() { InstrumentPublished = (each, self) => self.EnableMeasurementEvents(each) };
        meters.SetMeasurementEventCallback<double>((_, _, tags, _) => Note("metric", tags.ToArray()));
        meters.Start();
        using ServiceProvider services = Build(("space", "hosted"), ("SocketPath", cluster[0].Socket));

        await using HeldLock held = await services.GetRequiredService<ILockSpace>().LockAsync("a", LockMode.EX);
        Assert.Null(await services.GetRequiredService<ClusterLocks>().TryLockAsync("a"));

        await using LockdClient other = await LockdClient.ConnectAsync(cluster[1].Socket, "hosted");
        await other.LockAsync("theirs", LockMode.EX);

        Assert.Equal(["metric granted", "trace granted", "metric busy", "trace busy"], seen);
        await Eventually.Holds(async () => await HealthOfAsync(services) == HealthStatus.Healthy, "a healthy check");
        cluster.Cluster.DeclareDown(cluster[1].Node);
        await Eventually.Holds(async () => await HealthOfAsync(services) == HealthStatus.Degraded, "a degraded check");

        seen.Clear();
        LockRequestOptions asks = new() { Flags = LockFlags.NoQueue, Timeout = TimeSpan.FromMilliseconds(50) };
        await Assert.ThrowsAsync<LockTimeoutException>(
            () => services.GetRequiredService<ILockSpace>().LockAsync("theirs", LockMode.EX, asks).AsTask());
        Assert.Equal(["metric unavailable", "trace unavailable"], seen);

        void Note(string kind, IEnumerable<KeyValuePair<string, object?>> tags)
        {
            if (tags.Contains(new("cluster.lock.space", "hosted")))
            {
                seen.Enqueue($"{kind} {tags.Single(tag => tag.Key == "cluster.lock.outcome").Value}");
            }
        }
    }

    [Fact]
    public async Task Without_lockd_the_check_fails()
    {
        using TemporaryFolder folder = new();
        using ServiceProvider services = Build(("SocketPath", folder["absent.sock"]));

        Assert.Equal(HealthStatus.Unhealthy, await HealthOfAsync(services));
    }

    [Fact]
    public async Task The_check_fails_during_a_drain_that_waits_for_this_program()
    {
        await using Situation situation = await Situation.StartAsync(Situation.Plain);
        using ServiceProvider services = Build(("Space", "s"), ("SocketPath", situation.Server.Socket));
        await using HeldLock held = await services.GetRequiredService<ClusterLocks>().LockAsync("a");

        situation.Node.Drain(true);
        await Eventually.Holds(async () => await HealthOfAsync(services) == HealthStatus.Unhealthy, "a failed check");

        situation.Node.Drain(false);
        await Eventually.Holds(async () => await HealthOfAsync(services) == HealthStatus.Healthy, "a healthy check");
    }

    [Theory]
    [InlineData(Situation.Plain)]
    [InlineData(Situation.InProcess)]
    public async Task A_container_disposes_the_lock_space_of_either_manager_synchronously(string client)
    {
        await using Situation situation = await Situation.StartAsync(client);
        ILockSpace space = client == Situation.InProcess ? situation.Space : await situation.Server.ConnectAsync();
        ServiceProvider services = new ServiceCollection().AddSingleton(_ => space).BuildServiceProvider();
        await services.GetRequiredService<ILockSpace>().LockAsync("a", LockMode.EX);

        services.Dispose();

        await situation.RivalTakesAsync("a");
    }

    [Theory]
    [InlineData("Spaec", "s", "is no setting")]
    [InlineData("ConnectTimeout", "30", "write a time")]
    [InlineData("ConnectTimeout", "00:00:00", "ConnectTimeout")]
    [InlineData("Space", "", "is empty")]
    [InlineData("Space", "Orders", "a-z")]
    public async Task A_bad_setting_fails_the_start(string key, string value, string complaint)
    {
        using ServiceProvider services = Build((key, value));

        Exception failure = await Assert.ThrowsAnyAsync<Exception>(
            () => services.GetRequiredService<IAsyncStartupValidator>().ValidateAsync());

        Assert.Contains(complaint, failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_leader_stops_at_a_loss_and_a_drain_and_the_next_begins_only_then()
    {
        await using TrackedNode node = await TrackedNode.StartAsync();
        await using ClusterLocks here = new(new() { Space = "s", SocketPath = node.Socket });
        await using ClusterLocks there = new(new() { Space = "s", SocketPath = node.Others[0].Socket });
        Channel<string> steps = Channel.CreateUnbounded<string>();
        using Leader first = new(here, "first", steps), second = new(there, "second", steps);
        await first.StartAsync(default);
        await ExpectAsync("first leads");

        LockQuestion order = new() { Topic = LockTopic.EndSessions, Process = Environment.ProcessId };
        node.Ask(order, InspectionJson.Default.EndedSessionsReport);
        await ExpectAsync("first stopped", "first leads");

        await second.StartAsync(default);
        node.Node.Drain(true);
        await ExpectAsync("first stopped", "second leads");
        await Eventually.Ends(node.Lockd.Drained, "the drain");

        await second.StopAsync(default);
        await first.StopAsync(default);
        await ExpectAsync("second stopped");

        async Task ExpectAsync(params string[] expected)
        {
            foreach (string step in expected)
            {
                Assert.Equal(step, await Eventually.Ends(steps.Reader.ReadAsync().AsTask(), step));
            }
        }
    }

    [Fact]
    public async Task A_leader_fails_if_a_drain_ends_a_lock_space_that_does_not_reconnect()
    {
        await using TrackedNode node = await TrackedNode.StartAsync();
        await using LockdClient session = await LockdClient.ConnectAsync(node.Socket, "s");
        Channel<string> steps = Channel.CreateUnbounded<string>();
        using Leader leader = new(session, "it", steps);
        await leader.StartAsync(default);
        await Eventually.Ends(steps.Reader.ReadAsync().AsTask(), "its term");

        node.Node.Drain(true);

        await Assert.ThrowsAsync<LockLostException>(() => Eventually.Ends(leader.ExecuteTask!, "its end"));
    }

    private static ServiceProvider Build(params (string Key, string Value)[] settings) => new ServiceCollection()
        .AddLogging()
        .AddSingleton<IConfiguration>(new ConfigurationBuilder()
            .AddInMemoryCollection(settings.ToDictionary(each => $"ClusterLocks:{each.Key}", each => (string?)each.Value))
            .Build())
        .AddKeyedSingleton("second", (_, _) => new ClusterLocks(new() { Space = "second" }))
        .AddClusterLocks()
        .AddClusterLocks()
        .BuildServiceProvider();

    private static async Task<HealthStatus> HealthOfAsync(ServiceProvider services) =>
        (await services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries.Single().Value.Status;

    private sealed class Leader(ILockSpace locks, string name, ChannelWriter<string> steps)
        : LeaderService(locks, "work", NullLogger.Instance)
    {
        protected override TimeSpan Pause => TimeSpan.FromMilliseconds(10);

        protected override async Task LeadAsync(FencingToken token, CancellationToken ending)
        {
            steps.TryWrite($"{name} leads");
            await Task.Delay(Timeout.Infinite, ending).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Task.Delay(50, CancellationToken.None);
            steps.TryWrite($"{name} stopped");
        }
    }
}
