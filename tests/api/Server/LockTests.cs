using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using Cluster.Api.Server.Tests.Support;
using Cluster.Locks.Inspection;
using Cluster.Runtime.Inspection;

namespace Cluster.Api.Server.Tests;

public sealed class LockTests
{
    [Fact]
    public async Task A_space_tells_what_it_waits_for_and_which_member_does_not_answer()
    {
        await using ApiFixture api = await StartAsync((member, _) => member == 12
            ? throw new InspectionException("no answer within 2 s")
            : LockAnswers.Member(waitsFor: member == 11 ? "the locks of m12" : null));
        JsonElement space = Assert.Single((await api.GetAsync("/v1/locks")).GetProperty("spaces").EnumerateArray());
        Assert.Equal(["ack of n2", "n1: the locks of m12"], space.GetProperty("waitsFor").EnumerateArray().Select(each => each.GetString()));
        JsonElement one = await api.GetAsync("/v1/locks/disks");
        JsonElement[] members = [.. one.GetProperty("members").EnumerateArray()];
        Assert.Equal("in-process", members[0].GetProperty("report").GetProperty("manager").GetString());
        Assert.Equal("no answer within 2 s", members[1].GetProperty("problem").GetString());
        Assert.False(members[1].TryGetProperty("report", out _));
    }

    [Fact]
    public async Task What_this_nodes_lock_managers_count_is_in_the_metrics()
    {
        await using ApiFixture api = await StartAsync((member, _) => member == 11 ? LockAnswers.Member() : throw new InvalidOperationException("n2's daemon tells of that one"));
        string[] metrics = (await api.Client.GetStringAsync("/metrics")).Split('\n');
        Assert.Contains("cluster_lock_held{group=\"disks\"} 5", metrics);
        Assert.Contains("cluster_lock_deadlocks_total{group=\"disks\"} 3", metrics);
        Assert.Contains("cluster_lock_wait_duration_seconds_bucket{group=\"disks\",le=\"0.1\"} 11", metrics);
        Assert.Contains("cluster_lock_wait_duration_seconds_bucket{group=\"disks\",le=\"+Inf\"} 12", metrics);
        Assert.Contains("cluster_lock_wait_duration_seconds_sum{group=\"disks\"} 70.5", metrics);
        Assert.Contains("cluster_lock_wait_duration_seconds_count{group=\"disks\"} 12", metrics);
    }

