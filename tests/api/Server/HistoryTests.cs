using System.Net;
using System.Text.Json;
using Cluster.Api.Archive;
using Cluster.Api.Contract;
using Cluster.Api.Server.History;
using Cluster.Api.Server.Tests.Support;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Tests;

/// <summary>The history as far as the cluster itself remembers it.</summary>
public sealed class HistoryTests
{
    [Fact]
    public async Task It_is_told_newest_first_page_by_page()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(With(12_000));
        JsonElement first = await api.GetAsync("/v1/history?limit=3");
        Assert.Equal(("cluster", "12000.1 11999.1 11998.1", "11998.1"), (first.GetProperty("source").GetString(), Ids(first), first.GetProperty("next").GetString()));
        Assert.Equal("2023-11-14T22:13:20.123Z", first.GetProperty("reachesBackTo").GetString());
        JsonElement second = await api.GetAsync("/v1/history?limit=3&after=11998.1");
        Assert.Equal("11997.1 11996.1 11995.1", Ids(second));

        // What is rare is looked for some thousands of events at a time.
        int pages = 0;
        int found = 0;
        for (string? after = ""; after is not null; pages++)
        {
            JsonElement page = await api.GetAsync($"/v1/history?kind=settings{after}");
            found += page.GetProperty("entries").GetArrayLength();
            after = page.TryGetProperty("next", out JsonElement next) ? $"&after={next.GetString()}" : null;
        }

