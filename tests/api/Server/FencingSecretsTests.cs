using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cluster.Api.Server.Tests.Support;
using Cluster.Tests.BmcSimulator;
using Cluster.Tests.HttpSimulator;
using Cluster.Tests.KubernetesSimulator;
using Cluster.Tests.RedfishSimulator;
using Microsoft.AspNetCore.Http;

namespace Cluster.Api.Server.Tests;

/// <summary>
/// Real daemons fence a node by one level with a device of each kind that is given a secret and that <see cref="FencingProcessTests"/> does not use; nothing of a secret anywhere but where
/// an agent's own interface demands it.
/// </summary>
[Tier(Tier.Default)]
public sealed class FencingSecretsTests : IDisposable
{
    private const string Machine = "38947555-7742-3448-3784-823347823834";

    // Not what any log or test prints by itself.
    private const string HookSecret = "Jk4planted-for-the-web-service";
    private const string RedfishSecret = "Vb8planted-for-redfish";
    private const string TokenSecret = "Lm2planted.for.kubernetes";
    private const string PlugInSecret = "Rt6planted-for-the-plug-in";
    private readonly TemporaryFolder _folder = new();
    private bool _hookIsOn = true;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task No_agent_that_is_given_a_secret_leaks_it_while_it_fences()
    {
        await using SmallHttpServer hook = await SmallHttpServer.StartAsync(AnswerAsync);
        await using SimulatedRedfish redfish = await SimulatedRedfish.StartAsync(new SimulatorOptions
        {
            Users = [new RedfishUser("fencer", RedfishSecret)],
            Systems = [new SimulatedSystem("1", new MemoryPowerSwitch(on: true)) { Uuid = Machine }],
        });
        await using SimulatedApiServer kubernetes = await SimulatedApiServer.StartAsync();
        kubernetes.Token = TokenSecret;
        kubernetes.AddNode("n3", Machine);
        kubernetes.AddPod("n3", "db-0", "StatefulSet");
        kubernetes.AddAttachment("n3", "csi-aaa");

        // Each node says whose machine it is, so that it does not matter on which one this runs.
        // The node is left off, so that the devices keep the state that is asserted below.
        await using var nodes = new ProcessNodes(3)
        {
            LogLevel = "trace",
            Extra = ProcessNodes.WanWithoutTolerance,
            ExtraOf = at => $"fencing: {{ onDown: off, identities: [\"{(at == 2 ? Machine : $"4c4c4544-0034-5910-8051-b4c04f38000{at}")}\"] }}",
        };
        foreach ((string name, string secret) in new[] { ("hook", HookSecret), ("redfish", RedfishSecret), ("token", TokenSecret), ("plug-in", PlugInSecret) })
        {
            string file = Path.Combine(nodes.Folder, $"{name}.secret");
            File.WriteAllText(file, secret + "\n");
            File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }

        await nodes.StartAsync(0, 1, 2);
        await nodes.AllUpAsync(0);
        await nodes.UntilAsync(0, "the cluster has reached the level of fence devices", cluster => cluster.GetProperty("featureLevel").GetInt32() >= 4);
        await PutAsync(nodes, "hook", "webhook", ("url", $"{hook.Address}fence"), ("secret", "file:hook.secret"), ("pollMs", "50"));
        await PutAsync(nodes, "redfish", "redfish", ("address", "127.0.0.1"), ("port", $"{redfish.Port}"), ("user", "fencer"), ("password", "file:redfish.secret"), ("tls", "plain"));
        await PutAsync(
            nodes, "api", "kubernetes", ("server", $"{kubernetes.Address}"), ("fingerprint", kubernetes.Fingerprint), ("token", "file:token.secret"), ("evidence", "volumes-detached"),
            ("cuttingDrivers", "csi.example"), ("pollMs", "50"));
        await PutAsync(
            nodes, "plug-in", "stonith", ("plugin", WritePlugIn()), ("hostlist", "n3"), ("community", "file:plug-in.secret"), ("verify.agent", WriteVerifier()));
        await Eventually.Holds(
            async () => (await nodes.GetAsync(0, "/v1/fencing/operations")).Contains("\"unfenced\"", StringComparison.Ordinal),
            "n3 to be unfenced");

        await using var hunt = new SecretHunt(HookSecret, RedfishSecret, TokenSecret, PlugInSecret) { MayBeBeside = "hostlist=n3" };
        ulong life = JsonElement.Parse(await nodes.GetAsync(0, "/v1/nodes/n3")).GetProperty("incarnation").GetUInt64();
        File.WriteAllText(_folder["unseen"], "");
        nodes[2].Crash();
        await Eventually.Holds(() => hunt.Saw("planted-plug-in"), "a plug-in to be seen at work");
        File.Delete(_folder["unseen"]);
        JsonElement attempt = default;
        await Eventually.Holds(
            async () =>
            {
                JsonElement operations = JsonElement.Parse(await nodes.GetAsync(0, "/v1/fencing/operations")).GetProperty("operations");
                attempt = operations.EnumerateArray().Where(each => each.GetProperty("incarnation").GetUInt64() == life)
                    .SelectMany(each => each.GetProperty("attempts").EnumerateArray()).LastOrDefault(each => each.GetProperty("action").GetString() == "off");
                return attempt.ValueKind == JsonValueKind.Object && attempt.GetProperty("state").GetString() == "succeeded";
            },
            "all devices to have stopped the node",
            () => attempt.ValueKind == JsonValueKind.Undefined ? "no attempt was begun" : attempt.GetRawText());

        // All were at work, each with its secret.
        Assert.Equal(4, attempt.GetProperty("devices").GetArrayLength());
        Assert.False(_hookIsOn);
        Assert.Contains(redfish.Orders, order => order.Contains("Off", StringComparison.Ordinal));
        Assert.True(kubernetes.IsTainted("n3"));
        Assert.Equal("off", File.ReadAllText(_folder["power"]).Trim());
        await hunt.RequireNoneAsync(nodes, "hook");
    }

