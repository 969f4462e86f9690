using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Tests.Racks;
using Cluster.Api.Server.Tests.Support;
using Cluster.Consensus;
using Cluster.Fencing;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Tests.BmcSimulator;

namespace Cluster.Api.Server.Tests;

/// <summary>A node whose devices are in the daemons' files, while another node has a replicated device.</summary>
public sealed class FileReadinessTests
{
    [Fact]
    public async Task The_readiness_list_does_not_say_that_no_device_names_it()
    {
        var bench = new FenceBench(new FenceDevice("own", "fake", ["n1"], new Dictionary<string, string> { ["address"] = "x" }));
        await using ApiFixture api = await ApiFixture.StartAsync(fencing: bench.Engine);
        api.Cluster.Nodes[0] = api.Cluster.Nodes[0] with
        {
            Readiness = FenceReadiness.NotReady,
            ReadinessBecause = "no fence device names it",
        };

        JsonElement own = (await api.GetAsync("/v1/fencing/readiness")).GetProperty("nodes")[0];

        Assert.Equal("unknown", own.GetProperty("readiness").GetString());
    }

    [Tier(Tier.Full)]
    [Fact]
    public async Task It_is_unknown_to_itself_and_a_node_without_any_device_is_not_ready()
    {
        await using var rack = new Rack();
        await rack.StartAsync();
        await rack.AddAsync(await RackDevices.WebhookAsync(rack, _ => new MemoryPowerSwitch(on: true)));
        var self = new NodeId(1);
        await rack.UntilAsync(state => state.ReadinessOf(self).Readiness == Readiness.NotReady, "the device to be applied");
        var policy = new FencePolicy { Levels = new Dictionary<NodeId, IReadOnlyList<int>> { [self] = [1] } };
        var projection = new ClusterProjection(Rack.ClusterName, self, policy);

        ClusterDocument view = await rack.Observer.Runtime.ReadAsync(
            (node, now) => projection.Copy(node, node.State, now)(), TestContext.Current.CancellationToken);

        Assert.Equal((FenceReadiness.Unknown, FenceReadiness.NotReady), (view.Nodes[0].Readiness, view.Nodes[1].Readiness));
    }
}
