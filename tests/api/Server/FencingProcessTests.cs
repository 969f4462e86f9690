using System.Net;
using System.Text.Json;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Server.Tests;

/// <summary>Real daemons with fence devices of the cluster: configured while they run, probed, planned, used; and nothing of a secret anywhere.</summary>
public sealed class FencingProcessTests : IDisposable
{
    // Not what any log or test prints by itself.
    private const string BmcSecret = "Qz7planted";
    private const string AgentSecret = "Xw9planted-for-the-agent";
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Tier(Tier.Full)]
    [Fact]
    public async Task A_fencing_run_does_what_the_plan_said_and_leaks_no_secret()
    {
        Assert.SkipUnless(IpmiSimProcess.Installed, Programs.Missing("ipmi_sim"));
        await using IpmiSimProcess bmc = await IpmiSimProcess.StartAsync(new IpmiSimOptions { User = "fencer", Password = BmcSecret });
        string agent = WriteAgent();
        await using var nodes = new ProcessNodes(3) { LogLevel = "trace", Extra = ProcessNodes.WanWithoutTolerance };
        File.WriteAllText(Path.Combine(nodes.Folder, "bmc.secret"), BmcSecret + "\n");
        File.WriteAllText(Path.Combine(nodes.Folder, "agent.secret"), AgentSecret + "\n");
        foreach (string file in new[] { "bmc.secret", "agent.secret" })
        {
            File.SetUnixFileMode(Path.Combine(nodes.Folder, file), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }

        await nodes.StartAsync(0, 1, 2);
        await nodes.AllUpAsync(0);
        await Eventually.Holds(
            async () => JsonElement.Parse(await nodes.GetAsync(0, "/v1/cluster")).GetProperty("featureLevel").GetInt32() >= 4, "the cluster to reach the level of fence devices");

        // What fails first, then two at once of which both must succeed.
        await PutAsync(nodes, "broken", Device("exec", 1, ("agent", agent), ("password", "file:agent.secret"), ("stubborn", "1")));
        await PutAsync(nodes, "switch", Device("exec", 2, ("agent", agent), ("password", "file:agent.secret")));
        await PutAsync(nodes, "bmc", Device("ipmi", 2, ("address", "127.0.0.1"), ("port", $"{bmc.Port}"), ("user", "fencer"), ("password", "file:bmc.secret")));
        using HttpResponseMessage clear = await nodes.PutAsync(0, "/v1/fencing/devices/clear", Body(Device("ipmi", 1, ("address", "x"), ("user", "u"), ("password", BmcSecret))));
        Assert.Equal(HttpStatusCode.BadRequest, clear.StatusCode);
        string refusal = await clear.Content.ReadAsStringAsync();
        Assert.DoesNotContain(BmcSecret, refusal, StringComparison.Ordinal);

        string readiness = "";
        await Eventually.Holds(
            async () =>
            {
                readiness = await nodes.GetAsync(0, "/v1/fencing/readiness");
                return JsonElement.Parse(readiness).GetProperty("nodes")[2].GetProperty("readiness").GetString() == "ready";
            },
            "n3 to be ready to be fenced by the first level from two members",
            () => readiness);

        await using var hunt = new SecretHunt(BmcSecret, AgentSecret);
        JsonElement plan = JsonElement.Parse(await nodes.GetAsync(0, "/v1/nodes/n3/fence-plan?kind=reboot"));
        ulong life = JsonElement.Parse(await nodes.GetAsync(0, "/v1/nodes/n3")).GetProperty("incarnation").GetUInt64();
        nodes[2].Crash();
        JsonElement operation = default;
        await Eventually.Holds(
            async () =>
            {
                JsonElement operations = JsonElement.Parse(await nodes.GetAsync(0, "/v1/fencing/operations")).GetProperty("operations");
                operation = operations.EnumerateArray().FirstOrDefault(each => each.GetProperty("incarnation").GetUInt64() == life);
                return operation.ValueKind == JsonValueKind.Object && operation.GetProperty("phase").GetString() == "closed";
            },
            "the operation to end",
            () => operation.ValueKind == JsonValueKind.Undefined ? "none was opened" : operation.GetRawText());

        Assert.True(operation.GetProperty("evidence").GetString() == "observed-off", operation.GetRawText());
        string[] done = [.. operation.GetProperty("attempts").EnumerateArray().Select(attempt => Step(attempt))];
        string[] said = [.. plan.GetProperty("steps").EnumerateArray().Select(Step), Step(plan.GetProperty("then")[1])];
        Assert.Equal(said, done);
        Assert.Equal("still-on", operation.GetProperty("attempts")[0].GetProperty("failure").GetString());

        Assert.True(hunt.Saw("fence_planted"), "no agent was seen at work");
        Assert.Contains("cluster_fence_path_sound", await nodes.GetAsync(0, "/metrics"), StringComparison.Ordinal);
        await hunt.RequireNoneAsync(nodes, "bmc");
    }

    private static string Step(JsonElement step) =>
        $"{step.GetProperty("action").GetString()} at level {step.GetProperty("level").GetInt32()} by {string.Join('+', step.GetProperty("devices").EnumerateArray().Select(device => device.GetString()))}";

    private static string Body(string device) => """{"who":"ann","device":""" + device + "}";

    private static string Device(string agent, int level, params (string Name, string Value)[] parameters) => AnyJson.Of(new
    {
        agent,
        level,
        offTimeoutMs = 60_000, // an attempt ends when the agent has said how it went, however long this machine takes to start processes
        targets = new { names = new[] { "n3" } },
        parameters = parameters.ToDictionary(parameter => parameter.Name, parameter => parameter.Value),
    });

    private static async Task PutAsync(ProcessNodes nodes, string name, string device)
    {
        using HttpResponseMessage response = await nodes.PutAsync(0, $"/v1/fencing/devices/{name}", Body(device));
        Assert.True(response.StatusCode == HttpStatusCode.Created, await response.Content.ReadAsStringAsync());
    }

    /// <summary>
    /// An agent of the fence_* kind that keeps its power state in a file, and takes its time, so that the hunt sees it. It insists on its password. When stubborn it
    /// says itself, as real ones do, that the target stayed on.
    /// </summary>
    private string WriteAgent()
    {
        string state = _folder["power"];
        File.WriteAllText(state, "on");
        return _folder.Script("fence_planted", $"""
            #!/bin/sh
            input=$(cat)
            value() {ValueFunction}
            action=$(value action)
            case "$action" in
              metadata)
                echo '<?xml version="1.0" ?><resource-agent name="fence_planted" shortdesc="A planted agent"><longdesc>For a test.</longdesc><parameters>'
                echo '<parameter name="plug"><content type="string"/><shortdesc lang="en">The plug.</shortdesc></parameter>'
                echo '<parameter name="password"><content type="string"/><shortdesc lang="en">The password.</shortdesc></parameter>'
                echo '<parameter name="stubborn"><content type="string"/><shortdesc lang="en">Stays on.</shortdesc></parameter>'
                echo '</parameters><actions><action name="on"/><action name="off"/><action name="reboot"/><action name="status"/><action name="monitor"/><action name="list"/></actions></resource-agent>'
                exit 0 ;;
            esac
            [ "$(value password)" = "{AgentSecret}" ] || exit 3
            sleep 0.1
            case "$action" in
              off) sleep 0.4
                [ "$(value stubborn)" != 1 ] || {StaysOn}
                echo off > {state}; exit 0 ;;
              on) echo on > {state}; exit 0 ;;
              status) [ "$(cat {state})" = on ] && exit 0; exit 2 ;;
              monitor) exit 0 ;;
            esac
            exit 1
            """);
    }

    private const string StaysOn = "{ echo 'Failed: Timed out waiting to power OFF' >&2; exit 7; }";
    private const string ValueFunction = """{ printf '%s\n' "$input" | sed -n "s/^$1=//p" | tail -n 1; }""";
}
