using System.Net;
using System.Text.Json;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Joining;
using Cluster.Api.Server.Tests.Support;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Tests;

public sealed class NodeChangeTests
{
    [Fact]
    public async Task A_node_is_admitted_by_an_operators_word()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        using HttpResponseMessage response = await api.PostAsync(
            "/v1/nodes", """{"who":"Ada","name":"n4","addresses":["10.0.0.4:7101","10.1.0.4:7101"],"votes":2,"arbiter":true,"labels":{"rack":"b"}}""");
        Assert.Equal(HttpStatusCode.Created, response.StatusCode);
        Assert.Equal("/v1/nodes/n4", response.Headers.Location!.ToString());
        Command command = Assert.Single(api.Cluster.Commands);
        Assert.Equal(FeatureLevels.Membership, command.RequiredLevel);
        NodeAdd add = command.NodeAdd;
        Assert.Equal((0u, "n4", 2u, true, "Ada", ""), (add.Node, add.Name, add.Votes, add.IsArbiter, add.Who, add.Token));
        Assert.Equal(["10.0.0.4:7101", "10.1.0.4:7101"], add.Addresses);
        JsonElement node = await api.GetAsync("/v1/nodes/n4");
        Assert.Equal("b", node.GetProperty("labels").GetProperty("rack").GetString());
        Assert.False(node.GetProperty("voting").GetBoolean());
    }

    [Theory]
    [InlineData("""{"name":"n4","addresses":["a:1"]}""", "who")]
    [InlineData("""{"who":"Ada","addresses":["a:1"]}""", "name")]
    [InlineData("""{"who":"Ada","name":"N 4","addresses":["a:1"]}""", "N 4")]
    [InlineData("""{"who":"Ada","name":"n4","addresses":["127.0.0.400:1"]}""", "no valid IP address")]
    [InlineData("""{"who":"Ada","name":"n4"}""", "addresses")]
    [InlineData("""{"who":"Ada","name":"n4","addresses":[null]}""", "addresses")]
    [InlineData("""{"who":"Ada","name":"n4","addresses":["a:1"],"votes":0}""", "votes")]
    [InlineData("""{"who":"Ada","name":"n4","addresses":["a:1"],"labels":{"x":"\u001b[2J"}}""", "control characters")]
    public async Task A_node_that_can_not_be_is_refused_before_anything_is_asked_of_the_cluster(string body, string reason)
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        using HttpResponseMessage response = await api.PostAsync("/v1/nodes", body);
        JsonElement problem = await ApiFixture.AssertProblemAsync(response, 400, "invalid-body");
        Assert.Contains(reason, problem.GetProperty("detail").GetString(), StringComparison.Ordinal);
        Assert.Equal(0, api.Cluster.Submitted);
    }

    [Fact]
    public async Task A_change_says_only_what_was_given()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        using HttpResponseMessage first = await api.SendAsync(HttpMethod.Patch, "/v1/nodes/n2", """{"who":"Ada","labels":{"b":"2","a":"1"}}""");
        Assert.Equal(HttpStatusCode.OK, first.StatusCode);
        using HttpResponseMessage second = await api.SendAsync(HttpMethod.Patch, "/v1/nodes/n2", """{"who":"Ada","votes":3,"addresses":["x:1"],"maintenance":true}""");
        Assert.Equal(HttpStatusCode.OK, second.StatusCode);
        NodeConfigure labels = api.Cluster.Commands[0].NodeConfigure;
        Assert.True(labels.SetLabels);
        Assert.Equal(["a", "b"], labels.Labels.Select(label => label.Key));
        Assert.False(labels.HasVotes || labels.HasMaintenance || labels.HasDraining || labels.Addresses.Count > 0);
        NodeConfigure rest = api.Cluster.Commands[1].NodeConfigure;
        Assert.False(rest.SetLabels || rest.HasDraining);
        Assert.Equal((3u, true), (rest.Votes, rest.Maintenance));
    }

    [Fact]
    public async Task A_change_that_names_the_version_it_is_made_from_is_refused_when_another_came_first()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        using HttpResponseMessage read = await api.Client.GetAsync("/v1/nodes/n2");
        string tag = read.Headers.ETag!.Tag;
        Assert.Equal($"\"{(await ApiFixture.JsonAsync(read)).GetProperty("version").GetString()}\"", tag);

        using HttpResponseMessage first = await IfMatchAsync(api, tag);
        Assert.Equal(HttpStatusCode.OK, first.StatusCode);
        Assert.NotEqual(tag, first.Headers.ETag!.Tag);
        Assert.NotEqual(0ul, api.Cluster.Commands[0].NodeConfigure.BasedOn);
        using HttpResponseMessage late = await IfMatchAsync(api, tag);
        JsonElement problem = await ApiFixture.AssertProblemAsync(late, 412, "changed-meanwhile");
        Assert.Contains(first.Headers.ETag.Tag.Trim('"'), problem.GetProperty("detail").GetString(), StringComparison.Ordinal);
        using HttpResponseMessage nonsense = await IfMatchAsync(api, "\"x\"");
        await ApiFixture.AssertProblemAsync(nonsense, 400, "invalid-parameter");
        using HttpResponseMessage any = await IfMatchAsync(api, "*");
        Assert.Equal(HttpStatusCode.OK, any.StatusCode);
        using HttpResponseMessage newest = await IfMatchAsync(api, any.Headers.ETag!.Tag);
        Assert.Equal(HttpStatusCode.OK, newest.StatusCode);
    }

    [Theory]
    [InlineData("POST", "/v1/nodes/n2/drain", """{"who":"Ada"}""")]
    [InlineData("POST", "/v1/nodes/n2/maintenance", """{"who":"Ada"}""")]
    [InlineData("DELETE", "/v1/nodes/n2?who=Ada&confirm=n2", null)]
    public async Task So_are_switches_and_the_removal(string method, string path, string? body)
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        api.Cluster.Nodes[1] = api.Cluster.Nodes[1] with { State = Contract.NodeState.Left };
        using HttpResponseMessage read = await api.Client.GetAsync("/v1/nodes/n2");
        string tag = read.Headers.ETag!.Tag;
        using HttpResponseMessage other = await IfMatchAsync(api, tag, body: """{"who":"Ada","labels":{"rack":"b"}}""");
        using HttpResponseMessage late = await IfMatchAsync(api, tag, method, path, body);
        await ApiFixture.AssertProblemAsync(late, 412, "changed-meanwhile");
        using HttpResponseMessage present = await IfMatchAsync(api, other.Headers.ETag!.Tag, method, path, body);
        Assert.Equal(HttpStatusCode.OK, present.StatusCode);
    }

    [Fact]
    public async Task A_change_that_comes_while_a_removal_is_on_its_way_is_not_overwritten()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        using HttpResponseMessage read = await api.Client.GetAsync("/v1/nodes/n3");
        string tag = read.Headers.ETag!.Tag;
        ulong basedOn = 0;
        api.Cluster.OnSubmit = (command, _) =>
        {
            // Somebody else's change is decided first: only the state can see that, by the version that the command bears.
            basedOn = command.NodeRemove.BasedOn;
            return Task.FromResult(new CommandOutcome(OutcomeCode.Conflict, 50, 0, "another change came first"));
        };
        using HttpResponseMessage late = await IfMatchAsync(api, tag, "DELETE", "/v1/nodes/n3?who=Ada&confirm=n3", null);
        await ApiFixture.AssertProblemAsync(late, 412, "changed-meanwhile");
        Assert.Equal(tag, $"\"{NodeTag.Of(basedOn)}\"");
    }

    private static async Task<HttpResponseMessage> IfMatchAsync(
        ApiFixture api, string tag, string method = "PATCH", string path = "/v1/nodes/n2", string? body = """{"who":"Ada","votes":3}""")
    {
        using HttpRequestMessage request = new(new HttpMethod(method), path)
        {
            Content = body is null ? null : new StringContent(body, System.Text.Encoding.UTF8, "application/json"),
        };
        request.Headers.TryAddWithoutValidation("If-Match", tag);
        return await api.Client.SendAsync(request);
    }

    [Theory]
    [InlineData("drain", "draining")]
    [InlineData("maintenance", "maintenance")]
    public async Task Draining_and_maintenance_begin_and_end(string verb, string property)
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        using HttpResponseMessage on = await api.PostAsync($"/v1/nodes/n2/{verb}", """{"who":"Ada"}""");
        Assert.True((await ApiFixture.JsonAsync(on)).GetProperty(property).GetBoolean());
        using HttpResponseMessage off = await api.PostAsync($"/v1/nodes/n2/{verb}", """{"who":"Ada","on":false}""");
        Assert.False((await ApiFixture.JsonAsync(off)).GetProperty(property).GetBoolean());
        using HttpResponseMessage nobody = await api.PostAsync($"/v1/nodes/n2/{verb}", "{}");
        await ApiFixture.AssertProblemAsync(nobody, 400, "invalid-body");
        using HttpResponseMessage unknown = await api.PostAsync($"/v1/nodes/n9/{verb}", """{"who":"Ada"}""");
        await ApiFixture.AssertProblemAsync(unknown, 404, "unknown-node");
    }

    [Fact]
    public async Task Removing_a_node_needs_its_name_twice_and_somebodys_name()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        api.Cluster.Nodes[2] = api.Cluster.Nodes[2] with { State = Contract.NodeState.Left };
        using HttpResponseMessage unconfirmed = await api.SendAsync(HttpMethod.Delete, "/v1/nodes/n3?who=Ada");
        await ApiFixture.AssertProblemAsync(unconfirmed, 400, "invalid-parameter");
        using HttpResponseMessage nobody = await api.SendAsync(HttpMethod.Delete, "/v1/nodes/n3?confirm=n3");
        await ApiFixture.AssertProblemAsync(nobody, 400, "invalid-body");
        Assert.Equal(0, api.Cluster.Submitted);
        using HttpResponseMessage removed = await api.SendAsync(HttpMethod.Delete, "/v1/nodes/n3?who=Ada&confirm=n3");
        Assert.Equal(HttpStatusCode.OK, removed.StatusCode);
        Assert.Equal((3u, "Ada"), (api.Cluster.Commands[0].NodeRemove.Node, api.Cluster.Commands[0].NodeRemove.Who));
    }

    [Fact]
    public async Task Only_the_node_itself_can_be_asked_to_leave()
    {
        var leaving = new LeaveOrder();
        await using ApiFixture api = await ApiFixture.StartAsync(leaving: leaving);
        using HttpResponseMessage other = await api.PostAsync("/v1/nodes/n2/leave", """{"who":"Ada"}""");
        JsonElement problem = await ApiFixture.AssertProblemAsync(other, 409, "wrong-node");
        Assert.Contains("http://127.0.0.1:7202", problem.GetProperty("detail").GetString(), StringComparison.Ordinal);
        Assert.False(leaving.Asked.IsCompleted);
        using HttpResponseMessage self = await api.PostAsync("/v1/nodes/n1/leave", """{"who":"Ada"}""");
        Assert.Equal(HttpStatusCode.Accepted, self.StatusCode);
        Assert.True(leaving.Asked.IsCompleted);
        Assert.Equal(new NodeLeave { Node = 1, Incarnation = 11, KeepQuorum = true }, Assert.Single(api.Cluster.Commands).NodeLeave);
    }

    [Fact]
    public async Task A_farewell_that_another_request_said_first_is_no_refusal()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        api.Cluster.OnSubmit = (_, _) =>
        {
            api.Cluster.Nodes[0] = api.Cluster.Nodes[0] with { State = Contract.NodeState.Left };
            return Task.FromResult(new CommandOutcome(OutcomeCode.Stale, 50, 0, "life i11 of n1 is not up any more"));
        };
        using HttpResponseMessage answer = await api.PostAsync("/v1/nodes/n1/leave", """{"who":"Ada"}""");
        Assert.Equal(HttpStatusCode.Accepted, answer.StatusCode);
        Assert.Contains("\"left\"", await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_daemon_that_is_no_member_ends_and_says_no_farewell_for_its_former_life()
    {
        var leaving = new LeaveOrder();
        await using ApiFixture api = await ApiFixture.StartAsync(leaving: leaving);
        api.Cluster.OwnLife = 0;
        using HttpResponseMessage answer = await api.PostAsync("/v1/nodes/n1/leave", """{"who":"Ada"}""");
        Assert.Equal((HttpStatusCode.Accepted, true, 0), (answer.StatusCode, leaving.Asked.IsCompleted, api.Cluster.Submitted));
    }

    [Theory]
    [InlineData(OutcomeCode.WouldLoseQuorum, "would-lose-quorum")]
    [InlineData(OutcomeCode.Stale, "stale")]
    [InlineData(OutcomeCode.WrongState, "wrong-state")]
    public async Task A_daemon_whose_farewell_is_refused_runs_on(OutcomeCode code, string type)
    {
        var leaving = new LeaveOrder();
        await using ApiFixture api = await ApiFixture.StartAsync(leaving: leaving);
        api.Cluster.OnSubmit = (_, _) => Task.FromResult(new CommandOutcome(code, 50, 0, "something came in between"));
        using HttpResponseMessage refused = await api.PostAsync("/v1/nodes/n1/leave", """{"who":"Ada"}""");
        await ApiFixture.AssertProblemAsync(refused, 409, type);
        Assert.False(leaving.Asked.IsCompleted);
    }

    [Fact]
    public async Task A_node_does_not_leave_while_it_would_be_fenced_for_it()
    {
        var leaving = new LeaveOrder();
        await using ApiFixture api = await ApiFixture.StartAsync(leaving: leaving);
        api.Cluster.Groups.Add(LockAnswers.Group("disks"));
        using HttpResponseMessage used = await api.PostAsync("/v1/nodes/n1/leave", """{"who":"Ada"}""");
        string? detail = (await ApiFixture.AssertProblemAsync(used, 409, "wrong-state")).GetProperty("detail").GetString();
        Assert.Contains("still in disks (127.0.0.1:1),", detail, StringComparison.Ordinal);
        Assert.Contains("clusterctl drain n1 --wait", detail, StringComparison.Ordinal);

        api.Cluster.Groups.Clear();
        (api.Cluster.Quorate, api.Cluster.Leader) = (false, null);
        using HttpResponseMessage unheard = await api.PostAsync("/v1/nodes/n1/leave", """{"who":"Ada"}""");
        await ApiFixture.AssertProblemAsync(unheard, 503, "no-quorum");
        Assert.False(leaving.Asked.IsCompleted);
    }

    [Fact]
    public async Task A_node_without_which_the_others_have_no_quorum_leaves_only_by_force()
    {
        var leaving = new LeaveOrder();
        await using ApiFixture api = await ApiFixture.StartAsync(leaving: leaving);
        api.Cluster.CanSpareOne = false;
        using HttpResponseMessage refused = await api.PostAsync("/v1/nodes/n1/leave", """{"who":"Ada"}""");
        string? detail = (await ApiFixture.AssertProblemAsync(refused, 409, "would-lose-quorum")).GetProperty("detail").GetString();
        Assert.Contains("clusterctl leave n1 --force", detail, StringComparison.Ordinal);
        Assert.False(leaving.Asked.IsCompleted);
        using HttpResponseMessage forced = await api.PostAsync("/v1/nodes/n1/leave", """{"who":"Ada","force":true}""");
        Assert.Equal(HttpStatusCode.Accepted, forced.StatusCode);
        Assert.False(Assert.Single(api.Cluster.Commands).NodeLeave.KeepQuorum);
        Assert.True(leaving.Asked.IsCompleted);
    }
}
