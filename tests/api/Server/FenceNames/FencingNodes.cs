using System.Net;
using System.Text.Json;
using Cluster.Api.Server.Tests.Support;
using Cluster.Membership;

namespace Cluster.Api.Server.Tests.FenceNames;

/// <summary>What tests that fence by real daemons have in common.</summary>
internal static class FencingNodes
{
    /// <summary>Starts three, and waits until the cluster has fence devices.</summary>
    public static async Task StartAsync(ProcessNodes nodes)
    {
        await nodes.StartAsync(0, 1, 2);
        await nodes.AllUpAsync(0);
        await nodes.UntilAsync(0, "the cluster to reach the level of fence devices", cluster => cluster.GetProperty("featureLevel").GetInt32() >= FeatureLevels.Fencing);
    }

    /// <summary>Configures a device for n3.</summary>
    public static async Task PutAsync(ProcessNodes nodes, string name, string agent)
    {
        string device = AnyJson.Of(new { agent = "exec", targets = new { names = new[] { "n3" } }, parameters = new { agent } });
        using HttpResponseMessage response = await nodes.PutAsync(0, $"/v1/fencing/devices/{name}", """{"who":"ann","device":""" + device + "}");
        Assert.True(response.StatusCode == HttpStatusCode.Created, await response.Content.ReadAsStringAsync());
    }

    /// <summary>Waits until an operation is closed.</summary>
    public static async Task<JsonElement> ClosedAsync(ProcessNodes nodes, string url)
    {
        JsonElement operation = default;
        await Eventually.Holds(
            async () =>
            {
                operation = JsonElement.Parse(await nodes.GetAsync(0, url));
                return operation.GetProperty("phase").GetString() == "closed";
            },
            "the operation to end",
            () => operation.GetRawText());
        return operation;
    }
}
