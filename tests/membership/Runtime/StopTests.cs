using Cluster.Client;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime.Tests.Support;

namespace Cluster.Runtime.Tests;

/// <summary>Lock managers on a node that loses its quorum, or its life, while its daemon runs on.</summary>
[Tier(Tier.Default)]
public class StopTests
{
    protected virtual ConsensusEngine Engine => ConsensusEngine.BuiltIn;

    [Fact]
    public async Task Without_quorum_stays_are_ended_and_with_one_again_the_node_joins_groups_anew_in_the_same_life()
    {
        await using TestCluster cluster = await StartAsync(NoQuorumPolicy.Stop);
        TestNode lonely = cluster[1];
        Member member = await Member.JoinAsync(cluster, lonely, "g");
        await member.ReadyWithAsync(1);
        Incarnation life = lonely.Runtime.Status.Incarnation;

        await Task.WhenAll(cluster[2].KillAsync(), cluster[3].KillAsync());
        await Eventually.Ends(member.Following, "the end of the stay");
        Assert.Contains("had no quorum", Assert.IsType<GroupChange.Ended>(member.Changes()[^1]).Reason, StringComparison.Ordinal);
        Assert.False(member.Client.Lease.IsHeld);
        Assert.Contains(lonely.Log.Lines, line => line.Contains("Removing local processes from their groups", StringComparison.Ordinal));
        Task leaving = member.Stay.LeaveAsync(CancellationToken.None);
        await Task.WhenAll(cluster[2].StartAsync(), cluster[3].StartAsync());

        await Eventually.Ends(leaving, "the farewell to be committed");
        Member again = await Member.JoinAsync(cluster, lonely, "g");
        await again.ReadyWithAsync(1);
        Assert.Equal(life, lonely.Runtime.Status.Incarnation);
        await Eventually.Holds(() => again.Client.Lease.IsHeld, "the lease to be held again");
    }

    [Fact]
    public async Task Where_the_settings_say_freeze_the_stay_goes_on_once_there_is_a_quorum_again()
    {
        await using TestCluster cluster = await StartAsync(NoQuorumPolicy.Freeze);
        TestNode lonely = cluster[1];
        await Eventually.Holds(() => lonely.Runtime.Lease.Current.OverdueAfter is not null, "the newest feature level");
        Member member = await Member.JoinAsync(cluster, lonely, "g");
        await member.ReadyWithAsync(1);

        await Task.WhenAll(cluster[2].KillAsync(), cluster[3].KillAsync());
        await Eventually.Holds(() => member.Client.Lease is { IsHeld: false, IsOverdue: true }, "the lease to be overdue");
        await Task.WhenAll(cluster[2].StartAsync(), cluster[3].StartAsync());

        await Eventually.Holds(() => member.Client.Lease is { IsHeld: true, IsOverdue: false }, "the lease to be held again");
        Assert.DoesNotContain(member.Changes(), change => change is GroupChange.Ended);
    }

    [Fact]
    public async Task A_node_declared_down_while_it_was_paused_stops_its_members_on_waking_and_comes_back_as_a_new_incarnation()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(engine: Engine);
        TestNode paused = cluster.Nodes.First(node => !node.Runtime.Status.Log.IsLeader);
        TestNode witness = cluster.Nodes.First(node => node != paused);

        // Nobody switches it off: a device that claimed to have seen that would be disproved when it wakes.
        foreach (TestNode node in cluster.Nodes)
        {
            node.Driver.Proof = Evidence.SelfFenced;
        }

        Member member = await Member.JoinAsync(cluster, paused, "g");
        await member.ReadyWithAsync(1);
        Incarnation before = paused.Runtime.Status.Incarnation;
        using ManualResetEventSlim wake = new();

        // As with SIGSTOP: nothing of the core runs, and no clock stands still.
        Task<int> pause = paused.Runtime.ReadAsync((_, _) => wake.Wait(TimeSpan.FromMinutes(2)) ? 1 : 0, CancellationToken.None);
        await witness.WaitForEventAsync(each => each.NodeFenced?.Incarnation == before.Value, "the paused node to be declared down and fenced");
        Assert.False(member.Client.Lease.IsHeld);
        Assert.DoesNotContain(member.Changes(), change => change is GroupChange.Ended);
        wake.Set();
        Assert.Equal(1, await pause);

