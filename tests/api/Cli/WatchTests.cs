using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Cli.Tests;

public sealed partial class WatchTests
{
    private const int Interrupt = 2;

    [Fact]
    public async Task On_a_terminal_the_screen_is_drawn_over_when_events_come_and_goes_on_without_its_daemon()
    {
        ApiFixture api = await ApiFixture.StartAsync();
        var terminal = new Terminal(api.Address.ToString()) { Interactive = true };
        Task<int> watching = terminal.RunAsync("watch", "--interval", "3600");
        await Eventually.Holds(() => terminal.Out.Contains("test: healthy", StringComparison.Ordinal), "the status is shown");
        Assert.StartsWith("\u001b[2J\u001b[H", terminal.Out, StringComparison.Ordinal);

        api.Cluster.Nodes[2] = FakeCluster.Node(3, "n3", NodeState.Down, 1) with { DownReason = "silent for 776 ms" };
        api.Cluster.EmitDown(5);
        await Eventually.Holds(() => terminal.Out.Contains("silent for 776 ms", StringComparison.Ordinal), "an event brings a new screen");

        await api.DisposeAsync();
        await Eventually.Holds(() => terminal.Out.Contains("Trying again. Last known status", StringComparison.Ordinal), "the lost daemon is told");
        Assert.False(watching.IsCompleted);
        Assert.Empty(terminal.Error);
    }

    [Fact]
    public async Task A_screen_that_is_higher_than_the_terminal_is_cut()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        var terminal = new Terminal(api.Address.ToString()) { Interactive = true, Height = 5 };
        _ = terminal.RunAsync("watch");
        await Eventually.Holds(() => terminal.Out.Contains("more lines: make the terminal higher", StringComparison.Ordinal), "the screen is cut");
        Assert.Equal(4, terminal.Out.Split("\u001b[J")[0].Count(each => each == '\n'));
    }

    [Fact]
    public async Task Without_a_terminal_a_screen_is_printed_on_each_change_only_and_Ctrl_C_ends_with_0()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        var start = new ProcessStartInfo(Path.Combine(AppContext.BaseDirectory, "clusterctl"), ["watch", "--json", "--interval", "0.1", "-e", api.Address.ToString()])
        {
            RedirectStandardOutput = true,
        };
        using Process watch = Process.Start(start)!;
        Assert.True(await HealthyAsync(watch));
        await Task.Delay(500);
        api.Cluster.Quorate = false;
        Assert.False(await HealthyAsync(watch));
        Assert.Equal(0, Kill(watch.Id, Interrupt));
        await watch.WaitForExitAsync().WaitAsync(TimeSpan.FromSeconds(30));
        Assert.Equal(0, watch.ExitCode);
        Assert.Empty(await watch.StandardOutput.ReadToEndAsync());
    }

    [Fact]
    public async Task Who_never_answered_is_not_waited_for()
    {
        var terminal = new Terminal("http://127.0.0.1:1");
        Assert.Equal(3, await terminal.RunAsync("watch"));
        Assert.Contains("can't be reached", terminal.Error, StringComparison.Ordinal);
    }

    private static async Task<bool> HealthyAsync(Process watch)
    {
        string? line = await watch.StandardOutput.ReadLineAsync().WaitAsync(TimeSpan.FromSeconds(30));
        using JsonDocument document = JsonDocument.Parse(line!);
        return document.RootElement.GetProperty("healthy").GetBoolean();
    }

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int Kill(int pid, int signal);
}
