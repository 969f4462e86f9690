using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Cluster.Membership.Protocol;
using Cluster.Tests.BmcSimulator;
using Cluster.Tests.HttpSimulator;
using Cluster.Tests.RedfishSimulator;
using Microsoft.AspNetCore.Http;

namespace Cluster.Api.Server.Tests.Racks;

/// <summary>
/// A simulated device of each agent that switches power, configured for n3 and wired to whatever a test chooses.
/// </summary>
internal static class RackDevices
{
    private const string Password = "a-password-20-bytes!";

    public static FenceDeviceConfig Config(string agent, params (string Name, object Value)[] parameters) => new()
    {
        Name = "device",
        Agent = agent,
        Level = 1,
        ProbeEveryMs = 1000,
        Targets = new TargetSelector { Names = { "n3" } },
        Parameters =
        {
            parameters.OrderBy(each => each.Name, StringComparer.Ordinal).Select(each =>
                new DeviceParameter { Name = each.Name, Value = Convert.ToString(each.Value, CultureInfo.InvariantCulture) }),
        },
    };

    public static string Secret(Rack rack, string value = Password)
    {
        File.WriteAllText(rack.Folder["secret"], value);
        File.SetUnixFileMode(rack.Folder["secret"], UnixFileMode.UserRead | UnixFileMode.UserWrite);
        return "file:secret";
    }

    public static FenceDeviceConfig Ipmi(Rack rack, IPowerSwitch power, Guid uuid)
    {
        var bmc = new SimulatedBmc(
            new BmcOptions { Users = [new BmcUser("fencer", Password)], Power = power, Guid = uuid.ToByteArray() });
        rack.AtEnd(bmc.DisposeAsync);
        return Config("ipmi", ("address", "127.0.0.1"), ("port", bmc.Port), ("user", "fencer"), ("password", Secret(rack)));
    }

    public static async Task<FenceDeviceConfig> RedfishAsync(Rack rack, IPowerSwitch power, Guid uuid)
    {
        var certificate = SimulatorCertificate.SelfSigned("bmc");
        SimulatedRedfish bmc = await SimulatedRedfish.StartAsync(new SimulatorOptions
        {
            Certificate = certificate,
            Users = [new RedfishUser("fencer", Password)],
            Systems = [new SimulatedSystem("1", power) { Uuid = uuid.ToString() }],
        });
        rack.AtEnd(bmc.DisposeAsync);
        return Config(
            "redfish",
            ("address", "127.0.0.1"),
            ("port", bmc.Port),
            ("user", "fencer"),
            ("password", Secret(rack)),
            ("fingerprint", Convert.ToHexString(SHA256.HashData(certificate.RawData))));
    }

    /// <param name="rack">The rack.</param>
    /// <param name="outlet">By plug, what it feeds; the plug is empty where the device names none.</param>
    public static async Task<FenceDeviceConfig> WebhookAsync(Rack rack, Func<string, IPowerSwitch> outlet)
    {
        SmallHttpServer server = await SmallHttpServer.StartAsync(async context =>
        {
            JsonNode asked = (await JsonNode.ParseAsync(context.Request.Body))!;
            IPowerSwitch[] supplies =
                [.. asked["plugs"]!.AsArray().Select(plug => (string)plug!).DefaultIfEmpty("").Select(outlet)];
            Array.ForEach(supplies, supply => Obey(supply, (string)asked["action"]!));
            var answer = new JsonObject
            {
                ["id"] = (string?)asked["id"],
                ["target"] = (string?)asked["target"],
                ["power"] = supplies.Any(supply => supply.IsOn()) ? "on" : "off",
            };
            await context.Response.WriteAsync(answer.ToJsonString());
        });
        rack.AtEnd(server.DisposeAsync);
        return Config("webhook", ("url", server.Address), ("secret", Secret(rack)), ("pollMs", 100));
    }

    /// <param name="rack">The rack.</param>
    /// <param name="power">What it switches.</param>
    /// <param name="afterOff">What the program does after the first off that it really carries out.</param>
    public static async Task<FenceDeviceConfig> ExecAsync(Rack rack, IPowerSwitch power, string afterOff = ":") =>
        Config("exec", ("agent", await FenceProgramAsync(rack, power, afterOff)));

    public static async Task<FenceDeviceConfig> StonithAsync(Rack rack, IPowerSwitch power)
    {
        string plugIn = rack.Folder.Script("switch", $"""
            #!/bin/bash
            {await AskFunctionAsync(rack, power)}
            case "$1" in
            gethosts) echo n3 ;;
            getinfo-devname) echo switch ;;
            getconfignames) echo hostlist ;;
            off|on) ask "$1" > /dev/null ;;
            esac
            """);
        return Config(
            "stonith", ("plugin", plugIn), ("hostlist", "n3"), ("verify.agent", await FenceProgramAsync(rack, power, ":")));
    }

    private static async Task<string> FenceProgramAsync(Rack rack, IPowerSwitch power, string afterOff) =>
        rack.Folder.Script("fence_apc", $"""
            #!/bin/bash
            {await AskFunctionAsync(rack, power)}
            case $(sed -n 's/^action=//p' | tail -n 1) in
            metadata) echo '<resource-agent name="fence_apc"><parameters><parameter name="plug"/></parameters><actions>
                <action name="on"/><action name="off"/><action name="reboot"/><action name="status"/>
                </actions></resource-agent>' ;;
            off) [ "$(ask status)" = off ] && exit 0; ask off > /dev/null; {afterOff} ;;
            on) ask on > /dev/null ;;
            status) [ "$(ask status)" = on ] || exit 2 ;;
            esac
            """);

    /// <summary>A bash function that gives a switch an order and prints its state.</summary>
    private static async Task<string> AskFunctionAsync(Rack rack, IPowerSwitch power)
    {
        SmallHttpServer server = await SmallHttpServer.StartAsync(context =>
        {
            Obey(power, context.Request.Path.Value![1..]);
            return context.Response.WriteAsync(power.IsOn() ? "on" : "off");
        });
        rack.AtEnd(server.DisposeAsync);
        return $$"""
            ask() {
                exec 3<>/dev/tcp/127.0.0.1/{{server.Address.Port}}
                printf 'GET /%s HTTP/1.0\r\n\r\n' "$1" >&3
                tail -n 1 <&3
            }
            """;
    }

    private static void Obey(IPowerSwitch power, string action)
    {
        if (action is "on" or "off")
        {
            power.Set(action == "on");
        }
    }
}