    [Fact]
    public async Task No_series_stays_of_a_forgotten_space()
    {
        await using ApiFixture api = await StartAsync((_, _) => LockAnswers.Member());
        Assert.Contains("_bucket{group=\"disks\"", await api.Client.GetStringAsync("/metrics"), StringComparison.Ordinal);

        api.Cluster.Groups.Clear();

        Assert.DoesNotContain("group=\"disks\"", await api.Client.GetStringAsync("/metrics"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, 1)]
    [InlineData("the kernel's recovery of locks", 0)]
    public async Task A_lock_manager_that_does_not_grant_shows_in_the_metrics(string? waitsFor, int granting)
    {
        await using ApiFixture api = await StartAsync((_, _) => LockAnswers.Member(waitsFor));
        Assert.Contains($"cluster_lock_granting{{group=\"disks\"}} {granting}", (await api.Client.GetStringAsync("/metrics")).Split('\n'));
    }

    [Fact]
    public async Task Resources_are_paged_from_one_master_to_the_next()
    {
        List<(ulong Member, LockQuestion Question)> asked = [];
        await using ApiFixture api = await StartAsync((member, text) =>
        {
            LockQuestion question = LockQuestion.Parse(text);
            lock (asked)
            {
                asked.Add((member, question));
            }

            int first = question.After is null ? 0 : question.After[^1] - '0' + 1;
            string[] all = ["a0", "a1", "a2"];
            string[] page = [.. all.Skip(first).Take(question.Limit)];
            return LockAnswers.Resources(page, next: first + page.Length < all.Length ? page[^1] : null);
        });
        List<string> seen = [];
        string path = "/v1/locks/disks/resources?only=contended&limit=2";
        for (string? after = ""; after is not null && seen.Count < 100;)
        {
            JsonElement page = await api.GetAsync(path + after);
            seen.AddRange(page.GetProperty("resources").EnumerateArray().Select(each =>
                $"{each.GetProperty("master").GetString()}:{each.GetProperty("resource").GetProperty("name").GetString()}"));
            after = page.TryGetProperty("next", out JsonElement next) ? $"&after={Uri.EscapeDataString(next.GetString()!)}" : null;
        }

        Assert.Equal(["n1:a0", "n1:a1", "n1:a2", "n2:a0", "n2:a1", "n2:a2"], seen);
        Assert.All(asked.Where(each => each.Question.Topic == LockTopic.Resources), each => Assert.Equal(ResourceFilter.Contended, each.Question.Filter));
    }

    [Fact]
    public async Task Waits_are_edges_with_the_nodes_of_both_ends()
    {
        await using ApiFixture api = await StartAsync((member, _) => member == 11 ? LockAnswers.Contended("r") : throw new InspectionException("gone"));
        JsonElement list = await api.GetAsync("/v1/locks/disks/waits");
        JsonElement wait = Assert.Single(list.GetProperty("waits").EnumerateArray());
        Assert.Equal(
            ("m12/4", "n2", "EX", "m11/9", "n1", "PR"),
            (Text(wait, "waiter"), Text(wait, "waiterNode"), Text(wait, "wants"), Text(wait, "holder"), Text(wait, "holderNode"), Text(wait, "holds")));
        Assert.Equal("n2: gone", Assert.Single(list.GetProperty("missing").EnumerateArray()).GetString());
    }

    [Fact]
    public async Task What_makes_no_sense_is_refused()
    {
        await using ApiFixture api = await StartAsync((_, _) => "no JSON");
        Assert.Equal(HttpStatusCode.NotFound, (await api.Client.GetAsync("/v1/locks/none")).StatusCode);
        Assert.Equal(HttpStatusCode.BadRequest, (await api.Client.GetAsync("/v1/locks/disks/resources?only=all")).StatusCode);
        Assert.Equal(HttpStatusCode.BadRequest, (await api.Client.GetAsync("/v1/locks/disks/resources?limit=0")).StatusCode);
        Assert.Equal(HttpStatusCode.BadRequest, (await api.Client.GetAsync("/v1/locks/disks/resources?after=99/x")).StatusCode);
        JsonElement space = await api.GetAsync("/v1/locks/disks");
        Assert.All(space.GetProperty("members").EnumerateArray(), member => Assert.Contains("can't be parsed", Text(member, "problem"), StringComparison.Ordinal));
    }

    [Fact]
    public async Task Orphans_are_given_up_where_they_are_kept()
    {
        ConcurrentBag<string> asked = [];
        await using ApiFixture api = await StartAsync((member, text) =>
        {
            LockQuestion order = LockQuestion.Parse(text);
            Assert.Equal(LockTopic.PurgeOrphans, order.Topic);
            asked.Add($"{member} {order.Name} {order.Process}");
            return member == 11 ? """{"purged":2}""" : throw new InspectionException("gone");
        });
        Assert.Equal(HttpStatusCode.BadRequest, (await api.Client.DeleteAsync("/v1/locks/disks/orphans")).StatusCode);
        Assert.Equal(HttpStatusCode.BadRequest, (await api.Client.DeleteAsync("/v1/locks/disks/orphans?node=n9")).StatusCode);
        Assert.Equal(HttpStatusCode.BadRequest, (await api.Client.DeleteAsync("/v1/locks/disks/orphans?process=x")).StatusCode);
        Assert.Empty(asked);

        Assert.Equal("""{"purged":2}""", await (await api.Client.DeleteAsync("/v1/locks/disks/orphans?node=n1&process=17")).Content.ReadAsStringAsync());
        Assert.Equal("""{"purged":2,"missing":["n2: gone"]}""", await (await api.Client.DeleteAsync("/v1/locks/disks/orphans?name=r")).Content.ReadAsStringAsync());
        Assert.Equal(["11  17", "11 r ", "12 r "], asked.Order());
    }

    private static string Text(JsonElement element, string name) => element.GetProperty(name).GetString()!;

    private static Task<ApiFixture> StartAsync(Func<ulong, string, string> members) =>
        ApiFixture.StartAsync(new FakeCluster { Groups = [LockAnswers.Group("disks")], OnInspect = members });
}
