using Cluster.Api.Contract;
using Cluster.Api.Server.Tests.Support;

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
}
