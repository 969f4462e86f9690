using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Api.Server.Tests.Support;
using Cluster.Locks.Inspection;

namespace Cluster.Api.Server.Tests.Operations;

/// <summary>Pages of lists: whole, without repeats, and steady while items come and go.</summary>
public sealed class PageTests
{
    [Fact]
    public async Task What_was_there_all_the_time_is_told_once_whatever_comes_and_goes()
    {
        var cluster = new FakeCluster { Nodes = [.. Enumerable.Range(1, 30).Select(number => FakeCluster.Node((uint)number * 2, $"n{number * 2}", NodeState.Up))] };
        await using ApiFixture api = await ApiFixture.StartAsync(cluster);
        string[] steady = [.. cluster.Nodes.Where(node => node.Id % 6 != 0).Select(node => node.Name)];
        List<string> told = [];
        string cursor = "";
        for (uint round = 0; round == 0 || cursor.Length > 0; round++)
        {
            JsonElement page = await api.GetAsync($"/v1/nodes?limit=4&cursor={cursor}");
            told.AddRange(page.GetProperty("nodes").EnumerateArray().Select(node => node.GetProperty("name").GetString()!));
            cursor = page.TryGetProperty("next", out JsonElement next) ? next.GetString()! : "";

            // Also the very node that the cursor stands at may go.
            cluster.Nodes.RemoveAll(node => node.Id == (round + 1) * 6);
            cluster.Nodes.Insert(0, FakeCluster.Node((round * 8) + 1, $"new{round}", NodeState.Up));
        }

        Assert.Equal(told.Distinct(), told);
        Assert.Equal(steady, told.Intersect(steady));
    }

    /// <summary>The loop in docs/developing/api.md begins so.</summary>
    [Theory]
    [InlineData("/v1/fencing/operations")]
    [InlineData("/v1/locks/disks/waits")]
    [InlineData("/v1/locks/disks/resources")]
    public async Task An_empty_cursor_asks_for_the_first_page(string path)
    {
        await using ApiFixture api = await ApiFixture.StartAsync(ExampleCluster.Make());
        Assert.Equal($"{await api.GetAsync(path)}", $"{await api.GetAsync($"{path}?cursor=")}");
    }

    [Theory]
    [InlineData("/v1/nodes?cursor=!")]
    [InlineData("/v1/nodes?cursor=Z3JvdXBzOng")]
    [InlineData("/v1/groups?cursor=%F0%9F%98%80")]
    [InlineData("/v1/fencing/operations?cursor=first")]
    [InlineData("/v1/locks/disks/waits?cursor=d2FpdHM6eA")]
    [InlineData("/v1/locks/disks/resources?cursor=99/x")]
    public async Task A_cursor_that_is_none_is_refused(string path)
    {
        await using ApiFixture api = await ApiFixture.StartAsync(ExampleCluster.Make());
        using HttpResponseMessage response = await api.Client.GetAsync(path);
        JsonElement problem = await ApiFixture.AssertProblemAsync(response, 400, "invalid-parameter");
        Assert.Contains("cursor", problem.GetProperty("detail").GetString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Waits_go_on_at_each_master_that_has_more()
    {
        FakeCluster cluster = ExampleCluster.Make();
        cluster.OnInspect = (member, text) =>
        {
            string? after = LockQuestion.Parse(text).After;
            return (member, after) switch
            {
                (11, null) => LockAnswers.Contended("a", next: "a"),
                (11, "a") => LockAnswers.Contended("b"),
                (12, null) => LockAnswers.Contended("c"),
                _ => throw new InvalidOperationException($"m{member} was asked for what follows {after}"),
            };
        };
        await using ApiFixture api = await ApiFixture.StartAsync(cluster);
        JsonElement first = await api.GetAsync("/v1/locks/disks/waits?limit=1");
        Assert.Equal(["a", "c"], Resources(first));
        JsonElement second = await api.GetAsync($"/v1/locks/disks/waits?limit=1&cursor={first.GetProperty("next").GetString()}");
        Assert.Equal(["b"], Resources(second));
        Assert.False(second.TryGetProperty("next", out _));
    }

    private static IEnumerable<string?> Resources(JsonElement page) => page.GetProperty("waits").EnumerateArray().Select(wait => wait.GetProperty("resource").GetString());
}
