using System.Runtime.CompilerServices;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Example;
using Microsoft.Extensions.Hosting;

namespace Cluster.Client.Tests.Samples;

/// <summary>The samples of docs/developing/client.md are the files of this folder: compiled with the tests, run here.</summary>
public sealed class SampleTests
{
    [Fact]
    public void The_page_shows_the_samples_as_they_are_compiled()
    {
        string root = Root();
        string samples = Path.Combine(root, "tests", "membership", "Client", "Samples");
        Assert.Null(SamplePage.Check(Path.Combine(root, "docs", "developing", "client.md"), samples, "LockManagerSample", "HostSample"));
    }

    [Fact]
    public async Task The_lock_manager_grants_when_its_group_is_ready_and_ends_with_the_incarnation()
    {
        await using var daemon = new FakeDaemon { Decide = command => new CommandOutcome(OutcomeCode.Accepted, 1, command.GroupJoin is null ? 0UL : 101, "") };
        daemon.Grant(7, TimeSpan.FromMinutes(10));
        var manager = new LockManager(daemon.SocketPath, "127.0.0.1:7301");
        using var stop = new CancellationTokenSource();
        Task running = manager.RunAsync(stop.Token);
        await Eventually.Holds(() => !daemon.Commands.IsEmpty, "the join");
        daemon.EmitStart("orders", 1, 101);
        await Eventually.Holds(() => daemon.Commands.Any(command => command.GroupAck is { Generation: 1 }), "the acknowledgement");
        Assert.Equal(0, manager.Granted);
        daemon.Emit(new ClusterEvent { GroupReady = new GroupReadyEvent { Group = "orders", Generation = 1 } });
        await Eventually.Holds(() => manager.Granted > 0, "a grant");
        daemon.EndIncarnation("declared down");
        await Eventually.Ends(running, "the manager to end");
        await stop.CancelAsync();
    }

    [Fact]
    public async Task An_expelled_lock_manager_grants_nothing_while_it_leaves()
    {
        await using var daemon = new FakeDaemon
        {
            Decide = command => command.GroupLeave is null ? new CommandOutcome(OutcomeCode.Accepted, 1, 101, "") : null,
        };
        daemon.Grant(7, TimeSpan.FromMinutes(10));
        var manager = new LockManager(daemon.SocketPath, "127.0.0.1:7301");
        using var stop = new CancellationTokenSource();
        Task running = manager.RunAsync(stop.Token);
        await Eventually.Holds(() => !daemon.Commands.IsEmpty, "the join");
        daemon.EmitStart("orders", 1, 101);
        daemon.Emit(new ClusterEvent { GroupReady = new GroupReadyEvent { Group = "orders", Generation = 1 } });
        await Eventually.Holds(() => manager.Granted > 0, "a grant");

        daemon.Emit(new ClusterEvent { GroupStop = new GroupStopEvent { Group = "orders", Generation = 1, Departed = { 101 } } });
        await Eventually.Holds(() => daemon.Commands.Any(command => command.GroupLeave is not null), "the leave");
        long granted = manager.Granted;
        await Task.Delay(200, stop.Token);
        long later = manager.Granted;
        daemon.Release.SetResult();
        await Eventually.Ends(running, "the manager to end");
        await stop.CancelAsync();

        Assert.Equal(granted, later);
    }

    [Fact]
    public async Task The_host_starts_and_stops()
    {
        await using var daemon = new FakeDaemon();
        daemon.Grant(7, TimeSpan.FromMinutes(10));
        using IHost host = HostSample.Build(daemon.SocketPath);
        await Eventually.Ends(host.StartAsync(), "the start");
        await Eventually.Ends(host.StopAsync(), "the stop");
        await ((IAsyncDisposable)host).DisposeAsync();
    }

    private static string Root([CallerFilePath] string file = "") => Path.GetFullPath(Path.Combine(Path.GetDirectoryName(file)!, "../../../.."));
}
