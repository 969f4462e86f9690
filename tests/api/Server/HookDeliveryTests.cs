using System.Text;
using Cluster.Api.Server.Hooks;
using Cluster.Api.Server.Tests.Support;
using Cluster.Locks.Tests.Support;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Tests;

/// <summary>Which events a hook gets across faults and restarts, and the limits on hooks and their output.</summary>
public sealed class HookDeliveryTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly FakeCluster _cluster = new();
    private readonly CapturingLogger _log = new();

    private HookPositions Positions => new(_folder["positions"]);

    private string[] Delivered => File.Exists(_folder["delivered"]) ? File.ReadAllLines(_folder["delivered"]) : [];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_restart_repeats_neither_a_failed_run_nor_the_report_of_a_gap()
    {
        Hook hook = Install("node-down", "exit 3");
        _cluster.DroppedThrough = new EventPosition(50, 1);
        await RunUntilAsync(hook, 50);
        _cluster.EmitDown(51);
        await RunUntilAsync(hook, 51);
        _cluster.EmitDown(52);
        await RunUntilAsync(hook, 52);

        Assert.Equal(["51.1", "52.1"], Delivered);
        Assert.Single(_log.All, line => line.Contains("no longer retained", StringComparison.Ordinal));
    }

    [Fact]
    public async Task While_its_position_cannot_be_written_a_hook_runs_on_and_a_restart_repeats_those_events()
    {
        Hook hook = Install("node-down");
        DirectoryInfo draft = Directory.CreateDirectory(Positions.PathOf(hook) + "~");
        _cluster.EmitDown(1);
        _cluster.EmitDown(2);
        await using (Start())
        {
            await _log.UntilAsync("its position can't be written");
            await _log.UntilAsync("ran for event 2.1");
        }

        draft.Delete();
        await RunUntilAsync(hook, 2);

        Assert.Equal(["1.1", "2.1", "1.1", "2.1"], Delivered);
    }

    [Fact]
    public void A_hook_whose_name_ends_in_new_keeps_its_own_position()
    {
        var first = new Hook("any/a", "", "any");
        var second = new Hook("any/a.new", "", "any");

        Positions.Write(second, new EventPosition(2, 1));
        Positions.Write(first, new EventPosition(1, 1));

        Assert.Equal("1.1 2.1", $"{Positions.Read(first)} {Positions.Read(second)}");
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData("1.x\n", 1)]
    [InlineData(null, 0)]
    public async Task A_damaged_position_is_logged_once_and_a_missing_one_is_not(string? content, int warnings)
    {
        Hook hook = Install("node-down");
        Positions.Forget(hook);
        if (content is not null)
        {
            await File.WriteAllTextAsync(Positions.PathOf(hook), content);
        }

        _cluster.EmitDown(1);
        await RunUntilAsync(hook, 1);
        _cluster.EmitDown(2);
        await RunUntilAsync(hook, 2);

        Assert.Equal(["2.1"], Delivered);
        Assert.Equal(warnings, _log.All.Count(line => line.Contains("missed events up to 1.1", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_hook_whose_folder_was_missing_gets_the_events_of_that_time()
    {
        Hook hook = Install("node-down");
        await using (Start())
        {
            await _log.UntilAsync("is enabled");
            Directory.Move(_folder["hooks"], _folder["away"]);
            await _log.UntilAsync("there is no folder");
        }

        _cluster.EmitDown(1);
        Directory.Move(_folder["away"], _folder["hooks"]);
        await RunUntilAsync(hook, 1);

        Assert.Equal(["1.1"], Delivered);
    }

    [Fact]
    public async Task Events_of_other_kinds_move_the_position_after_a_thousand_and_at_a_stop()
    {
        Hook hook = Install("node-left");
        for (ulong index = 1; index <= 1001; index++)
        {
            _cluster.EmitDown(index);
        }

        await RunUntilAsync(hook, 1000);

        Assert.Equal("1001.1", $"{Positions.Read(hook)}");
        Assert.Empty(Delivered);
    }

    [Fact]
    public async Task Text_of_an_event_reaches_the_environment_unchanged_but_for_zero_bytes()
    {
        Hook hook = Install("any", $"printf %s \"$CLUSTER_DATA_REASON\" > {_folder["reason"]}");
        _cluster.Emit(new ClusterEvent { Index = 1, NodeDown = new NodeDownEvent { Name = "n3", Reason = "a\0b\n'$HOME' c=d" } });

        await RunUntilAsync(hook, 1);

        Assert.Equal("ab\n'$HOME' c=d", await File.ReadAllTextAsync(_folder["reason"]));
    }

    [Theory]
    [InlineData(64, 0)]
    [InlineData(65, 1)]
    public void Only_the_first_64_hooks_by_name_are_run(int count, int complaintCount)
    {
        Directory.CreateDirectory(_folder["any"]);
        string[] names = [.. Enumerable.Range(10, count).Select(number => $"any/{number}")];
        foreach (string name in names)
        {
            File.WriteAllText(_folder[name], "");
            File.SetUnixFileMode(_folder[name], UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }

        (IReadOnlyList<Hook> hooks, IReadOnlyList<string> complaints) = HookFolder.Scan(_folder.Path);

        Assert.Equal(names.Take(64), hooks.Select(hook => hook.Name));
        Assert.Equal(complaintCount, complaints.Count);
    }

    [Fact]
    public async Task Output_loses_control_characters_and_is_cut_in_width_and_length()
    {
        var output = new HookOutput(3);
        byte[] printed = Encoding.UTF8.GetBytes($"a\rb\u001b[0m\n{new string('x', 20_000)}\nthird\nfourth\nunfinished");
        using var reader = new StreamReader(new MemoryStream(printed));

        await output.ReadAsync(reader);

        Assert.Equal($"a b [0m|{new string('x', 500)}|third", string.Join('|', output.Lines));
        Assert.Equal(2, output.Dropped);
    }

    /// <summary>Adds a hook that stands before the first event, so a test may emit events before the service starts.</summary>
    private Hook Install(string kind, string body = "")
    {
        Directory.CreateDirectory(_folder[$"hooks/{kind}"]);
        string script = $"#!/bin/sh\necho $CLUSTER_EVENT_ID >> {_folder["delivered"]}\n{body}\n";
        var hook = new Hook($"{kind}/a", _folder.Script($"hooks/{kind}/a", script), kind);
        Positions.Write(hook, EventPosition.Start);
        return hook;
    }

    private async Task RunUntilAsync(Hook hook, ulong index)
    {
        await using HookService service = Start();
        await Eventually.Holds(() => Positions.Read(hook)?.Index == index, $"the hook to reach index {index}", _log.ToString);
    }

    private HookService Start()
    {
        var options = new HookOptions
        {
            Directory = _folder["hooks"],
            PositionDirectory = _folder["positions"],
            Cluster = "test",
            Node = "n1",
            RescanEvery = TimeSpan.FromMilliseconds(20),
        };
        return new HookService(_cluster, options, _log);
    }
}