        await Eventually.Ends(member.Following, "the end of the stay");
        Assert.IsType<GroupChange.Ended>(member.Changes()[^1]);
        await Eventually.Holds(() => paused.Runtime.Status.Incarnation.Value > before.Value, "the new incarnation");
        await paused.WaitUntilUpAsync();
        await member.Stay.DisposeAsync();
        await Eventually.Holds(() => member.Client.Lease.IsHeld, "the lease to be usable again");
    }

    [Fact]
    public async Task A_node_that_is_stopped_while_its_join_is_under_way_joins_says_farewell_and_is_not_declared_down()
    {
        using ManualResetEventSlim committing = new(initialState: true);
        await using var cluster = new TestCluster(engine: Engine);
        TestNode hasty = cluster[3];
        foreach (TestNode node in cluster.Nodes.Where(node => node != hasty))
        {
            node.Options = node.Options with { WithEachSync = () => committing.Wait(TimeSpan.FromMinutes(2)) };
        }

        await Task.WhenAll(cluster.Nodes.Select(node => node.StartAsync()));
        await cluster.WaitUntilUpAsync();
        Assert.True(await hasty.StopAsync());
        TestNode leader = await cluster.LeaderAsync();
        await Eventually.Holds(() => leader.Runtime.Status.Log is var log && log.CommitIndex == log.LastIndex, "all to be committed");

        committing.Reset();
        Task<bool> stopping;
        try
        {
            await hasty.StartAsync();
            await Eventually.Holds(() => leader.Runtime.Status.Log is var log && log.CommitIndex < log.LastIndex, "the join to be in the leader's log");
            stopping = hasty.StopAsync();
            await Task.Delay(TimeSpan.FromMilliseconds(200));
            Assert.False(stopping.IsCompleted);
        }
        finally
        {
            committing.Set();
        }

        Assert.True(await Eventually.Ends(stopping, "the farewell"), string.Join('\n', hasty.Log.Lines));

        // A join that was made before the node had applied its former life is refused as stale, and needs no farewell.
        await Eventually.Ends(leader.Runtime.CatchUpAsync(CancellationToken.None), "all to be applied");
        (NodeLifeState state, Incarnation last) = await leader.Runtime.ReadAsync(
            (node, _) => (node.State.FindNode(hasty.Options.Self)!.State, node.State.FindNode(hasty.Options.Self)!.Incarnation),
            CancellationToken.None);
        Assert.Equal(NodeLifeState.Left, state);
        await leader.WaitForEventAsync(each => each.NodeLeft?.Incarnation == last.Value, "the farewell of its last life");
        Assert.DoesNotContain(leader.Seen(), each => each.NodeDown is not null);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_node_whose_farewell_somebody_else_handed_in_has_left_in_order(bool isDecidedBeforeTheStop)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(engine: Engine);
        TestNode node = cluster[3];
        Task left = node.Runtime.Left;
        Assert.False(left.IsCompleted);

        var leave = new Command { NodeLeave = new NodeLeave { Node = 3, Incarnation = node.Runtime.Status.Incarnation.Value } };
        Task<CommandOutcome> farewell = node.Runtime.SubmitAsync(leave, CancellationToken.None);
        if (isDecidedBeforeTheStop)
        {
            await Eventually.Ends(left, "the farewell to be told");
        }

        Assert.True(await node.StopAsync(), string.Join('\n', node.Log.Lines));
        Assert.True((await farewell).Accepted);
        Assert.True(left.IsCompleted);
    }

    private async Task<TestCluster> StartAsync(NoQuorumPolicy policy)
    {
        var cluster = new TestCluster(3, withDevices: true, engine: Engine);
        foreach (TestNode node in cluster.Nodes)
        {
            node.Options = node.Options with { Quorum = new QuorumPolicy { NoQuorum = policy, NoQuorumStopAfter = TimeSpan.FromSeconds(2) } };
        }

        await Task.WhenAll(cluster.Nodes.Select(node => node.StartAsync()));
        await cluster.WaitUntilUpAsync();
        return cluster;
    }
}
