using System.Net;
using System.Text.Json;
using Cluster.Api.Server.Tests.FenceNames;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Server.Tests;

/// <summary>Real daemons and real BMCs whose addresses are exchanged in the configuration of the devices.</summary>
public sealed class SwappedBmcTests
{
    private const string GuidOfN2 = "6f1a2b3c-0d4e-4f5a-8b6c-7d8e9fa0b102";
    private const string GuidOfN3 = "6f1a2b3c-0d4e-4f5a-8b6c-7d8e9fa0b103";

    [Tier(Tier.Full)]
    [Fact]
    public async Task Two_exchanged_addresses_are_found_before_any_fence_and_no_wrong_machine_is_switched_off()
    {
        Assert.SkipUnless(IpmiSimProcess.Installed, Programs.Missing("ipmi_sim"));
        await using IpmiSimProcess two = await IpmiSimProcess.StartAsync(new IpmiSimOptions { Guid = Digits(GuidOfN2) });
        await using IpmiSimProcess three = await IpmiSimProcess.StartAsync(new IpmiSimOptions { Guid = Digits(GuidOfN3) });
        await using var nodes = new ProcessNodes(3)
        {
            Extra = ProcessNodes.WanWithoutTolerance,
            ExtraOf = at => at switch { 1 => $"fencing: {{ identities: [{GuidOfN2}] }}", 2 => $"fencing: {{ identities: [{GuidOfN3}] }}", _ => "" },
        };
        File.WriteAllText(Path.Combine(nodes.Folder, "bmc.secret"), "s3cret");
        File.SetUnixFileMode(Path.Combine(nodes.Folder, "bmc.secret"), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        await FencingNodes.StartAsync(nodes);
        await PutAsync(nodes, "n2", three.Port);
        await PutAsync(nodes, "n3", two.Port);

        JsonElement[] found = await ReadinessAsync(nodes, "not-ready");
        AssertSaysWhose(found[0], "n2", "n3");
        AssertSaysWhose(found[1], "n3", "n2");

        // An operator does not look, and asks for it all the same.
        using HttpResponseMessage asked = await nodes.PostAsync(0, "/v1/nodes/n3/fence", """{"reason":"a test","kind":"off"}""");
        string url = (await ApiFixture.JsonAsync(asked)).GetProperty("url").GetString()!;
        JsonElement refused = await AttemptAsync(nodes, url);
        Assert.Equal("wrong-target", refused.GetProperty("failure").GetString());
        Assert.Contains("belongs to n2", refused.GetProperty("detail").GetString(), StringComparison.Ordinal);
        Assert.Contains("No command was sent to it", refused.GetProperty("detail").GetString(), StringComparison.Ordinal);
        Assert.True(two.PowerIsOn && three.PowerIsOn, "a machine was switched off");

        // Put right, the operation that is still open ends by itself. The simulated BMC stops no process.
        nodes[2].Crash();
        await PutAsync(nodes, "n2", two.Port);
        await PutAsync(nodes, "n3", three.Port);
        JsonElement operation = await FencingNodes.ClosedAsync(nodes, url);
        Assert.Equal("observed-off", operation.GetProperty("evidence").GetString());
        Assert.True(two.PowerIsOn && !three.PowerIsOn, "the wrong machine was switched off");
    }

    private static void AssertSaysWhose(JsonElement node, string target, string owner)
    {
        Assert.Equal(target, node.GetProperty("node").GetString());
        Assert.NotEmpty(node.GetProperty("paths").EnumerateArray());
        foreach (JsonElement path in node.GetProperty("paths").EnumerateArray())
        {
            Assert.Equal((false, "wrong-target"), (path.GetProperty("sound").GetBoolean(), path.GetProperty("failure").GetString()));
            Assert.Contains($"belongs to {owner} ", path.GetProperty("detail").GetString(), StringComparison.Ordinal);
        }
    }

    /// <summary>What is known of n2 and n3 when both are as they should be.</summary>
    private static async Task<JsonElement[]> ReadinessAsync(ProcessNodes nodes, string wanted)
    {
        JsonElement[] both = [];
        await Eventually.Holds(
            async () =>
            {
                both = [.. JsonElement.Parse(await nodes.GetAsync(0, "/v1/fencing/readiness")).GetProperty("nodes").EnumerateArray().Skip(1)];
                return Array.TrueForAll(both, node => node.GetProperty("readiness").GetString() == wanted);
            },
            $"n2 and n3 to be {wanted}",
            () => string.Join('\n', both.Select(node => node.GetRawText())));
        return both;
    }

    /// <summary>The first attempt of an operation, when it has failed.</summary>
    private static async Task<JsonElement> AttemptAsync(ProcessNodes nodes, string url)
    {
        JsonElement attempt = default;
        string seen = "";
        await Eventually.Holds(
            async () =>
            {
                seen = await nodes.GetAsync(0, url);
                attempt = JsonElement.Parse(seen).GetProperty("attempts").EnumerateArray().FirstOrDefault();
                return attempt.ValueKind == JsonValueKind.Object && attempt.GetProperty("state").GetString() == "failed";
            },
            "the first attempt to fail",
            () => seen);
        return attempt;
    }

    private static async Task PutAsync(ProcessNodes nodes, string node, int port)
    {
        string device = AnyJson.Of(new
        {
            agent = "ipmi",
            targets = new { names = new[] { node } },
            parameters = new { address = "127.0.0.1", port = $"{port}", user = "admin", password = "file:bmc.secret" },
        });
        using HttpResponseMessage response = await nodes.PutAsync(0, $"/v1/fencing/devices/bmc-{node}", """{"who":"ann","device":""" + device + "}");
        Assert.True(response.StatusCode is HttpStatusCode.Created or HttpStatusCode.OK, await response.Content.ReadAsStringAsync());
    }

    private static string Digits(string guid) => guid.Replace("-", "", StringComparison.Ordinal);
}
