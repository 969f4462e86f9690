using Cluster.Api.Contract;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support.Network;

namespace Cluster.Integration.Tests.Namespaces;

/// <summary>
/// Real daemons in network namespaces: links, pairs and nodes cut, in one direction and in both, processes stopped for seconds. No healthy node is fenced, one
/// side at most acts for the cluster, and all tell the same events. Healthy is who reaches a majority. An ordinary run takes a few of each kind;
/// CLUSTER_NETNS=full takes them all.
/// </summary>
public class LinkCutTests(ITestOutputHelper output)
{
    [Tier(Tier.Full)]
    [Theory]
    [InlineData(3, Engines.BuiltIn)]
    [InlineData(5, Engines.BuiltIn)]
    [InlineData(3, Engines.DotNext)]
    [InlineData(5, Engines.DotNext)]
    public async Task Whatever_is_cut_or_stopped_no_healthy_node_is_fenced_and_all_tell_the_same(int nodes, string engine)
    {
        await using NamespacedCluster cluster = await NamespacedCluster.StartAsync(
            nodes, output.WriteLine, change: options => options with { Engine = engine, Tolerance = TimeSpan.Zero });
        foreach (Scenario scenario in Scenarios.Full ? Scenarios.Matrix(nodes) : Scenarios.Ordinary(nodes))
        {
            await cluster.RunAsync(scenario);
        }
    }

    [Fact]
    public async Task A_member_that_is_cut_off_from_the_leader_alone_gets_its_lease_from_another_leader()
    {
        const int Nodes = 3;

        // With these timeouts, only the cut causes an election, also on a busy machine.
        await using NamespacedCluster cluster = await NamespacedCluster.StartAsync(
            Nodes, output.WriteLine, change: options => options with { Timing = "wan" });
        IReadOnlyList<CloudEvent> before = await cluster.SettleAsync();
        NodeDefinition leader = cluster.Running.Leader(await cluster.Running.AllUpAsync());
        NodeDefinition[] others = [.. cluster.Nodes.Where(node => node != leader)];
        cluster.Apply(LinkCuts.None.WithPair(leader.Id, others[0].Id, 0));

        await cluster.Running.UntilAsync($"{others[1].Name}, which reaches both, leads", [others[1]], document => document.Quorum.Role == ConsensusRole.Leader);

        // It stays where it is: who leads now reaches everybody.
        ulong term = (await cluster.Running.TryGetAsync(others[1]))!.Quorum.Term;
        await Task.Delay(TimeSpan.FromSeconds(Scenarios.Full ? 30 : 12), TestContext.Current.CancellationToken);
        await cluster.Running.UntilAsync("the same term goes on", [others[1]], document => document.Quorum.Term == term && document.Quorum.Role == ConsensusRole.Leader);
        foreach (NodeDefinition node in cluster.Nodes)
        {
            await cluster.Running.UntilAsync(
                $"{node.Name} holds its lease", [node], document => document.Quorum.Quorate && document.Quorum.Lease.Held);
        }

        cluster.Heal();
        IReadOnlyList<CloudEvent> after = await cluster.SettleAsync();
        Assert.DoesNotContain(after.Skip(before.Count), each => NamespacedCluster.VictimOf(each) is not null);
        cluster.AssertOneSide(after);
    }

    [Tier(Tier.Full)]
    [Fact]
    public async Task What_one_network_loses_another_carries()
    {
        const int Nodes = 3;
        await using NamespacedCluster cluster = await NamespacedCluster.StartAsync(
            Nodes, output.WriteLine, networks: 2, change: options => options with { Tolerance = TimeSpan.Zero });
        foreach (Scenario scenario in Scenarios.OneOfTwoNetworks(Nodes))
        {
            await cluster.RunAsync(scenario);
        }
    }

    [Fact]
    public async Task Nodes_that_start_without_a_network_form_one_cluster_when_it_comes()
    {
        const int Nodes = 3;
        LinkCuts cuts = Enumerable.Range(1, Nodes).Aggregate(LinkCuts.None, (all, node) => all.WithPulled(node, 0));
        await using NamespacedCluster cluster = await NamespacedCluster.StartAsync(Nodes, output.WriteLine, cuts);
        foreach (NodeDefinition node in cluster.Nodes)
        {
            await cluster.Running.UntilAsync($"{node.Name} answers", [node], document => document.AnsweredBy == node.Name);
        }

        // Longer than any election, lease, tolerance or start-up grace would need to go wrong.
        await Task.Delay(TimeSpan.FromSeconds(Scenarios.Full ? 30 : 11), TestContext.Current.CancellationToken);
        Assert.All(cluster.Samples, sample => Assert.True(sample is { LeadsIn: 0, Incarnation: 0 }, $"alone, and acted for the cluster: {sample}"));

        cluster.Heal();
        IReadOnlyList<CloudEvent> events = await cluster.SettleAsync();
        Assert.Equal(Nodes, events.Count(each => each.Data is NodeUpData));
        Assert.DoesNotContain(events, each => NamespacedCluster.VictimOf(each) is not null);
        cluster.AssertOneSide(events);
    }
}
