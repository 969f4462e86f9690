using System.Text.Json;
using Cluster.Api.Server.Tests.Support;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Tests;

/// <summary>How the status shows the held fence of n2, which runs, and whose vote is needed.</summary>
public sealed class HeldFenceStatusTests
{
    [Theory]
    [InlineData(true, "attempts", "maintenance", "clusterctl fence override")]
    [InlineData(false, "quorum", null, "bring another voter up")]
    public async Task It_names_the_hold_and_the_remedy(bool isMaintained, string cause, string? kind, string remedy)
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        api.Cluster.Nodes[1] = api.Cluster.Nodes[1] with { Maintenance = isMaintained };
        api.Cluster.Nodes[2] = api.Cluster.Nodes[2] with { State = Contract.NodeState.Left };
        FenceOpen open = new()
        {
            Node = 2,
            Kind = FenceKind.Off,
            Reason = "a holder is late",
            Requester = FenceOperation.ByCluster,
            Cause = FenceCause.LateHolder,
        };
        await api.Cluster.SubmitAsync(new Command { FenceOpen = open }, TestContext.Current.CancellationToken);

        JsonElement status = await api.GetAsync("/v1/cluster");

        JsonElement held = status.GetProperty("openFenceOperations")[0].GetProperty("held");
        Assert.Equal(cause, held.GetProperty("cause").GetString());
        Assert.Equal(kind, held.TryGetProperty("kind", out JsonElement named) ? named.GetString() : null);
        JsonElement attention = status.GetProperty("attention");
        JsonElement item = attention.EnumerateArray().Single(each => each.GetProperty("cause").GetString() == "fencing-held");
        Assert.Equal("n2 keeps running, and its fencing is held back", item.GetProperty("headline").GetString());
        Assert.StartsWith("a holder is late; but ", item.GetProperty("detail").GetString(), StringComparison.Ordinal);
        Assert.Contains(remedy, item.GetProperty("remedy").GetString(), StringComparison.Ordinal);
        Assert.DoesNotContain("about to be fenced", attention.GetRawText(), StringComparison.Ordinal);
    }
}
