using Cluster.Client;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime.Tests.Support;

namespace Cluster.Runtime.Tests;

/// <summary>Linearizable looks at a node's state.</summary>
[Tier(Tier.Default)]
public class CatchUpTests
{
    protected virtual ConsensusEngine Engine => ConsensusEngine.BuiltIn;

    [Fact]
    public async Task A_follower_that_has_caught_up_knows_what_was_acknowledged_elsewhere_before()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(engine: Engine);
        TestNode leader = await cluster.LeaderAsync();
        TestNode follower = cluster.Nodes.First(node => node != leader);
        for (uint round = 1; round <= 50; round++)
        {
            CommandOutcome done = await Eventually.Ends(
                leader.Runtime.SubmitAsync(new Command { GroupAck = new GroupAck { Group = "none", Generation = round, Member = 1 } }, CancellationToken.None), "a command");
            await Eventually.Ends(follower.Runtime.CatchUpAsync(CancellationToken.None), "the follower to catch up");
            ulong applied = await follower.Runtime.ReadAsync((node, _) => node.State.AppliedIndex.Value, CancellationToken.None);
            Assert.True(applied >= done.Index, $"the follower stands at {applied}, and {done.Index} was acknowledged before it was asked");
        }
    }

    [Fact]
    public async Task Without_a_majority_only_the_caller_ends_the_waiting_and_the_next_quorum_is_counted_anew()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(engine: Engine);
        NodeRuntime survivor = cluster[1].Runtime;
        Assert.True(survivor.Status.QuorateSince <= BootTime.Now);
        await cluster[2].KillAsync();
        await cluster[3].KillAsync();
        await Eventually.Holds(() => survivor.Status.QuorateSince == MonotonicTime.DistantFuture, "n1 to have no quorum");
        using var limit = new CancellationTokenSource(TimeSpan.FromMilliseconds(300));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => survivor.CatchUpAsync(limit.Token));
        Assert.True(survivor.Status.LeaderSeenAt > MonotonicTime.DistantPast);

        MonotonicTime alone = BootTime.Now;
        await cluster[2].StartAsync();
        await Eventually.Holds(() => survivor.IsQuorate && survivor.Status.QuorateSince <= BootTime.Now, "n1 to have a quorum again");
        Assert.True(survivor.Status.QuorateSince > alone, "a quorum that was lost counts for the present one");
    }
}
