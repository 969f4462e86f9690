using System.Text.Json;
using Cluster.Api.Server.Tests.Support;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime;
using Cluster.Storage;
using Google.Protobuf;

namespace Cluster.Api.Cli.Tests;

public sealed class RecoveryTests : IDisposable
{
    private const string Offline = "http://127.0.0.1:1";
    private readonly TemporaryFolder _root = new();

    public void Dispose() => _root.Dispose();

    [Fact]
    public async Task A_backup_is_written_and_can_be_looked_at_without_a_daemon()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        Terminal writing = new(api.Address.ToString());
        Assert.Equal(0, await writing.RunAsync("backup", _root["b"]));
        Assert.Contains("intact, cluster test, from n1", writing.Out, StringComparison.Ordinal);

        Terminal looking = new(Offline);
        Assert.Equal(0, await looking.RunAsync("backup", _root["b"], "--check", "--json"));
        JsonElement document = JsonElement.Parse(looking.Out);
        Assert.Equal("test", document.GetProperty("head").GetProperty("cluster").GetString());
        Assert.Equal(3, document.GetProperty("contents").GetProperty("nodes").GetArrayLength());
    }

    [Fact]
    public async Task What_a_node_without_quorum_has_does_not_take_the_place_of_a_backup_unasked()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(new FakeCluster { Quorate = false, Leader = null });
        await File.WriteAllTextAsync(_root["b"], "yesterday's", TestContext.Current.CancellationToken);
        Terminal terminal = new(api.Address.ToString());
        Assert.Equal(1, await terminal.RunAsync("backup", _root["b"]));
        Assert.Contains("--stale", terminal.Error, StringComparison.Ordinal);
        Assert.Equal("yesterday's", await File.ReadAllTextAsync(_root["b"], TestContext.Current.CancellationToken));
        Assert.Equal(0, await terminal.RunAsync("backup", _root["stale"], "--stale"));
    }

    [Fact]
    public async Task Without_a_daemon_without_a_file_and_with_a_damaged_one_the_codes_say_which()
    {
        Terminal terminal = new(Offline);
        Assert.Equal(3, await terminal.RunAsync("backup", _root["b"]));
        Assert.Empty(Directory.GetFiles(_root.Path));
        Assert.Equal(2, await terminal.RunAsync("backup", _root["b"], "--check"));
        await File.WriteAllTextAsync(_root["b"], new string('x', 200), TestContext.Current.CancellationToken);
        Assert.Equal(1, await terminal.RunAsync("backup", _root["b"], "--check"));
        Assert.Equal(1, await terminal.RunAsync("restore", _root["b"], "--data-dir", _root["d"], "--node", "n1", "--who", "ann", "--yes", "blue"));
        Assert.Equal(2, await terminal.RunAsync("recover", _root["none"], "--who", "ann", "--yes", "blue"));
        Assert.DoesNotContain("   at ", terminal.Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_root["d"]));
    }

    [Fact]
    public async Task Recovery_takes_the_cluster_s_name_and_nothing_else_and_says_what_comes_next()
    {
        string folder = Survivor("n1", entries: 4);
        Terminal script = new(Offline);
        Assert.Equal(2, await script.RunAsync("recover", folder, "--who", "ann"));
        Assert.Equal(2, await script.RunAsync("recover", folder, "--who", "ann", "--yes", "green"));
        Terminal wrong = new(Offline) { Interactive = true, Input = "yes\n" };
        Assert.Equal(2, await wrong.RunAsync("recover", folder, "--who", "ann"));
        Assert.Contains("You confirm that the other voters (n2, n3) are off", wrong.Error, StringComparison.Ordinal);
        Assert.Contains("no lock manager on n1 has kept running", wrong.Error, StringComparison.Ordinal);
        Assert.Contains("give the last recovery number with --after", wrong.Error, StringComparison.Ordinal);

        Terminal person = new(Offline) { Interactive = true, Input = "blue\n" };
        Assert.Equal(0, await person.RunAsync("recover", folder, "--who", "ann"));
        Assert.Contains("last entry 4 of term 2", person.Out, StringComparison.Ordinal);
        Assert.Contains("count as running until they are fenced", person.Out, StringComparison.Ordinal);
        Assert.Contains("n2, n3", person.Out, StringComparison.Ordinal);

        Assert.Contains("The recovery number is 1. Write it down", person.Out, StringComparison.Ordinal);

        Terminal second = new(Offline);
        Assert.Equal(0, await second.RunAsync("recover", Survivor("n2", entries: 4), "--who", "ann", "--yes", "blue", "--after", "1", "--json"));
        Assert.Equal(2, JsonElement.Parse(second.Out).GetProperty("founding").GetInt32());

        Terminal again = new(Offline);
        Assert.Equal(1, await again.RunAsync("recover", folder, "--who", "ann", "--yes", "blue"));
        Assert.Contains("already the only voter", again.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_survivor_that_knows_less_than_another_is_refused_and_a_look_changes_nothing()
    {
        (string less, string more) = (Survivor("n1", entries: 4), Survivor("n2", entries: 5));
        Terminal look = new(Offline);
        Assert.Equal(0, await look.RunAsync("recover", more, "--check", "--json", "--compare", less));
        Assert.Equal([5, 4], JsonElement.Parse(look.Out).EnumerateArray().Select(each => each.GetProperty("lastIndex").GetInt32()));

        Terminal terminal = new(Offline);
        Assert.Equal(1, await terminal.RunAsync("recover", less, "--compare", more, "--who", "ann", "--yes", "blue"));
        Assert.Contains("n2 is more up to date than n1", terminal.Error, StringComparison.Ordinal);
        Assert.Empty(Directory.GetDirectories(less, "before-*"));
    }

    [Fact]
    public async Task A_dry_run_founds_nothing_anew()
    {
        string folder = Survivor("n1", entries: 4);
        Assert.Equal(0, await new Terminal(Offline).RunAsync("recover", folder, "--who", "ann", "--yes", "blue", "--dry-run"));
        Assert.Empty(Directory.GetDirectories(folder, "before-*"));

        await using ApiFixture api = await ApiFixture.StartAsync();
        Assert.Equal(0, await new Terminal(api.Address.ToString()).RunAsync("backup", _root["b"]));
        Terminal restoring = new(Offline);
        Assert.Equal(2, await restoring.RunAsync("restore", _root["b"], "--data-dir", _root["d"], "--node", "n1", "--who", "ann", "--yes", "test", "--dry-run"));
        Assert.Contains("--dry-run", restoring.Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_root["d"]));
    }

    private string Survivor(string name, int entries)
    {
        string folder = _root[name];
        Directory.CreateDirectory(folder);
        DataDirectory.Mark(folder, "blue", new NodeId(uint.Parse(name[1..])));
        FoundersFile.Write(folder, Enumerable.Range(1, 3).Select(number => new ConfiguredNode(new NodeId((uint)number), $"n{number}")));
        List<Command> commands = [.. Enumerable.Range(1, 3).Select(number => new Command
        {
            NodeJoin = new NodeJoin { Node = (uint)number, Name = $"n{number}", Nonce = (ulong)number, BootId = "b", FeatureLevel = FeatureLevels.Understood },
        })];
        commands.Add(new Command { FeatureRaise = new FeatureRaise { Level = FeatureLevels.Understood } });
        commands.Add(new Command());
        using WriteAheadLog log = WriteAheadLog.Open(new WriteAheadLogOptions { Directory = DataDirectory.LogOf(folder), SegmentBytes = 64 * 1024 }, out _);
        LogEntry[] all = [.. commands.Take(entries).Select((command, at) => new LogEntry(new LogIndex((ulong)at + 1), new Term(2), EntryKind.Command, command.ToByteArray()))];
        log.Write([LogWrite.SaveHardState(1, new HardState(new Term(2), NodeId.None)), LogWrite.Append(2, all)]);
        log.Sync();
        return folder;
    }
}