    private static async Task PutAsync(ProcessNodes nodes, string name, string agent, params (string Name, string Value)[] parameters)
    {
        string body = AnyJson.Of(new
        {
            who = "ann",
            device = new { agent, level = 1, offTimeoutMs = 15_000, targets = new { names = new[] { "n3" } }, parameters = parameters.ToDictionary(parameter => parameter.Name, parameter => parameter.Value) },
        });
        using HttpResponseMessage response = await nodes.PutAsync(0, $"/v1/fencing/devices/{name}", body);
        Assert.True(response.StatusCode == HttpStatusCode.Created, await response.Content.ReadAsStringAsync());
    }

    /// <summary>The operator's web service: it does as it is told. That it checks signatures is another test's affair.</summary>
    private async Task AnswerAsync(HttpContext http)
    {
        JsonNode request = (await JsonNode.ParseAsync(http.Request.Body))!;
        string action = (string)request["action"]!;
        _hookIsOn = action is "off" or "on" ? action == "on" : _hookIsOn;
        http.Response.ContentType = "application/json";
        await http.Response.WriteAsync(new JsonObject
        {
            ["id"] = (string)request["id"]!,
            ["target"] = (string)request["target"]!,
            ["power"] = _hookIsOn ? "on" : "off",
            ["detail"] = "as you wish",
        }.ToJsonString());
    }

    /// <summary>An external plug-in that insists on its secret, and takes its time, so that the hunt sees it.</summary>
    private string WritePlugIn() => _folder.Script("planted-plug-in", $"""
        #!/bin/sh
        case $1 in
        getconfignames) echo "hostlist community"; exit 0 ;;
        gethosts) echo "$hostlist"; exit 0 ;;
        esac
        [ "$community" = "{PlugInSecret}" ] || exit 1
        while sleep 0.3; [ -e {_folder["unseen"]} ]; do :; done
        case $1 in
        off|on) echo $1 > {_folder["power"]} ;;
        esac
        exit 0
        """);

    private string WriteVerifier() => _folder.Script("fence_eye", $"""
        #!/bin/sh
        case $(cat) in
        *action=metadata*) echo '<resource-agent name="fence_eye"><parameters><parameter name="plug"/></parameters><actions><action name="off"/><action name="reboot"/><action name="status"/></actions></resource-agent>' ;;
        *action=status*) [ "$(cat {_folder["power"]} 2>/dev/null)" = off ] && exit 2; exit 0 ;;
        *) exit 1 ;;
        esac
        """);
}
