using Cluster.Api.Server.Hosting;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Server.Tests;

/// <summary>What systemd is told of the daemon.</summary>
public sealed class ServiceNotifierTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task It_tells_a_socket_with_a_path_or_an_abstract_one(bool isAbstract)
    {
        using var folder = new TemporaryFolder();
        string address = isAbstract ? $"@cluster-test-{Guid.NewGuid():N}" : folder["notify"];
        using var manager = new FakeServiceManager(address);
        using var notifier = new ServiceStatus(address, watchdog: null);

        notifier.Ready("all is well");
        notifier.Stopping("good bye");

        Assert.Equal(["READY=1", "STATUS=all is well"], await manager.HearAsync());
        Assert.Equal(["STOPPING=1", "STATUS=good bye"], await manager.HearAsync());
    }

    [Fact]
    public async Task It_gives_no_sign_of_life_while_the_node_does_not_answer()
    {
        using var folder = new TemporaryFolder();
        using var manager = new FakeServiceManager(folder["notify"]);
        using var notifier = new ServiceStatus(folder["notify"], TimeSpan.FromMilliseconds(20));
        using var end = new CancellationTokenSource();
        var stuck = new TaskCompletionSource<(string, TimeSpan)>();
        int asked = 0;
        Task signs = notifier.GiveSignsAsync(
            token => ++asked <= 2 ? Task.FromResult(("fine", TimeSpan.FromSeconds(6))) : stuck.Task.WaitAsync(token),
            () => true,
            end.Token);

        Assert.Equal(["WATCHDOG=1", "WATCHDOG_USEC=6020000", "STATUS=fine"], await manager.HearAsync());
        Assert.Equal(["WATCHDOG=1", "WATCHDOG_USEC=6020000", "STATUS=fine"], await manager.HearAsync());
        await Task.Delay(200, TestContext.Current.CancellationToken);
        Assert.False(manager.HasMore);

        stuck.SetResult(("late", TimeSpan.Zero));
        Assert.Equal(["WATCHDOG=1", "WATCHDOG_USEC=20000", "STATUS=late"], await manager.HearAsync());
        await end.CancelAsync();
        await signs;
    }

    [Fact]
    public async Task A_status_that_will_not_stay_is_renewed_long_before_the_next_sign_is_due()
    {
        using var folder = new TemporaryFolder();
        using var manager = new FakeServiceManager(folder["notify"]);
        using var notifier = new ServiceStatus(folder["notify"], TimeSpan.FromHours(1));
        using var end = new CancellationTokenSource();
        int asked = 0;
        Task signs = notifier.GiveSignsAsync(
            _ => Task.FromResult((++asked == 1 ? "without" : "with", TimeSpan.Zero)), () => asked > 0, end.Token);

        Assert.Equal("STATUS=without", (await manager.HearAsync())[^1]);
        Assert.Equal("STATUS=with", (await manager.HearAsync())[^1]);
        await end.CancelAsync();
        await signs;
    }

    [Fact]
    public async Task Without_a_manager_or_with_a_dead_one_nothing_happens()
    {
        using var folder = new TemporaryFolder();
        using var none = new ServiceStatus(address: null, TimeSpan.FromMilliseconds(20));
        using var dead = new ServiceStatus(folder["nobody"], watchdog: null);

        none.Ready("unheard");
        dead.Ready("unheard");

        await none.GiveSignsAsync(_ => throw new InvalidOperationException("nobody wants to know"), () => true, CancellationToken.None);
    }

    [Fact]
    public async Task A_real_daemon_tells_that_it_serves_that_it_lives_and_that_it_ends()
    {
        using var folder = new TemporaryFolder();
        using var manager = new FakeServiceManager(folder["notify"]);
        await using var nodes = new ProcessNodes(1)
        {
            Extra = "timing: { tolerance: 6s }",
            Environment = new Dictionary<string, string> { ["NOTIFY_SOCKET"] = folder["notify"], ["WATCHDOG_USEC"] = "400000" },
        };
        await nodes.StartAsync(0);

        string[] ready = await manager.HearAsync();
        Assert.Equal("READY=1", ready[0]);
        Assert.StartsWith("STATUS=node n1 of cluster test, with", ready[1], StringComparison.Ordinal);
        string[] sign = await manager.HearAsync();
        while (!sign[^1].EndsWith("with quorum", StringComparison.Ordinal))
        {
            Assert.Equal("WATCHDOG=1", sign[0]);
            sign = await manager.HearAsync();
        }

        Assert.Equal("WATCHDOG_USEC=6400000", sign[1]);
        nodes[0].Terminate();
        Assert.Equal(0, (await nodes[0].EndAsync()).Code);
        while (sign[0] == "WATCHDOG=1")
        {
            sign = await manager.HearAsync();
        }

        Assert.Equal("STOPPING=1", sign[0]);
    }
}
