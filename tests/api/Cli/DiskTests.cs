using System.Text.Json;
using Cluster.Fencing.PoisonPill;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Api.Cli.Tests;

public sealed class DiskTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly Terminal _terminal = new("http://127.0.0.1:1");

    public DiskTests()
    {
        foreach (string name in new[] { "a", "b", "c" })
        {
            File.WriteAllBytes(_folder[name], new byte[1024 * 1024]);
        }
    }

    [Fact]
    public async Task Devices_are_made_ready_as_one_set_and_listed()
    {
        Assert.Equal(0, await _terminal.RunAsync("disk", "init", "--cluster", "demo", _folder["a"], _folder["b"], _folder["c"]));
        Assert.Contains("ready for demo", _terminal.Out, StringComparison.Ordinal);

        var list = new Terminal("http://127.0.0.1:1");
        Assert.Equal(0, await list.RunAsync("disk", "list", _folder["b"]));
        Assert.Contains("cluster demo, device 2 of 3", list.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("unused", list.Out, StringComparison.Ordinal);

        var dump = new Terminal("http://127.0.0.1:1");
        Assert.Equal(0, await dump.RunAsync("disk", "dump", _folder["b"]));
        Assert.Contains("  64  unused; no message", dump.Out, StringComparison.Ordinal);

        var json = new Terminal("http://127.0.0.1:1");
        Assert.Equal(0, await json.RunAsync("disk", "dump", "--json", _folder["c"]));
        using JsonDocument document = JsonDocument.Parse(json.Out);
        Assert.Equal((3, 64), (document.RootElement.GetProperty("index").GetInt32(), document.RootElement.GetProperty("slots").GetArrayLength()));
    }

    [Fact]
    public async Task A_device_in_use_is_erased_only_by_force()
    {
        Assert.Equal(0, await _terminal.RunAsync("disk", "init", "--cluster", "demo", _folder["a"]));
        Assert.Equal(2, await _terminal.RunAsync("disk", "init", "--cluster", "other", _folder["a"]));
        Assert.Contains("of the cluster 'demo' already; use --force", _terminal.Error, StringComparison.Ordinal);
        Assert.Equal(0, await _terminal.RunAsync("disk", "init", "--cluster", "other", "--force", _folder["a"]));
        Assert.Equal("other", PillDisk.Inspect(_folder["a"]).Cluster);
    }

    [Theory]
    [InlineData("disk init --cluster demo --slots 1000 {a}", "is too small")]
    [InlineData("disk init --cluster demo --slots 0 {a}", "0 slots were asked for")]
    [InlineData("disk init --cluster demo {a} {a}", "different ones")]
    [InlineData("disk init --cluster demo --read-timeout 0 {a}", "from 1s to 1m")]
    [InlineData("disk init --cluster demo /dev/no-such-disk", "can't be opened")]
    [InlineData("disk list {a}", "clusterctl disk init")]
    [InlineData("disk message {a} --node n2 --action off", "--yes n2")]
    public async Task What_makes_no_sense_is_refused_and_writes_nothing(string line, string complaint)
    {
        string[] args = [.. line.Split(' ').Select(word => word == "{a}" ? _folder["a"] : word)];

        Assert.Equal(2, await _terminal.RunAsync(args));

        Assert.Contains(complaint, _terminal.Error, StringComparison.Ordinal);
        Assert.DoesNotContain(await File.ReadAllBytesAsync(_folder["a"]), each => each != 0);
    }

    [Fact]
    public async Task A_message_of_another_process_reaches_the_node_that_looks_for_it()
    {
        string[] devices = [_folder["a"], _folder["b"], _folder["c"]];
        Assert.Equal(0, await _terminal.RunAsync(["disk", "init", "--cluster", "demo", .. devices]));
        var stopper = new NotingStopper();
        var options = new PillWatcherOptions
        {
            Devices = devices,
            Cluster = "demo",
            Slot = 2,
            Node = "n2",
            Guard = TimeSpan.FromSeconds(10),
            Interval = TimeSpan.FromMilliseconds(10),
        };
        using PillWatcher watcher = PillWatcher.Open(options, stopper, Clock, NullLogger.Instance);
        watcher.Follow(() => 17);
        watcher.Start();
        await Eventually.Holds(() => PillDisk.Inspect(_folder["c"]).Slots[1].Life == 17, "the node to say who it is");

        ProcessResult test = await ClusterctlAsync(["disk", "message", "--node", "n2", .. devices]);
        Assert.True(test.ExitCode == 0, test.Output + test.Error);
        await Eventually.Holds(() => PillDisk.Inspect(_folder["a"]).Slots[1].Read == 1, "the node to note that it read the message");
        Assert.Null(stopper.Action);

        ProcessResult off = await ClusterctlAsync(["disk", "message", "--node", "n2", "--action", "off", "--yes", "n2", .. devices]);
        Assert.True(off.ExitCode == 0, off.Output + off.Error);
        await Eventually.Holds(() => stopper.Action == PillAction.Off, "the node to obey");
        Assert.True(watcher.IsPoisoned);
    }

    [Fact]
    public async Task A_message_for_a_node_that_does_not_look_for_any_is_not_left()
    {
        Assert.Equal(0, await _terminal.RunAsync("disk", "init", "--cluster", "demo", _folder["a"]));
        Assert.Equal(1, await _terminal.RunAsync("disk", "message", "--node", "n2", _folder["a"]));
        Assert.Contains("is not registered as watching for pills", _terminal.Out, StringComparison.Ordinal);
    }

    public void Dispose() => _folder.Dispose();

    private static TimeSpan Clock() => TimeSpan.FromTicks(System.Diagnostics.Stopwatch.GetElapsedTime(0).Ticks);

    private static Task<ProcessResult> ClusterctlAsync(string[] args) =>
        ProcessRunner.RunAsync(Environment.ProcessPath!.EndsWith("dotnet", StringComparison.Ordinal) ? Environment.ProcessPath : "dotnet", [Path.Combine(AppContext.BaseDirectory, "clusterctl.dll"), .. args], TimeSpan.FromSeconds(60));

    private sealed class NotingStopper : ISelfStopper
    {
        private int _action;

        public PillAction? Action => Volatile.Read(ref _action) is var action && action == 0 ? null : (PillAction)action;

        public void Stop(PillAction action) => Volatile.Write(ref _action, (int)action);
    }
}
