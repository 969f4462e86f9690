using System.Text.Json;
using Cluster.Api.Server.Tests.FenceNames;
using Cluster.Api.Server.Tests.Support;
using Cluster.Fencing.Driver;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Tests;

/// <summary>A node that was cut off, and that nobody has seen stopped, is let in by its own join or by an operator, and never by the end of the operation that cut it off.</summary>
[Tier(Tier.Default)]
public sealed class CutNodeTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_reboot_by_a_device_that_only_cuts_off_ends_with_the_node_cut_off()
    {
        var agent = new FileAgent(_folder, "off on status monitor list");
        await using var nodes = new ProcessNodes(3) { Hosted = [0, 1], Extra = ProcessNodes.WanWithoutTolerance };
        await FencingNodes.StartAsync(nodes);
        await FencingNodes.PutAsync(nodes, "san", agent.Path);
        await Eventually.Holds(
            async () => (await nodes.GetAsync(0, "/v1/fencing/operations")).Contains("\"unfenced\"", StringComparison.Ordinal), "n3 to be unfenced");
        nodes[2].Crash();
        string url = "";
        await Eventually.Holds(
            async () =>
            {
                JsonElement operations = JsonElement.Parse(await nodes.GetAsync(0, "/v1/fencing/operations")).GetProperty("operations");
                url = operations.EnumerateArray().Where(each => each.GetProperty("kind").GetString() == "reboot")
                    .Select(each => each.GetProperty("url").GetString()!).FirstOrDefault("");
                return url.Length > 0;
            },
            "an operation for n3, which went down");
        JsonElement operation = await FencingNodes.ClosedAsync(nodes, url);

        Assert.Equal("reboot", operation.GetProperty("kind").GetString());
        Assert.Equal("fabric-cut", operation.GetProperty("evidence").GetString());
        Assert.Equal("fenced", operation.GetProperty("result").GetString());
        JsonElement on = operation.GetProperty("attempts").EnumerateArray().Last();
        Assert.Equal(("on", "succeeded"), (on.GetProperty("action").GetString(), on.GetProperty("state").GetString()));
        Assert.Contains("not observed off", on.GetProperty("detail").GetString(), StringComparison.Ordinal);
        Assert.Equal(["on", "off"], agent.Orders);
    }

    [Theory]
    [InlineData(FenceKind.Reboot, Evidence.FabricCut, true)]
    [InlineData(FenceKind.Reboot, Evidence.ConfirmedByHuman, true)]
    [InlineData(FenceKind.Reboot, Evidence.None, true)]
    [InlineData(FenceKind.Reboot, Evidence.ObservedOff, false)]
    [InlineData(FenceKind.Reboot, Evidence.SelfFenced, false)]
    [InlineData(FenceKind.On, Evidence.None, false)]
    public void What_was_observed_says_whether_the_target_may_still_run(FenceKind kind, Evidence observed, bool mayRun) =>
        Assert.Equal(mayRun, LedgerWords.MayStillRun(kind, observed));
}
