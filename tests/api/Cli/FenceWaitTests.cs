using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Cli.Tests;

/// <summary>What <c>clusterctl fence</c> does when things take their time.</summary>
[Tier(Tier.Default)]
public sealed class FenceWaitTests
{
    private static readonly string[] s_fence = ["fence", "n3", "--reason", "smoke", "--yes", "--wait"];

    [Fact]
    public async Task A_node_that_has_come_back_while_the_question_stood_is_not_switched_off()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        var terminal = new Terminal(api.Address.ToString())
        {
            Interactive = true,
            Input = "n3\n",
            WhileAsked = () => api.Cluster.Nodes[2] = api.Cluster.Nodes[2] with { Incarnation = 77 },
        };
        Assert.Equal(1, await terminal.RunAsync("fence", "n3", "--reason", "smoke"));
        Assert.Contains("its latest incarnation is 77", terminal.Error, StringComparison.Ordinal);
        Assert.Equal(0, api.Cluster.Submitted);
    }

    [Fact]
    public async Task What_holds_it_back_is_told_at_once_and_once()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        var terminal = new Terminal(api.Address.ToString());
        Task<int> waiting = terminal.RunAsync(s_fence);
        await Eventually.Holds(() => terminal.Error.Contains("Fence operation 41 for n3 is open", StringComparison.Ordinal), "the operation to be named");
        FenceOperationDocument held = api.Cluster.Operations[0] with { Held = new FenceHoldDocument(FenceHoldCause.Window, "too many") };
        api.Cluster.Replace(held);
        await Eventually.Holds(() => terminal.Error.Contains("held back (window): too many", StringComparison.Ordinal), "the hold to be told");
        api.Cluster.Replace(held with { Phase = FenceOperationPhase.Closed, Result = "fenced" });
        Assert.Equal(0, await waiting);
        Assert.Equal(2, terminal.Error.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length);
    }

    [Fact]
    public async Task A_daemon_that_goes_away_is_asked_again()
    {
        ApiFixture api = await ApiFixture.StartAsync();
        var terminal = new Terminal(api.Address.ToString());
        Task<int> waiting = terminal.RunAsync([.. s_fence, "--timeout", "5"]);
        await Eventually.Holds(() => terminal.Error.Contains("is open", StringComparison.Ordinal), "the operation to be named");
        await api.DisposeAsync();
        Assert.Equal(3, await waiting);
        Assert.Contains("trying again", terminal.Error, StringComparison.Ordinal);
        Assert.Contains("Fence operation 41 for n3 was opened", terminal.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_program_that_waits_in_vain_gets_the_operation_as_it_stands()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        var terminal = new Terminal(api.Address.ToString());
        Assert.Equal(1, await terminal.RunAsync([.. s_fence, "--timeout", "1", "--json"]));
        Assert.Equal("seeking-evidence", JsonElement.Parse(terminal.Out).GetProperty("phase").GetString());
    }

    [Theory]
    [InlineData("-5")]
    [InlineData("2147483647")]
    [InlineData("soon")]
    public async Task A_timeout_that_makes_no_sense_is_refused_before_anything_is_done(string seconds)
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        Assert.Equal(2, await new Terminal(api.Address.ToString()).RunAsync([.. s_fence, "--timeout", seconds]));
        Assert.Equal(0, api.Cluster.Submitted);
    }

    [Fact]
    public async Task A_program_gets_a_document_also_when_nobody_answers()
    {
        var terminal = new Terminal("http://127.0.0.1:1");
        Assert.Equal(3, await terminal.RunAsync([.. s_fence, "--json"]));
        Assert.Equal("urn:cluster:clusterctl:unreachable", JsonElement.Parse(terminal.Out).GetProperty("type").GetString());
    }
}
