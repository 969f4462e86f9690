using System.Net;
using System.Text.Json;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Server.Tests.FenceNames;

/// <summary>Fencing by requests. The last words of a title are a name of Pacemaker's list (NameTableTests).</summary>
[Tier(Tier.Full)]
public sealed class ApiNameTests : IDisposable
{
    private const string Body = """{"who":"ann","device":{"agent":"fake","targets":{"names":["n3"]},"parameters":{"address":"x"}}}""";
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_device_that_was_removed_is_not_there_any_more__register()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(fencing: new FenceBench().Engine);
        using HttpResponseMessage put = await api.SendAsync(HttpMethod.Put, "/v1/fencing/devices/true1", Body);
        Assert.Equal(HttpStatusCode.Created, put.StatusCode);
        Assert.Equal("n3", (await api.GetAsync("/v1/fencing/devices/true1")).GetProperty("usedFor")[0].GetString());
        using HttpResponseMessage removed = await api.SendAsync(HttpMethod.Delete, "/v1/fencing/devices/true1?who=ann");
        Assert.Equal(HttpStatusCode.OK, removed.StatusCode);
        await ApiFixture.AssertProblemAsync(await api.Client.GetAsync("/v1/fencing/devices/true1"), 404, "unknown-device");
        await ApiFixture.AssertProblemAsync(await api.PostAsync("/v1/fencing/devices/true1/probe", ""), 404, "unknown-device");
    }

    [Fact]
    public async Task Requests_that_are_under_way_together_are_each_answered_with_their_own_answer__low_level_api_mainloop_test()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(fencing: new FenceBench().Engine);
        await using SseReader events = await SseReader.OpenAsync(api.Client, "/v1/events");
        string[] names = [.. Enumerable.Range(0, 20).Select(i => $"device{i}")];
        HttpResponseMessage[] puts = await Task.WhenAll(names.Select(name => api.SendAsync(HttpMethod.Put, $"/v1/fencing/devices/{name}", Body)));
        Assert.Equal(names.Select(name => $"/v1/fencing/devices/{name}"), puts.Select(answer => answer.Headers.Location?.ToString()));
        Task<HttpResponseMessage>[] probes = [.. names.Select(name => api.PostAsync($"/v1/fencing/devices/{name}/probe", ""))];
        Task<HttpResponseMessage>[] fences = [.. Enumerable.Range(0, 5).Select(i => api.PostAsync("/v1/nodes/n3/fence", $$"""{"reason":"reason {{i}}","kind":"off"}"""))];
        api.Cluster.EmitDown(7);

        Assert.Equal("7.1", (await events.NextAsync()).Id);
        for (int i = 0; i < names.Length; i++)
        {
            JsonElement path = (await ApiFixture.JsonAsync(await probes[i])).GetProperty("paths")[0];
            Assert.Equal((names[i], "n3", true), (path.GetProperty("device").GetString(), path.GetProperty("node").GetString(), path.GetProperty("sound").GetBoolean()));
        }

        foreach (Task<HttpResponseMessage> fence in fences)
        {
            using HttpResponseMessage answer = await fence;
            Assert.Equal((HttpStatusCode.Accepted, "n3"), (answer.StatusCode, (await ApiFixture.JsonAsync(answer)).GetProperty("node").GetString()));
        }
    }

    [Fact]
    public async Task Register_query_probe_fence_and_history_by_plain_requests_to_real_daemons__low_level_api_test()
    {
        var agent = new FileAgent(_folder, "off on reboot status monitor list");
        await using var nodes = new ProcessNodes(3) { Extra = "timing: wan" };
        await FencingNodes.StartAsync(nodes);
        agent.Feeds(nodes[2].Id);
        await FencingNodes.PutAsync(nodes, "true1", agent.Path);
        JsonElement device = JsonElement.Parse(await nodes.GetAsync(1, "/v1/fencing/devices/true1"));
        Assert.Equal(("cluster", "ann"), (device.GetProperty("source").GetString(), device.GetProperty("who").GetString()));
        using HttpResponseMessage probed = await nodes.PostAsync(0, "/v1/fencing/devices/true1/probe", "");
        Assert.True((await ApiFixture.JsonAsync(probed)).GetProperty("paths")[0].GetProperty("poweredOn").GetBoolean());

        using HttpResponseMessage asked = await nodes.PostAsync(0, "/v1/nodes/n3/fence", """{"reason":"a test","kind":"off"}""");
        string url = (await ApiFixture.JsonAsync(asked)).GetProperty("url").GetString()!;
        JsonElement operation = await FencingNodes.ClosedAsync(nodes, url);

        Assert.Equal(("off", "observed-off", "fenced"), (operation.GetProperty("kind").GetString(), operation.GetProperty("evidence").GetString(), operation.GetProperty("result").GetString()));
        Assert.Equal("off", agent.Power);
        Assert.Contains(url, await nodes.GetAsync(1, "/v1/fencing/operations"), StringComparison.Ordinal);
        string heard = await nodes.GetAsync(1, "/v1/events");
        Assert.All(new[] { "devices-changed", "fence-opened", "fence-attempt-started", "fence-attempt-ended", "node-fenced", "fence-closed" }, kind => Assert.Contains($"\"{kind}\"", heard, StringComparison.Ordinal));
    }
}
