using Cluster.Locks.Contract;
using Cluster.Locks.Contract.Coordination;
using Cluster.Locks.UserSpace.Client;

namespace Cluster.Locks.InProcess.Tests;

public sealed class ElectionTests
{
    [Fact]
    public async Task Candidates_lead_in_their_order_and_an_observer_sees_each()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        Election here = new(cluster[0].Space, "e"), there = new(cluster[1].Space, "e");
        await using IAsyncEnumerator<Leader?> seen = there.ObserveAsync().GetAsyncEnumerator();
        Assert.Null(await NextAsync(seen));

        Leadership term = await here.CampaignAsync("first");
        string[] values = ["", new('é', Election.MaxValueBytes / 2), "last"];
        Task<Leadership>[] waiting = [.. values.Select(value => here.CampaignAsync(value).AsTask())];
        Assert.Equal(new Leader("first", term.Token), await NextAsync(seen));
        for (int next = 0; next < values.Length; next++)
        {
            Assert.DoesNotContain(waiting[next..], candidate => candidate.IsCompleted);
            FencingToken former = term.Token;
            await term.ResignAsync();
            term = await Eventually.Ends(waiting[next], "the next leader");
            Assert.True(term.Token > former);
            Assert.Equal(new Leader(values[next], term.Token), await NextAsync(seen));
        }

        ValueTask<bool> change = seen.MoveNextAsync();
        await term.DisposeAsync();
        await term.DisposeAsync();
        await Eventually.Ends(change.AsTask(), "the resignation");
        Assert.Null(seen.Current);
    }

    [Fact]
    public async Task A_failed_leader_is_followed_only_after_its_fence()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        await using TestMember failed = cluster[0];
        Election survivor = new(cluster[1].Space, "e");
        await new Election(failed.Space, "e").CampaignAsync("old");
        Task<Leadership> next = survivor.CampaignAsync("new").AsTask();

        await cluster.KillAsync(failed);
        Assert.False(next.IsCompleted);
        cluster.Cluster.ProveStopped(failed.Node);

        await Eventually.Ends(next, "the next leader");
        Assert.Equal("new", (await survivor.GetLeaderAsync())?.Value);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_value_outlasts_its_master_but_not_its_leader(bool leaderFails)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        await using TestMember failed = cluster[0];
        Election reader = new(cluster[2].Space, "e");

        // The first user is the master; the reader's lock keeps the value block in being.
        await failed.Lock("e#value-0", LockMode.NL);
        await cluster[2].Lock("e#value-0", LockMode.NL);
        await new Election(cluster[leaderFails ? 0 : 1].Space, "e").CampaignAsync("v");

        await cluster.KillAsync(failed);
        cluster.Cluster.ProveStopped(failed.Node);
        await cluster.UntilReadyAsync();

        Assert.Equal(leaderFails ? null : "v", (await reader.GetLeaderAsync())?.Value);
    }

    [Fact]
    public async Task A_withdrawn_or_refused_candidate_leaves_nothing_behind()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        Election election = new(cluster[0].Space, "e");
        Leadership term = await election.CampaignAsync("first");
        using CancellationTokenSource withdraw = new();
        Task withdrawn = election.CampaignAsync("second", withdraw.Token).AsTask();
        await withdraw.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => withdrawn);
        await Assert.ThrowsAsync<ArgumentException>(() => election.CampaignAsync(new string('x', 1025)).AsTask());
        await term.ResignAsync();
        Assert.Null(await election.GetLeaderAsync());
        Assert.True(await cluster[0].Space.GetStatusAsync() is LockSpaceStatus { Counters: { Held: 0, Waiting: 0 } });
    }

    [Fact]
    public async Task Through_lockd_observers_get_a_notice_and_a_leader_ends_with_its_session()
    {
        await using UserSpace.Tests.TestCluster cluster = await UserSpace.Tests.TestCluster.StartAsync(2);
        LockdClient leader = await cluster[0].ConnectAsync(), other = await cluster[1].ConnectAsync();
        TaskCompletionSource notified = new();
        await other.LockAsync("e#value-0", LockMode.NL);
        await other.LockAsync("e#observers", LockMode.PR, new() { OnBlocking = (_, _) => notified.TrySetResult() });

        await new Election(leader, "e").CampaignAsync("v");
        await Eventually.Ends(notified.Task, "the notice");
        Election election = new(other, "e");
        Assert.Equal("v", (await election.GetLeaderAsync())?.Value);

        await leader.DisposeAsync();
        await Eventually.Holds(async () => await election.GetLeaderAsync() is null, "no leader");
    }

    private static async Task<Leader?> NextAsync(IAsyncEnumerator<Leader?> seen)
    {
        Assert.True(await Eventually.Ends(seen.MoveNextAsync().AsTask(), "a change of leader"));
        return seen.Current;
    }
}
