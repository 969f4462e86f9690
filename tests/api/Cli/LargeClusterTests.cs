using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Cli.Tests;

/// <summary>Summaries and filters, with 333 of 1,000 nodes down and one other problem among them.</summary>
public sealed class LargeClusterTests
{
    [Theory]
    [InlineData("status", 4, "nodes (1000): 333 down, 667 up", "each of 333 nodes is down and could not be fenced", "n500 could")]
    [InlineData("doctor", 4, "334 serious", "333 findings like this: n668 is down", "n500 could not be fenced")]
    [InlineData("nodes", 0, "nodes (1000): 333 down, 667 up", "n668", "980 more are not shown")]
    [InlineData("readiness", 4, "334 not-ready, 666 ready", "n500", "each of 333 nodes")]
    [InlineData("groups", 0, "1 stopped, 1 ready", "fencing of n668 and 332 more", "backup")]
    [InlineData("device list", 0, "333 failing, 667 in-use", "probes fail for n668", "980 more")]
    [InlineData("quorum", 0, "quorate", "each of 333 nodes", "n500")]
    public async Task A_failed_rack_fits_one_screen(string command, int code, string first, string second, string third)
    {
        await using ApiFixture api = await StartAsync();
        var terminal = new Terminal(api.Address.ToString()) { Width = 130, Height = 50 };

        int exit = await terminal.RunAsync(command.Split(' '));

        TestContext.Current.TestOutputHelper?.WriteLine(terminal.Out + terminal.Error);
        Assert.Equal(code, exit);
        Assert.InRange(terminal.Out.Count(each => each == '\n'), 3, 50);
        int[] places = [.. new[] { first, second, third }.Select(text => terminal.Out.IndexOf(text, StringComparison.Ordinal))];
        Assert.DoesNotContain(-1, places);
        Assert.Equal(places.Order(), places);
    }

    [Theory]
    [InlineData("nodes", "nodes", 1000)]
    [InlineData("nodes --problems", "nodes?problems=true", 334)]
    [InlineData("nodes --state down,fenced --with-label rack=r6", "nodes?state=down,fenced&label=rack=r6", 33)]
    [InlineData("nodes --match n99?", "nodes?match=n99%3F", 10)]
    [InlineData("nodes --state suspect", "nodes?state=suspect", 0)]
    [InlineData("readiness --problems --match n5*", "fencing/readiness?problems=true&match=n5*", 1)]
    [InlineData("groups --node n900", "groups?node=n900", 1)]
    [InlineData("groups --state ready", "groups?state=ready", 1)]
    [InlineData("device list --problems", "fencing/devices?problems=true", 333)]
    [InlineData("device list --node n7", "fencing/devices?node=n7", 1)]
    public async Task A_flag_and_its_query_parameter_select_the_same(string command, string path, int count)
    {
        await using ApiFixture api = await StartAsync();
        var terminal = new Terminal(api.Address.ToString());
        await terminal.RunAsync([.. command.Split(' '), "--json"]);
        using JsonDocument printed = JsonDocument.Parse(terminal.Out);

        Assert.Equal(count, Names(printed.RootElement).Length);
        Assert.Equal(Names(printed.RootElement), Names(await api.GetAsync($"/v1/{path}")));
    }

    [Theory]
    [InlineData("nodes --state dead", "nodes?state=dead", "down, suspect, fenced")]
    [InlineData("nodes --with-label rack", "nodes?label=rack", "KEY=VALUE")]
    [InlineData("groups --node n1,n2", "groups?node=n1&node=n2", "* stands for any text")]
    [InlineData("readiness --state up", "fencing/readiness?state=", "not-ready, degraded")]
    [InlineData("status --match n[1-3]", "fencing/devices?match=", "* stands for any text")]
    public async Task A_bad_filter_is_refused_with_what_to_write(string command, string path, string remedy)
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        var terminal = new Terminal(api.Address.ToString());
        Assert.Equal(ExitCode.Usage, await terminal.RunAsync(command.Split(' ')));
        Assert.Contains(remedy, terminal.Error, StringComparison.Ordinal);

