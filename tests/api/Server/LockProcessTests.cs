using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using Cluster.Api.Server.Tests.Support;
using Cluster.Locks.Inspection;
using Cluster.Runtime.Inspection;

namespace Cluster.Api.Server.Tests;

public sealed class LockProcessTests
{
    [Fact]
    public async Task Holders_and_waiters_are_named_by_their_own_members_not_by_the_master()
    {
        await using ApiFixture api = await StartAsync(LockAnswers.WithProcesses);
        JsonElement resource = (await api.GetAsync("/v1/locks/disks/resources")).GetProperty("resources")[0];
        Assert.Equal(
            [("n1", 4711), ("n2", 4712)],
            resource.GetProperty("resource").GetProperty("locks").EnumerateArray()
                .Select(each => (each.GetProperty("node").GetString(), Id(each, "process"))));
        JsonElement wait = (await api.GetAsync("/v1/locks/disks/waits")).GetProperty("waits")[0];
        Assert.Equal((4712, 4711), (Id(wait, "waiterProcess"), Id(wait, "holderProcess")));
    }

    [Fact]
    public async Task The_locks_of_a_member_that_names_no_process_are_still_listed()
    {
        await using ApiFixture api = await StartAsync((member, text) =>
            member == 12 && LockQuestion.Parse(text).Topic == LockTopic.Processes
                ? throw new InspectionException("this release does not know the question")
                : LockAnswers.WithProcesses(member, text));
        JsonElement wait = (await api.GetAsync("/v1/locks/disks/waits")).GetProperty("waits")[0];
        Assert.Equal((false, 4711), (wait.TryGetProperty("waiterProcess", out _), Id(wait, "holderProcess")));
    }

    [Fact]
    public async Task A_session_is_ended_on_the_named_node_only_and_a_dry_run_only_counts()
    {
        ConcurrentQueue<string> asked = [];
        await using ApiFixture api = await StartAsync((member, text) =>
        {
            LockQuestion order = LockQuestion.Parse(text);
            asked.Enqueue($"{member} {order.Topic} {order.Process} {order.Session}");
            return LockAnswers.WithProcesses(member, text);
        });
        const string Path = "/v1/locks/disks/sessions";
        foreach (string bad in (string[])["", "?node=n2", "?process=7", "?node=n9&process=7", "?node=n2&process=7&session=0"])
        {
            Assert.Equal(HttpStatusCode.BadRequest, (await api.Client.DeleteAsync(Path + bad)).StatusCode);
        }

        await api.Client.DeleteAsync($"{Path}?node=n2&process=4712&dryRun=true");
        HttpResponseMessage real = await api.Client.DeleteAsync($"{Path}?node=n2&process=4712&session=3");
        Assert.Equal("""{"ended":1,"held":2}""", await real.Content.ReadAsStringAsync());
        Assert.Equal(["12 CountSessions 4712 ", "12 EndSessions 4712 3"], asked);
    }

    private static int Id(JsonElement element, string process) => element.GetProperty(process).GetProperty("id").GetInt32();

    private static Task<ApiFixture> StartAsync(Func<ulong, string, string> members) =>
        ApiFixture.StartAsync(new FakeCluster { Groups = [LockAnswers.Group("disks")], OnInspect = members });
}
