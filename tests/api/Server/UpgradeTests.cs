using System.Text.Json;
using Cluster.Api.Server.Tests.Support;
using Cluster.Membership;

namespace Cluster.Api.Server.Tests;

/// <summary>A cluster of the release before this one becomes one of this release, node by node, and nobody who uses it notices.</summary>
[Tier(Tier.Full)]
public sealed class UpgradeTests
{
    [Fact]
    public async Task Nodes_of_the_previous_release_are_replaced_one_at_a_time_and_nobody_is_declared_down()
    {
        using TemporaryFolder folder = new();
        string? previous = await PreviousBuild.MakeAsync(folder);
        Assert.SkipWhen(previous is null, "the previous release is not in this clone's history: clone it whole");
        string present = AppContext.BaseDirectory;
        await using var nodes = new ProcessNodes(3) { Programs = previous };
        await nodes.StartAsync(0, 1, 2);
        await nodes.AllUpAsync(0);
        const int Level = PreviousBuild.FeatureLevel;
        JsonElement before = await nodes.UntilAsync(0, "they use all that they understand", now => now.GetProperty("featureLevel").GetInt32() == Level);
        string position = before.GetProperty("position").GetString()!;

        for (int at = 0; at < 3; at++)
        {
            nodes[at].Terminate();
            Assert.Equal(0, (await nodes[at].EndAsync()).Code);
            nodes.Programs = present;
            await nodes.StartAsync(at);
            JsonElement now = await nodes.AllUpAsync(at);
            if (at < 2)
            {
                // What the oldest of them does not understand is not used yet.
                Assert.Equal(Level, now.GetProperty("featureLevel").GetInt32());
                using HttpResponseMessage change = await nodes.PostAsync(at, $"/v1/nodes/n{at + 1}/maintenance", """{"who":"Ada","on":true}""");
                Assert.True(change.IsSuccessStatusCode, await change.Content.ReadAsStringAsync());
            }
        }

        await nodes.UntilAsync(0, "everything new may be used", now => now.GetProperty("featureLevel").GetUInt32() == FeatureLevels.Understood);
        using JsonDocument events = JsonDocument.Parse(await nodes.GetAsync(0, $"/v1/events?after={position}&limit=500"));
        Assert.DoesNotContain(events.RootElement.GetProperty("events").EnumerateArray(), each => each.GetProperty("type").GetString() is "cluster.node-down" or "cluster.fence-opened");

        if (Level < FeatureLevels.Understood)
        {
            // Too old by now: it says so and harms nobody.
            nodes[2].Terminate();
            await nodes[2].EndAsync();
            using ClusterdProcess old = ClusterdProcess.Start(previous!, new Dictionary<string, string>(), "--config", Path.Combine(nodes.Folder, "n3.yaml"));
            (int code, string error) = await old.EndAsync();
            Assert.NotEqual(0, code);
            Assert.True(error.Contains("feature level", StringComparison.Ordinal), error);
        }
    }
}
