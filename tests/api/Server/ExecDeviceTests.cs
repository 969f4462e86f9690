using System.Net;
using System.Text.Json;
using Cluster.Api.Server.Tests.Support;
using Cluster.Fencing;
using Cluster.Fencing.Driver;
using Cluster.Fencing.Exec;

namespace Cluster.Api.Server.Tests;

/// <summary>What the API checks of a device beyond its agent: timeouts, entries for nodes, and other devices.</summary>
public sealed class ExecDeviceTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly string _agent;

    public ExecDeviceTests() => _agent = _folder.Script("fence_mine", """
        #!/bin/sh
        grep -q action=metadata || exit 0
        echo '<resource-agent name="fence_mine"><parameters>'
        for name in plug ip delay uuid token_file credentials_file; do echo "<parameter name=\"$name\"/>"; done
        echo '</parameters><actions><action name="on"/><action name="off"/>'
        echo '<action name="reboot"/><action name="status"/></actions></resource-agent>'
        """);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_off_timeout_follows_the_agents_delay_unless_it_was_chosen()
    {
        await using ApiFixture api = await StartAsync();
        Assert.Equal(31_000, await OffTimeoutAsync("15", null));
        Assert.Equal(76_000, await OffTimeoutAsync("60", 31_000));
        Assert.Null(await OffTimeoutAsync("0", 76_000));
        Assert.Equal(40_000, await OffTimeoutAsync("15", 40_000));
        await AssertRefusedAsync(api, "pdu", Device("n2", "\"delay\":\"60\"", "\"offTimeoutMs\":40000"), "'delay' is 60 s");

        async Task<long?> OffTimeoutAsync(string delay, long? sent)
        {
            await PutAsync(
                api, "pdu", Device("n2", $"\"delay\":\"{delay}\"", sent is null ? "\"level\":1" : $"\"offTimeoutMs\":{sent}"));
            JsonElement device = (await api.GetAsync("/v1/fencing/devices/pdu")).GetProperty("device");
            return device.TryGetProperty("offTimeoutMs", out JsonElement value) && value.ValueKind == JsonValueKind.Number
                ? value.GetInt64()
                : null;
        }
    }

    [Theory]
    [InlineData(
        "\"ip\":\"a\",\"plug\":\"3\"", "\"ip\":\"a\",\"hostMap\":\"n2:4,03\",\"delay\":\"1\"", "\"ip\":\"b\",\"plug\":\"3\"")]
    [InlineData("\"uuid\":\"abc\"", "\"uuid\":\"ABC\"", "\"uuid\":\"abd\"")]
    public async Task A_second_device_may_not_switch_the_same_thing_for_another_target(string first, string same, string other)
    {
        await using ApiFixture api = await StartAsync();
        await PutAsync(api, "one", Device("n1", first));
        await AssertRefusedAsync(api, "two", Device("n2", same), "as device 'one' does for n1");
        await PutAsync(api, "two", Device("n2", other));
    }

    [Theory]
    [InlineData("\"plugs\":{\"n22\":[\"3\"]}")]
    [InlineData("\"targetDelaysMs\":{\"n22\":1000}")]
    public async Task An_entry_for_no_target_is_refused(string map)
    {
        await using ApiFixture api = await StartAsync();
        await AssertRefusedAsync(api, "pdu", Device("n2", "\"ip\":\"a\"", map), "'n22', which is not among");
        string byLabel = Device("n2", "\"ip\":\"a\"", map)
            .Replace("\"names\":[\"n2\"]", "\"labels\":{\"rack\":\"a\"}", StringComparison.Ordinal);
        await AssertRefusedAsync(api, "pdu", byLabel, "'n22', which is not among");
    }

    [Fact]
    public async Task A_path_is_no_secret()
    {
        await using ApiFixture api = await StartAsync();
        await PutAsync(api, "cloud", Device("n2", "\"token_file\":\"/etc/token\",\"credentials_file\":\"/etc/credentials\""));
        JsonElement parameters =
            (await api.GetAsync("/v1/fencing/devices/cloud")).GetProperty("device").GetProperty("parameters");
        Assert.Equal("/etc/token", parameters.GetProperty("token_file").GetString());
    }

    private static Task<ApiFixture> StartAsync()
    {
        var (registry, secrets) = (new FenceAgentRegistry([new ExecAgentFactory()]), new SecretSource("/"));
        return ApiFixture.StartAsync(fencing: new FenceEngine(registry, secrets, new FenceDeviceSet(registry, secrets)));
    }

    private static async Task PutAsync(ApiFixture api, string name, string body)
    {
        using HttpResponseMessage answer = await api.SendAsync(HttpMethod.Put, $"/v1/fencing/devices/{name}", body);
        Assert.True(
            answer.StatusCode is HttpStatusCode.OK or HttpStatusCode.Created, (await ApiFixture.JsonAsync(answer)).ToString());
    }

    private static async Task AssertRefusedAsync(ApiFixture api, string name, string body, string reason)
    {
        using HttpResponseMessage answer = await api.SendAsync(HttpMethod.Put, $"/v1/fencing/devices/{name}", body);
        JsonElement problem = await ApiFixture.AssertProblemAsync(answer, 400, "invalid-device");
        Assert.Contains(reason, problem.GetProperty("detail").GetString(), StringComparison.Ordinal);
    }

    private string Device(string target, string parameters, string more = "\"level\":1") =>
        $$"""
        {"who":"ann","device":{"agent":"exec:{{_agent}}","targets":{"names":["{{target}}"]},
          "parameters":{ {{parameters}} },{{more}} } }
        """;
}
