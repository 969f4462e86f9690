using Cluster.Integration.Tests.Release;
using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests;

/// <summary>A real lockd whose clients use a new lock space for each job.</summary>
public sealed class ManySpacesTests
{
    [Tier(Tier.Full)]
    [Fact]
    public async Task More_names_than_a_cluster_can_list_are_served_and_a_forgotten_one_returns_with_a_greater_token()
    {
        await using RunningCluster cluster = await RunningCluster.StartAsync(each => each with { WithFenceDevices = false });
        NodeDefinition node = cluster.Nodes[0];
        await cluster.UntilAsync("feature level 12", [node], seen => seen.FeatureLevel >= 12);
        await using Service lockd = Service.On(node, node.Lockd());
        await lockd.ReadyAsync();
        FencingToken first = await UseAsync("first");

        foreach (int[] jobs in Enumerable.Range(0, 4800).Chunk(8))
        {
            await Eventually.Ends(Task.WhenAll(jobs.Select(job => UseAsync($"job-{job}"))), $"job {jobs[0]}", () => lockd.Tail);
        }

        await cluster.UntilAsync("the first name is forgotten", [node], seen => seen.Groups.All(group => group.Name != "first"));
        Promise.Kept(await UseAsync("first") > first, "a token has not grown");

        async Task<FencingToken> UseAsync(string space)
        {
            await using LockdClient client = await LockdClient.ConnectAsync(node.LockdSocket, space);
            await using HeldLock held = await client.LockAsync("r", LockMode.EX);
            return held.Token;
        }
    }
}
