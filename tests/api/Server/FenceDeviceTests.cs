using System.Net;
using System.Text;
using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Api.Server.Tests.Support;
using Cluster.Fencing;
using Cluster.Fencing.Driver;

namespace Cluster.Api.Server.Tests;

/// <summary>Fence devices, topology, readiness and plans over REST.</summary>
public sealed class FenceDeviceTests
{
    private const string Path = "/v1/fencing/devices/bmc-n2";

    [Fact]
    public async Task A_device_is_put_in_place_read_changed_and_removed()
    {
        await using ApiFixture api = await StartAsync(new FenceBench());
        using HttpResponseMessage created = await api.SendAsync(HttpMethod.Put, Path, Body("\"address\":\"10.0.1.2\",\"password\":\"file:bmc-n2\""));
        Assert.Equal(HttpStatusCode.Created, created.StatusCode);
        Assert.Equal(Path, created.Headers.Location?.ToString());
        string tag = created.Headers.ETag!.Tag;
        JsonElement change = await ApiFixture.JsonAsync(created);
        Assert.True(change.GetProperty("created").GetBoolean());
        // This daemon has no such file: others may.
        Assert.Contains("file:bmc-n2", change.GetProperty("warnings")[0].GetString(), StringComparison.Ordinal);

        JsonElement device = await api.GetAsync(Path);
        Assert.Equal("file:bmc-n2", device.GetProperty("device").GetProperty("parameters").GetProperty("password").GetString());
        Assert.Equal(("cluster", "ann", "n2"), (device.GetProperty("source").GetString(), device.GetProperty("who").GetString(), device.GetProperty("usedFor")[0].GetString()));

        using HttpResponseMessage stale = await SendAsync(api, HttpMethod.Put, Body("\"address\":\"10.0.1.3\""), ("If-Match", "\"1\""));
        await ApiFixture.AssertProblemAsync(stale, 412, "changed-meanwhile");
        using HttpResponseMessage again = await SendAsync(api, HttpMethod.Put, Body("\"address\":\"10.0.1.3\""), ("If-None-Match", "*"));
        await ApiFixture.AssertProblemAsync(again, 412, "changed-meanwhile");
        using HttpResponseMessage changed = await SendAsync(api, HttpMethod.Put, Body("\"address\":\"10.0.1.3\""), ("If-Match", tag));
        Assert.Equal(HttpStatusCode.OK, changed.StatusCode);
        Assert.NotEqual(tag, changed.Headers.ETag!.Tag);

        using HttpResponseMessage anonymous = await api.SendAsync(HttpMethod.Delete, Path);
        await ApiFixture.AssertProblemAsync(anonymous, 400, "invalid-body");
        using HttpResponseMessage removed = await api.SendAsync(HttpMethod.Delete, Path + "?who=ann");
        Assert.Equal(HttpStatusCode.OK, removed.StatusCode);
        using HttpResponseMessage replaced = await SendAsync(api, HttpMethod.Put, Body("\"address\":\"10.0.1.3\""), ("If-Match", "*"));
        await ApiFixture.AssertProblemAsync(replaced, 412, "changed-meanwhile");
        using HttpResponseMessage gone = await api.Client.GetAsync(Path);
        JsonElement problem = await ApiFixture.AssertProblemAsync(gone, 404, "unknown-device");
        Assert.Contains("bmc-n2", problem.GetProperty("detail").GetString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"who":"a","device":{"agent":"fake","targets":{"names":["n2"]}}}""", "invalid-device", "'address' is missing")]
    [InlineData("""{"who":"a","device":{"agent":"fake","targets":{"names":["n2"]},"parameters":{"adress":"x","address":"y"}}}""", "invalid-device", "Did you mean 'address'?")]
    [InlineData("""{"who":"a","device":{"agent":"fake","targets":{"names":["n2"]},"parameters":{"address":"x","port":"six"}}}""", "invalid-device", "'port' is 'six'. Write a whole number")]
    [InlineData("""{"who":"a","device":{"agent":"teleport","targets":{"names":["n2"]}}}""", "invalid-device", "agent 'teleport' is not known. Use one of: fake")]
    [InlineData("""{"who":"a","device":{"agent":"fake","targets":{"pattern":"(a)\\1"},"parameters":{"address":"x"}}}""", "invalid-device", "linear time")]
    [InlineData("""{"who":"a","device":{"agent":"fake","targets":{},"parameters":{"address":"x"}}}""", "invalid-device", "targets are missing")]
    [InlineData("""{"who":"a","device":{"agent":"fake","targets":{"names":["n2"]},"level":12}}""", "invalid-body", "'device.level' is 12")]
    [InlineData("""{"who":"a","device":{"agent":"fake","targets":{"names":["n2"]},"tries":0}}""", "invalid-body", "'device.tries' is 0")]
    [InlineData("""{"who":"a","device":{"agent":"fake"}}""", "invalid-body", "'device.targets' is missing")]
    [InlineData("""{"who":"a"}""", "invalid-body", "'device' is missing")]
    [InlineData("""{"device":{"agent":"fake"}}""", "invalid-body", "'who'")]
    [InlineData("""{"who":"a","device":{"agnet":"fake"}}""", "bad-json", "unknown or duplicate property")]
    public async Task What_is_wrong_with_a_device_is_said_with_the_parameter_and_nothing_is_changed(string body, string problem, string words)
    {
        await using ApiFixture api = await StartAsync(new FenceBench());
        using HttpResponseMessage response = await api.SendAsync(HttpMethod.Put, Path, body);
        JsonElement document = await ApiFixture.AssertProblemAsync(response, 400, problem);
        Assert.Contains(words, document.GetProperty("detail").GetString(), StringComparison.Ordinal);
        Assert.Equal(0, api.Cluster.Submitted);
    }

    [Fact]
    public async Task A_secret_in_the_clear_is_refused_and_never_repeated()
    {
        await using ApiFixture api = await StartAsync(new FenceBench());
        foreach (string parameter in new[] { "password", "api_token" })
        {
            using HttpResponseMessage response = await api.SendAsync(HttpMethod.Put, Path, Body($"\"address\":\"x\",\"{parameter}\":\"hunter2-planted\""));
            JsonElement document = await ApiFixture.AssertProblemAsync(response, 400, "invalid-device");
            Assert.DoesNotContain("hunter2", document.GetRawText(), StringComparison.Ordinal);
        }

        Assert.Equal(0, api.Cluster.Submitted);
    }

    [Fact]
    public async Task A_dry_run_checks_everything_and_changes_nothing()
    {
        await using ApiFixture api = await StartAsync(new FenceBench());
        using HttpResponseMessage response = await api.SendAsync(HttpMethod.Put, Path + "?dryRun=true", Body("\"address\":\"x\""));
        JsonElement change = await ApiFixture.JsonAsync(response);
        Assert.Equal((HttpStatusCode.Created, true, 0), (response.StatusCode, change.GetProperty("dryRun").GetBoolean(), api.Cluster.Submitted));
    }

    [Fact]
    public async Task Devices_of_the_daemons_own_file_are_listed_and_can_be_changed_only_there()
    {
        await using ApiFixture api = await StartAsync(new FenceBench(new FenceDevice("own", "fake", ["n3"], new Dictionary<string, string> { ["address"] = "x" })));
        JsonElement list = await api.GetAsync("/v1/fencing/devices");
        Assert.Equal("file", Assert.Single(list.GetProperty("devices").EnumerateArray()).GetProperty("source").GetString());
        using HttpResponseMessage response = await api.SendAsync(HttpMethod.Delete, "/v1/fencing/devices/own?who=ann");
        await ApiFixture.AssertProblemAsync(response, 409, "device-in-file");
        JsonElement topology = await api.GetAsync("/v1/fencing/topology");
        JsonElement n3 = topology.GetProperty("targets").EnumerateArray().Single(target => target.GetProperty("node").GetString() == "n3");
        Assert.Equal(("file", "own"), (n3.GetProperty("source").GetString(), n3.GetProperty("levels")[0].GetProperty("devices")[0].GetString()));
    }

    [Theory]
    [InlineData("n2", "", 1)]
    [InlineData("n2", "?dryRun=true", 1)]
    [InlineData("n3", "", 0)]
    public async Task A_device_that_takes_those_of_the_file_out_of_use_is_warned_of(string fileTarget, string query, int count)
    {
        FenceDevice own = new("own", "fake", [fileTarget], new Dictionary<string, string> { ["address"] = "y" });
        await using ApiFixture api = await StartAsync(new FenceBench(own));

        using HttpResponseMessage response = await api.SendAsync(HttpMethod.Put, Path + query, Body("\"address\":\"x\""));

        JsonElement[] warnings = [.. (await ApiFixture.JsonAsync(response)).GetProperty("warnings").EnumerateArray()];
        Assert.Equal(count, warnings.Length);
        Assert.All(warnings, warning => Assert.Contains("file has for n2: own.", warning.GetString(), StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_topology_is_replaced_as_a_whole_and_names_only_devices_that_are_there()
    {
        await using ApiFixture api = await StartAsync(new FenceBench());
        await api.SendAsync(HttpMethod.Put, Path, Body("\"address\":\"x\""));
        using HttpResponseMessage unknown = await api.SendAsync(
            HttpMethod.Put, "/v1/fencing/topology", """{"who":"ann","levels":[{"targets":{"names":["n2"]},"level":1,"devices":["pdu"]}]}""");
        JsonElement problem = await ApiFixture.AssertProblemAsync(unknown, 400, "invalid-body");
        Assert.Contains("'pdu', which is not a cluster-wide fence device", problem.GetProperty("detail").GetString(), StringComparison.Ordinal);

        using HttpResponseMessage set = await api.SendAsync(
            HttpMethod.Put, "/v1/fencing/topology", """{"who":"ann","levels":[{"targets":{"names":["n2"]},"level":3,"devices":["bmc-n2"]}]}""");
        Assert.Equal(HttpStatusCode.OK, set.StatusCode);
        JsonElement topology = await api.GetAsync("/v1/fencing/topology");
        JsonElement n2 = topology.GetProperty("targets").EnumerateArray().Single(target => target.GetProperty("node").GetString() == "n2");
        Assert.Equal(3, n2.GetProperty("levels")[0].GetProperty("level").GetInt32());
        using HttpResponseMessage stale = await SendAsync(
            api, HttpMethod.Put, """{"who":"ann","levels":[]}""", ("If-Match", "\"7\""), "/v1/fencing/topology");
        await ApiFixture.AssertProblemAsync(stale, 412, "changed-meanwhile");
        using HttpResponseMessage named = await api.SendAsync(HttpMethod.Delete, Path + "?who=ann");
        await ApiFixture.AssertProblemAsync(named, 409, "wrong-state");
    }

    [Fact]
    public async Task A_plug_in_tells_what_it_takes_and_an_unknown_one_is_refused_with_the_known_ones()
    {
        await using ApiFixture api = await StartAsync(new FenceBench());
        JsonElement about = await api.GetAsync("/v1/fencing/agents/fake");
        JsonElement password = about.GetProperty("parameters").EnumerateArray().Single(parameter => parameter.GetProperty("name").GetString() == "password");
        Assert.True(password.GetProperty("secret").GetBoolean());
        Assert.Equal("fake", Assert.Single((await api.GetAsync("/v1/fencing/agents")).GetProperty("agents").EnumerateArray()).GetProperty("agent").GetString());
        using HttpResponseMessage unknown = await api.Client.GetAsync("/v1/fencing/agents/teleport%3Anow");
        JsonElement problem = await ApiFixture.AssertProblemAsync(unknown, 404, "unknown-agent");
        Assert.Contains("fake", problem.GetProperty("detail").GetString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_probe_at_once_tells_reach_power_and_what_is_wrong()
    {
        var bench = new FenceBench();
        await using ApiFixture api = await StartAsync(bench);
        await api.SendAsync(HttpMethod.Put, Path, Body("\"address\":\"x\""));
        using HttpResponseMessage good = await api.PostAsync(Path + "/probe", "");
        JsonElement path = (await ApiFixture.JsonAsync(good)).GetProperty("paths")[0];
        Assert.Equal((true, true, "n1"), (path.GetProperty("sound").GetBoolean(), path.GetProperty("poweredOn").GetBoolean(), path.GetProperty("from").GetString()));

        bench.Probe = _ => FenceProbe.From(FenceResult.Failed(FenceFailure.Authentication, "The BMC refuses the password. Correct it."));
        using HttpResponseMessage bad = await api.PostAsync(Path + "/probe?target=n2", "");
        path = (await ApiFixture.JsonAsync(bad)).GetProperty("paths")[0];
        Assert.Equal((false, "authentication"), (path.GetProperty("sound").GetBoolean(), path.GetProperty("failure").GetString()));
        using HttpResponseMessage nobody = await api.PostAsync(Path + "/probe?target=n9", "");
        await ApiFixture.AssertProblemAsync(nobody, 400, "invalid-parameter");
    }

    [Fact]
    public async Task A_device_tells_its_targets_and_which_nodes_they_are()
    {
        var bench = new FenceBench();
        await using ApiFixture api = await StartAsync(bench);
        await api.SendAsync(HttpMethod.Put, Path, Body("\"address\":\"x\""));
        JsonElement targets = (await api.GetAsync(Path + "/targets")).GetProperty("targets");
        Assert.Equal(("7", "n2"), (targets[0].GetProperty("plug").GetString(), targets[0].GetProperty("node").GetString()));
        bench.Targets = FenceTargetList.Unsupported;
        using HttpResponseMessage cannot = await api.Client.GetAsync(Path + "/targets");
        await ApiFixture.AssertProblemAsync(cannot, 502, "device-trouble");
    }

    [Fact]
    public async Task Readiness_shows_every_way_from_every_member()
    {
        await using ApiFixture api = await StartAsync(new FenceBench());
        await api.SendAsync(HttpMethod.Put, Path, Body("\"address\":\"x\""));
        api.Cluster.Nodes[1] = api.Cluster.Nodes[1] with { Readiness = FenceReadiness.NotReady, ReadinessBecause = "level 1 works from no member" };
        api.Cluster.Paths["n2"] = [new KnownPath("bmc-n2", 101, "n3", false, "wrong-target", "It belongs to n3.", "SER-3", 1_700_000_000_000)];
        JsonElement n2 = (await api.GetAsync("/v1/fencing/readiness")).GetProperty("nodes")[1];
        Assert.Equal(("not-ready", "level 1 works from no member"), (n2.GetProperty("readiness").GetString(), n2.GetProperty("because").GetString()));
        Assert.Equal("wrong-target", n2.GetProperty("paths")[0].GetProperty("failure").GetString());
        JsonElement attention = (await api.GetAsync("/v1/cluster")).GetProperty("attention")[0];
        Assert.Contains("n2 could not be fenced", attention.GetProperty("problem").GetString(), StringComparison.Ordinal);
        Assert.Contains("clusterctl readiness n2", attention.GetProperty("remedy").GetString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_operation_that_is_held_back_is_shown_with_advice_and_goes_on_by_an_operators_word()
    {
        await using ApiFixture api = await StartAsync(new FenceBench());
        api.Cluster.Nodes[2] = FakeCluster.Node(3, "n3", NodeState.Down, 1);
        FenceOperationDocument operation = api.Cluster.AddOperation("n3", FenceOperationPhase.SeekingEvidence);
        string path = $"/v1/fencing/operations/{operation.Id}/override";
        using HttpResponseMessage free = await api.PostAsync(path, """{"who":"ann","reason":"no storm"}""");
        Assert.Equal(200, (int)free.StatusCode); // It goes on already.
        api.Cluster.Replace(operation with { Held = new FenceHoldDocument(FenceHoldCause.Window, "10 nodes were fenced within 10 minutes") });
        string remedy = (await api.GetAsync("/v1/cluster")).GetProperty("attention")[0].GetProperty("remedy").GetString()!;
        Assert.Contains($"clusterctl fence override {operation.Id}", remedy, StringComparison.Ordinal);
        using HttpResponseMessage nobody = await api.PostAsync(path, """{"reason":"no storm"}""");
        await ApiFixture.AssertProblemAsync(nobody, 400, "invalid-body");
        using HttpResponseMessage goes = await api.PostAsync(path, """{"who":"ann","reason":"no storm"}""");
        JsonElement after = await ApiFixture.JsonAsync(goes);
        Assert.Equal("ann", after.GetProperty("overriddenBy").GetString());
        Assert.False(after.TryGetProperty("held", out _));
    }

    [Theory]
    [InlineData("""{"n2":["3"],"n2":["4"]}""")]
    [InlineData("""{"n2":["3"]},"plugs":{"n2":["4"]}""")]
    public async Task A_second_supply_does_not_take_the_place_of_the_first(string plugs)
    {
        await using ApiFixture api = await StartAsync(new FenceBench());
        using HttpResponseMessage twice = await api.SendAsync(HttpMethod.Put, Path, Body("\"address\":\"x\"")[..^2] + ",\"plugs\":" + plugs + "}}");
        await ApiFixture.AssertProblemAsync(twice, 400, "bad-json");
    }

    [Theory]
    [InlineData("""{"labels":{"rack":"7,room=a"}},"plugs":{}""", "no node has all of its labels")]
    [InlineData("""{"pattern":"n."},"plugs":{"nz":["3","4"]}""", "no node 'nz'")]
    public async Task What_is_said_of_no_node_is_warned_of(string targets, string warning)
    {
        await using ApiFixture api = await StartAsync(new FenceBench());
        using HttpResponseMessage put = await api.SendAsync(HttpMethod.Put, Path, """{"who":"ann","device":{"agent":"fake","parameters":{"address":"x"},"targets":""" + targets + "}}");
        Assert.Contains((await ApiFixture.JsonAsync(put)).GetProperty("warnings").EnumerateArray(), each => each.GetString()!.Contains(warning, StringComparison.Ordinal));
    }

    private static Task<ApiFixture> StartAsync(FenceBench bench) => ApiFixture.StartAsync(fencing: bench.Engine);

    private static string Body(string parameters) =>
        """{"who":"ann","device":{"agent":"fake","targets":{"names":["n2"]},"parameters":{""" + parameters + "}}}";

    private static Task<HttpResponseMessage> SendAsync(ApiFixture api, HttpMethod method, string body, (string Name, string Value) header, string path = Path)
    {
        var request = new HttpRequestMessage(method, path) { Content = new StringContent(body, Encoding.UTF8, "application/json") };
        request.Headers.TryAddWithoutValidation(header.Name, header.Value);
        return api.Client.SendAsync(request);
    }
}
