using Cluster.Api.Contract;
using Cluster.Api.Server.Tests.Support;
using Cluster.Consensus;

namespace Cluster.Api.Server.Tests;

public sealed class NoQuorumAdviceTests
{
    [Theory]
    [InlineData(1u, "start clusterd on n2")]
    [InlineData(2u, "start clusterd on n3")]
    [InlineData(3u, "check that nodes with at least 2 of the 3 votes")]
    public async Task The_first_advice_is_to_start_the_silent_voters(uint heard, string advice)
    {
        FakeCluster cluster = new() { Quorate = false, Leader = null, LeaseHeld = false };
        for (uint id = 1; id <= heard; id++)
        {
            cluster.Peers[id] = FakeCluster.Link(id, TimeSpan.Zero);
        }

        ClusterDocument view = await cluster.ReadAsync(TestContext.Current.CancellationToken);

        string remedy = view.Attention.Single(item => item.Cause == AttentionCauses.NoQuorum).Remedy;
        Assert.StartsWith(advice, remedy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task During_a_change_of_votes_the_former_votes_are_needed_too()
    {
        NodeId[] all = [new(1), new(2), new(3)];
        FakeCluster cluster = new() { Quorate = false, Leader = null, LeaseHeld = false };
        cluster.Logged = new ClusterConfiguration(all, all, outgoingVotes: new Dictionary<NodeId, int> { [all[2]] = 2 });
        cluster.Peers[2] = FakeCluster.Link(2, TimeSpan.Zero);

        ClusterDocument view = await cluster.ReadAsync(TestContext.Current.CancellationToken);

        Assert.StartsWith(
            "start clusterd on n3, and check that nodes with at least 2 of the 3 votes run clusterd and reach each other, "
            + "and also with at least 3 of the 4 votes before the unfinished change. If that is impossible",
            view.Attention.Single(item => item.Cause == AttentionCauses.NoQuorum).Remedy,
            StringComparison.Ordinal);
    }
}