        Assert.Equal((3, 0), (pages, found));
    }

    [Fact]
    public async Task It_takes_a_cursor_as_other_lists_do()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(With(5));
        JsonElement first = await api.GetAsync("/v1/history?limit=2&cursor=");
        Assert.Equal("5.1 4.1", Ids(first));
        Assert.Equal("3.1 2.1", Ids(await api.GetAsync($"/v1/history?limit=2&cursor={first.GetProperty("next").GetString()}")));
    }

    [Fact]
    public async Task Every_event_is_told_once_however_the_pages_fall()
    {
        FakeCluster cluster = With(60);
        cluster.AddOperation("n2", FenceOperationPhase.Closed);
        cluster.AddOperation("n3", FenceOperationPhase.Closed);
        await using ApiFixture api = await ApiFixture.StartAsync(cluster);
        List<string> ids = [];
        for (string? after = ""; after is not null;)
        {
            JsonElement page = await api.GetAsync($"/v1/history?limit=7{after}");
            ids.AddRange(Ids(page).Split(' ', StringSplitOptions.RemoveEmptyEntries));
            after = page.TryGetProperty("next", out JsonElement next) ? $"&after={next.GetString()}" : null;
        }

        // The ledger's operations 41 and 42 stand where they were opened, behind the events of that entry.
        string[] expected = [.. Enumerable.Range(1, 60).Reverse().SelectMany(index => index is 41 or 42 ? new[] { $"{index}.1", $"{index}" } : [$"{index}.1"])];
        Assert.Equal(expected, ids);
    }

    [Fact]
    public async Task An_operation_is_told_once_when_a_page_ends_within_its_entry()
    {
        FakeCluster cluster = With(40);
        ulong operation = cluster.AddOperation("n3", FenceOperationPhase.Closed).Id;
        cluster.EmitDown(operation);
        cluster.Emit(new ClusterEvent { Index = operation, Epoch = operation, FenceOpened = new FenceOpenedEvent { Operation = operation, Name = "n3", Incarnation = 13 } });
        await using ApiFixture api = await ApiFixture.StartAsync(cluster);
        Assert.Equal("41.2", Ids(await api.GetAsync("/v1/history?limit=1")));
        Assert.Equal("41.1", Ids(await api.GetAsync("/v1/history?limit=1&after=41.2")));
        Assert.Equal("40.1", Ids(await api.GetAsync("/v1/history?limit=1&after=41.1")));
    }

    [Fact]
    public async Task What_does_not_follow_is_not_archived_as_if_it_did()
    {
        FakeCluster cluster = With(60);
        var source = new ClusterHistorySource(cluster);
        Assert.Equal(10, (await source.ReadAsync(new EventPosition(20, 1), 0, 10, default)).Count);
        cluster.DroppedThrough = new EventPosition(21, 1);
        Assert.Empty(await source.ReadAsync(new EventPosition(20, 1), 0, 10, default));
    }

    [Fact]
    public async Task An_operation_that_the_ledger_has_forgotten_is_said_to_be_missing()
    {
        FakeCluster cluster = With(40);
        cluster.Emit(new ClusterEvent { Index = 41, Epoch = 41, FenceClosed = new FenceClosedEvent { Operation = 7, Name = "n3" } });
        var records = await new ClusterHistorySource(cluster).ReadAsync(new EventPosition(40, 1), 0, 10, default);
        Assert.Equal(["41.1 fence-closed 7", "41.1.1 history-gap 7"], records.Select(record => $"{record.Position} {record.Kind} {record.Facts.Operation}"));
    }

    [Theory]
    [InlineData("after=x")]
    [InlineData("cursor=x")]
    [InlineData("limit=0")]
    [InlineData("limit=1001")]
    [InlineData("operation=n1")]
    [InlineData("operation=18446744073709551615")]
    [InlineData("evidence=gut-feeling")]
    [InlineData("kind=disk")]
    [InlineData("from=yesterday")]
    [InlineData("to=x")]
    public async Task What_makes_no_sense_is_said(string query)
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        using HttpResponseMessage response = await api.Client.GetAsync(new Uri($"/v1/history?{query}", UriKind.Relative));
        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.Contains(query.Split('=')[0], (await ApiFixture.JsonAsync(response)).GetProperty("detail").GetString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_an_archive_there_is_nothing_to_check()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        using HttpResponseMessage response = await api.Client.GetAsync(new Uri("/v1/history/check", UriKind.Relative));
        Assert.Equal(HttpStatusCode.Conflict, response.StatusCode);
        Assert.Equal(ProblemTypes.NoArchive, (await ApiFixture.JsonAsync(response)).GetProperty("type").GetString());
    }

    [Fact]
    public async Task An_archive_that_does_not_answer_is_said_and_what_is_remembered_told()
    {
        FakeCluster cluster = With(60);
        cluster.DroppedThrough = new EventPosition(20, 1);
        await using var nobody = new ArchiveDatabase(new ArchiveOptions { Cluster = "test", Node = "n1", Connection = $"Host=127.0.0.1;Port={FreePorts.Take()};Username=x" });
        await using ApiFixture api = await ApiFixture.StartAsync(cluster, archive: nobody);
        JsonElement page = await api.GetAsync("/v1/history?limit=2");
        Assert.Equal(("cluster", "60.1 59.1"), (page.GetProperty("source").GetString(), Ids(page)));
        Assert.Contains("can't be reached", page.GetProperty("archiveTrouble").GetString(), StringComparison.Ordinal);

        // An empty page would look like the beginning of all.
        using HttpResponseMessage older = await api.Client.GetAsync(new Uri("/v1/history?after=20.1", UriKind.Relative));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, older.StatusCode);
        Assert.Equal(ProblemTypes.ArchiveUnreachable, (await ApiFixture.JsonAsync(older)).GetProperty("type").GetString());
        using HttpResponseMessage check = await api.Client.GetAsync(new Uri("/v1/history/check", UriKind.Relative));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, check.StatusCode);
    }

    private static FakeCluster With(int events)
    {
        var cluster = new FakeCluster();
        for (ulong index = 1; index <= (ulong)events; index++)
        {
            cluster.EmitDown(index);
        }

        return cluster;
    }

    private static string Ids(JsonElement page) => string.Join(' ', page.GetProperty("entries").EnumerateArray().Select(entry => entry.GetProperty("id").GetString()));
}