        using HttpResponseMessage response = await api.Client.GetAsync($"/v1/{path}");
        JsonElement problem = await ApiFixture.AssertProblemAsync(response, 400, "invalid-parameter");
        Assert.Contains(remedy, problem.GetProperty("detail").GetString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("status --match n700", 4, "confirm n700", "n701")]
    [InlineData("status --match n7", 4, "0 of 335 problems", "n700")]
    [InlineData("status --cause fence-not-ready", 4, "n500 could not be fenced", "n700")]
    [InlineData("status --all", 4, "n999 is down", "each of")]
    [InlineData("readiness --state degraded", 4, "No nodes match", "n700")]
    [InlineData("readiness --match n1?", 0, "n19", "n700")]
    [InlineData("doctor --problems --all", 4, "n999 is down", "certificates")]
    public async Task A_filter_narrows_the_text_and_hides_no_verdict(string command, int code, string shown, string hidden)
    {
        await using ApiFixture api = await StartAsync();
        var terminal = new Terminal(api.Address.ToString());
        Assert.Equal(code, await terminal.RunAsync(command.Split(' ')));
        Assert.Contains(shown, terminal.Out, StringComparison.Ordinal);
        Assert.DoesNotContain(hidden, terminal.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(32, false)]
    [InlineData(33, true)]
    public async Task Only_a_large_cluster_is_summarized(int size, bool isSummarized)
    {
        await using ApiFixture api = await ApiFixture.StartAsync(LargeClusters.Of(size, dead: 10));
        var terminal = new Terminal(api.Address.ToString());
        await terminal.RunAsync("status");
        JsonElement document = await api.GetAsync("/v1/cluster");

        Assert.Equal(isSummarized, !terminal.Out.Contains("n30 is down", StringComparison.Ordinal));
        Assert.Equal(isSummarized, document.TryGetProperty("summary", out _));
        Assert.Equal(11, document.GetProperty("attention").GetArrayLength());
    }

    [Fact]
    public async Task Doctor_learns_of_a_machine_s_fault_from_an_answer_that_does_not_grow()
    {
        FakeCluster learner = LargeClusters.Of(1200, dead: 400);
        (learner.Self, learner.Condition) = ("n9", new() { ClockRate = 1.1 });
        learner.Nodes[499] = learner.Nodes[499] with { Readiness = FenceReadiness.NotReady, ReadinessBecause = "wrong password" };
        await using ApiFixture other = await ApiFixture.StartAsync(learner);
        await using ApiFixture api = await ApiFixture.StartAsync(LargeClusters.Of(1200, dead: 400));
        api.Cluster.Nodes[8] = api.Cluster.Nodes[8] with { ApiUrl = other.Address.ToString() };
        var terminal = new Terminal(api.Address.ToString());

        Assert.Equal(4, await terminal.RunAsync("doctor", "--match", "n9"));

        Assert.Matches("(serious|warning) +clock .*n9", terminal.Out);
        string own = await other.Client.GetStringAsync("/v1/cluster?own=true");
        Assert.InRange(own.Length, 1, 3500);
        Assert.Contains("wrong password", own, StringComparison.Ordinal);
    }

    private static Task<ApiFixture> StartAsync()
    {
        FakeCluster cluster = LargeClusters.Of(1000, dead: 333);
        cluster.Nodes[499] = cluster.Nodes[499] with { Readiness = FenceReadiness.NotReady, ReadinessBecause = "wrong password" };
        return ApiFixture.StartAsync(cluster);
    }

    private static string[] Names(JsonElement list) =>
    [
        .. list.EnumerateObject().First().Value.EnumerateArray()
            .Select(item => (item.TryGetProperty("name", out JsonElement name) ? name : item.GetProperty("node")).ToString()),
    ];
}
