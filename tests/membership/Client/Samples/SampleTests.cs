using System.Runtime.CompilerServices;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Example;
using Microsoft.Extensions.Hosting;

namespace Cluster.Client.Tests.Samples;

/// <summary>The samples of docs/developing/client.md are compiled with the tests, and run here.</summary>
public sealed class SampleTests
{
    [Fact]
    public void The_page_shows_the_samples_as_they_are_compiled()
    {
        string root = Root();
        string samples = Path.Combine(root, "tests", "membership", "Client", "Samples");
        string page = Path.Combine(root, "docs", "developing", "client.md");
        Assert.Null(SamplePage.Check(page, Path.Combine(root, "docs", "samples", "store"), "Store"));
        Assert.Null(SamplePage.Check(page, samples, "HostSample"));
    }

    [Fact]
    public async Task The_store_writes_when_its_group_is_ready_and_leaves_when_it_is_stopped()
    {
        await using var daemon = new FakeDaemon { Decide = _ => new CommandOutcome(OutcomeCode.Accepted, 1, 101, "") };
        daemon.Grant(7, TimeSpan.FromMinutes(10));
        using var stop = new CancellationTokenSource();
        using var history = new StringWriter();
        TextWriter shared = TextWriter.Synchronized(history);
        Task running = Store.RunAsync(daemon.SocketPath, shared, stop.Token);
        await Eventually.Holds(() => !daemon.Commands.IsEmpty, "the join");
        daemon.EmitStart("store", 1, 101);
        await Eventually.Holds(() => daemon.Commands.Any(command => command.GroupAck is { Generation: 1 }), "the acknowledgement");
        Assert.Equal("", Written());
        daemon.Emit(new ClusterEvent { GroupReady = new GroupReadyEvent { Group = "store", Generation = 1 } });
        await Eventually.Holds(() => Written().StartsWith("n2 begin data 1", StringComparison.Ordinal), "a write");

        await stop.CancelAsync();
        await Eventually.Ends(running, "the store to end");

        Assert.EndsWith("n2 end data\nleft the group: it was asked to stop\n", Written(), StringComparison.Ordinal);
        Assert.NotNull(daemon.Commands.Last().GroupLeave);

        string Written()
        {
            lock (shared)
            {
                return history.ToString();
            }
        }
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
