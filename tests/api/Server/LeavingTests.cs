using System.Net;
using System.Text.Json;
using Cluster.Api.Server.Tests.Support;
using Cluster.Membership;

namespace Cluster.Api.Server.Tests;

/// <summary>Real daemons that an operator asks to leave.</summary>
[Tier(Tier.Default)]
public sealed class LeavingTests
{
    [Tier(Tier.Full)]
    [Fact]
    public async Task Of_two_of_three_that_are_asked_to_leave_at_the_same_moment_one_stays()
    {
        await using var nodes = new ProcessNodes(3) { Extra = "timing: wan" };
        await nodes.StartAsync(0, 1, 2);
        await nodes.UntilAsync(0, "the newest feature level", now => now.GetProperty("featureLevel").GetUInt32() == FeatureLevels.Understood);
        for (int round = 0; round < 3; round++)
        {
            int leader = ProcessNodes.Leader(await nodes.UntilAsync(0, "one leads", now => ProcessNodes.Leader(now) >= 0));
            int[] asked = [(leader + 1) % 3, (leader + 2) % 3];
            foreach (int at in asked)
            {
                // A first request is slow, and the two would not meet.
                await nodes.AllUpAsync(at);
                await LeaveAsync(nodes, at, "?dryRun=true");
            }

            (HttpStatusCode Status, string Body)[] answers = await Task.WhenAll(asked.Select(at => LeaveAsync(nodes, at)));

            Assert.Equal([HttpStatusCode.Accepted, HttpStatusCode.Conflict], answers.Select(answer => answer.Status).Order());
            int gone = Array.FindIndex(answers, answer => answer.Status == HttpStatusCode.Accepted);
            Assert.Contains("--force", answers[1 - gone].Body, StringComparison.Ordinal);
            Assert.Equal(0, (await nodes[asked[gone]].EndAsync()).Code);
            await nodes.GetAsync(asked[1 - gone], "/v1/cluster?consistency=linearizable");
            await nodes.StartAsync(asked[gone]);
            await nodes.AllUpAsync(asked[gone]);
        }
    }

    [Fact]
    public async Task Drained_nodes_give_their_votes_up_before_they_end_so_the_last_one_keeps_a_quorum()
    {
        await using var nodes = new ProcessNodes(3) { Hosted = [0, 1], Extra = "timing: wan" };
        await nodes.StartAsync(0, 1, 2);
        await nodes.UntilAsync(0, "the newest feature level", now => now.GetProperty("featureLevel").GetUInt32() == FeatureLevels.Understood);
        await nodes.AllUpAsync(2);
        for (int at = 2; at > 0; at--)
        {
            await nodes.UntilAsync(at, "a quorum", now => IsQuorateWith(now, votes: 3));
            using HttpResponseMessage drained = await nodes.PostAsync(at, $"/v1/nodes/n{at + 1}/drain", """{"who":"Ada"}""");
            drained.EnsureSuccessStatusCode();

            Assert.Equal(HttpStatusCode.Accepted, (await LeaveAsync(nodes, at)).Status);
            await nodes.LeftAsync(at);
        }

        await nodes.UntilAsync(0, "it decides alone", now => IsQuorateWith(now, votes: 1));
    }

    private static bool IsQuorateWith(JsonElement cluster, int votes) =>
        cluster.GetProperty("quorum") is var quorum && quorum.GetProperty("quorate").GetBoolean() && quorum.GetProperty("votes").GetInt32() == votes;

    private static async Task<(HttpStatusCode Status, string Body)> LeaveAsync(ProcessNodes nodes, int at, string query = "")
    {
        using HttpResponseMessage answer = await nodes.PostAsync(at, $"/v1/nodes/n{at + 1}/leave{query}", """{"who":"Ada"}""");
        return (answer.StatusCode, await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken));
    }
}
