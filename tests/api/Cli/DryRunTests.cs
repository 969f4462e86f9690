using System.CommandLine;
using System.Text.Json;
using Cluster.Api.Cli.Commands;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Cli.Tests;

/// <summary><c>--dry-run</c> shows what would be and changes nothing, whatever the command does after its change.</summary>
public sealed class DryRunTests
{
    public static TheoryData<string> Changes =>
    [
        "fence n2 --reason test --yes --wait",
        "fence n2 --reason test",
        "unfence n2 --reason test",
        "drain n2 --who ada --wait",
        "nodes add n4 --address 10.0.0.4:7101 --who ada",
        "nodes remove n5 --who ada",
        "nodes replace n5 --who ada",
        "token issue --who ada",
        "leave n1 --who ada",
        "maintenance n2 --who ada",
    ];

    [Theory]
    [MemberData(nameof(Changes))]
    public async Task It_ends_with_what_the_daemon_would_answer(string change)
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        api.Cluster.Nodes.Add(FakeCluster.Node(5, "n5", Contract.NodeState.Left) with { Voting = false });
        string before = api.Cluster.Picture();
        var person = new Terminal(api.Address.ToString());
        Assert.Equal(0, await person.RunAsync([.. change.Split(' '), "--dry-run"]));
        Assert.StartsWith("Nothing was changed.", person.Out, StringComparison.Ordinal);
        var program = new Terminal(api.Address.ToString());
        Assert.Equal(0, await program.RunAsync([.. change.Split(' '), "--dry-run", "--json"]));
        using JsonDocument answer = JsonDocument.Parse(program.Out);
        Assert.Equal(JsonValueKind.Object, answer.RootElement.ValueKind);
        Assert.Equal((0, before), (api.Cluster.Submitted, api.Cluster.Picture()));
    }

    [Theory]
    [InlineData("fence --dry-run override 7 --reason test", true)]
    [InlineData("fence override 7 --reason test --dry-run", true)]
    [InlineData("fence override 7 --reason test", false)]
    public void It_counts_before_a_subcommand_too(string line, bool isDry)
    {
        var console = new CliConsole(TextWriter.Null, TextWriter.Null, TextReader.Null, false, false, 80, _ => null);
        ParseResult parsed = CommandLine.Build(new CommonOptions(), console).Parse(line);
        Assert.Empty(parsed.Errors);
        Assert.Equal(isDry, DryRunOption.IsGiven(parsed));
    }

    [Fact]
    public async Task What_would_be_refused_is_refused()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        var terminal = new Terminal(api.Address.ToString());
        Assert.Equal(1, await terminal.RunAsync("confirm", "n2", "--who", "ada", "--dry-run"));
        Assert.Contains("n2 is up", terminal.Error, StringComparison.Ordinal);
        Assert.Equal(0, api.Cluster.Submitted);
    }

    /// <summary>One that overlooks the parameter would do it in earnest.</summary>
    [Fact]
    public async Task A_daemon_that_knows_no_dry_runs_is_asked_nothing()
    {
        using var old = new HalfAnswerServer("HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: 2\r\nConnection: close\r\n\r\n{}");
        var terminal = new Terminal(old.Address.ToString());
        Assert.Equal(1, await terminal.RunAsync("unfence", "n2", "--reason", "test", "--dry-run"));
        Assert.Contains("would make the change", terminal.Error, StringComparison.Ordinal);
    }
}
