using System.Text.Json;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Server.Tests;

/// <summary>Real daemons, with all their instruments, in a cluster whose other nodes are listed but never started.</summary>
[Tier(Tier.Full)]
public sealed class LargeDaemonTests
{
    [Fact]
    public async Task A_learner_exports_no_series_about_other_learners_and_the_leader_does()
    {
        await using var nodes = new ProcessNodes(4) { Extra = "timing: { profile: wan }\nquorum: { votersWanted: 3 }" };
        await nodes.StartAsync(0, 1, 2, 3);
        await nodes.AllUpAsync(0);
        JsonElement view = await nodes.UntilAsync(0, "a learner", now => Learner(now) >= 0 && ProcessNodes.Leader(now) >= 0);
        (int leader, int learner, int size) = (ProcessNodes.Leader(view), Learner(view), 4);

        await GrowAsync(32);
        Assert.Contains("\"extra32\"", await nodes.GetAsync(learner, "/metrics"), StringComparison.Ordinal);

        await GrowAsync(40);
        Assert.DoesNotContain("\"extra", await nodes.GetAsync(learner, "/metrics"), StringComparison.Ordinal);
        Assert.Contains("\"extra40\"", await nodes.GetAsync(leader, "/metrics"), StringComparison.Ordinal);
        Assert.Contains("each of 36 nodes has never", await nodes.GetAsync(learner, "/v1/cluster"), StringComparison.Ordinal);

        async Task GrowAsync(int wanted)
        {
            int port = FreePorts.Take();
            while (size < wanted)
            {
                size++;
                using HttpResponseMessage added = await nodes.PostAsync(
                    leader,
                    "/v1/nodes",
                    $$"""{"who":"ada","name":"extra{{size}}","addresses":["127.1.0.{{size}}:{{port}}"]}""");
                added.EnsureSuccessStatusCode();
            }

            await nodes.UntilAsync(learner, "all nodes are listed", now => now.GetProperty("nodes").GetArrayLength() == wanted);
        }
    }

    private static int Learner(JsonElement view) =>
        view.GetProperty("nodes").EnumerateArray().ToList().FindIndex(node => !node.GetProperty("voting").GetBoolean());
}
