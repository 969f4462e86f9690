using System.Diagnostics;
using Cluster.Api.Contract;
using Cluster.Integration.Tests.Namespaces.LockdChaos;
using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;
using Cluster.Tests.Support.Network;

namespace Cluster.Integration.Tests.Namespaces;

/// <summary>Two sites with lockds lose each other, while both reach a witness that has none.</summary>
[Tier(Tier.Full)]
public sealed class SiteCutTests(ITestOutputHelper output)
{
    private static readonly TimeSpan s_tolerance = TimeSpan.FromSeconds(10);
    private static readonly string[] s_spaces = [LocalCluster.UserSpaceSpace, "second"];

    public enum Fault
    {
        BothWays,
        FromFirstSite,
        ToFirstSite,
        LockPort,
    }

    [Theory]
    [InlineData(1, false, Fault.BothWays)]
    [InlineData(1, true, Fault.BothWays)]
    [InlineData(2, false, Fault.BothWays)]
    [InlineData(1, false, Fault.FromFirstSite)]
    [InlineData(1, false, Fault.ToFirstSite)]
    [InlineData(1, false, Fault.LockPort)]
    public async Task One_site_goes_on_and_the_other_returns_when_the_cut_ends(int size, bool witnessLeads, Fault fault)
    {
        await using NamespacedCluster cluster = await NamespacedCluster.StartAsync(
            (2 * size) + 1, output.WriteLine, change: options => options with { Timing = "wan", Tolerance = s_tolerance });
        await cluster.SettleAsync();
        NodeDefinition leader = cluster.Running.Leader(await cluster.Running.AllUpAsync());
        NodeDefinition[] nodes = [.. cluster.Nodes.OrderBy(node => (node == leader) == witnessLeads)];
        Sites sites = new(cluster, nodes[..size], nodes[size..^1], nodes[^1], fault);
        SupervisedLockd[] lockds = [.. nodes[..^1].Select(node => new SupervisedLockd(node))];
        List<LockdClient> clients = [];
        try
        {
            await RunAsync(sites, clients);
            Assert.DoesNotContain(await cluster.SettleAsync(), each => NamespacedCluster.VictimOf(each) is not null);
        }
        catch
        {
            foreach (string log in lockds.Select(lockd => lockd.Log).Append(Path.Combine(sites.Witness.Folder, "clusterd.log")))
            {
                output.WriteLine($"--- {log}\n{string.Join('\n', File.ReadLines(log).TakeLast(30))}");
            }

            throw;
        }
        finally
        {
            await Task.WhenAll(clients.Select(client => client.DisposeAsync().AsTask()));
            await Task.WhenAll(lockds.Select(lockd => lockd.DisposeAsync().AsTask()));
        }
    }

    private static async Task<HeldLock[]> LockAsync(IEnumerable<NodeDefinition> nodes, string name, List<LockdClient> clients)
    {
        List<Task<HeldLock>> asked = [];
        foreach ((NodeDefinition node, string space) in nodes.SelectMany(_ => s_spaces, (node, space) => (node, space)))
        {
            LockdClient client = await Eventually.Gives(() => TryConnectAsync(node, space), $"a session on {node.Name}");
            clients.Add(client);
            asked.Add(client.LockAsync(name.Length > 0 ? name : node.Name, LockMode.EX).AsTask());
        }

        return await Eventually.Ends(Task.WhenAll(asked), $"the locks '{name}'");
    }

    private static async Task<LockdClient?> TryConnectAsync(NodeDefinition node, string space)
    {
        try
        {
            return await LockdClient.ConnectAsync(node.LockdSocket, space);
        }
        catch (LockdConnectException)
        {
            return null;
        }
    }

    private async Task RunAsync(Sites sites, List<LockdClient> clients)
    {
        RunningCluster running = sites.Cluster.Running;
        NodeDefinition[][] byNumber = [.. new[] { sites.First, sites.Second }.OrderBy(site => site.Min(node => node.Id))];
        (NodeDefinition[] staying, NodeDefinition[] losing) = (byNumber[0], byNumber[1]);
        HeldLock[] kept = await LockAsync(staying, "", clients);
        HeldLock[] lost = await LockAsync(losing, "", clients);

        Stopwatch time = Stopwatch.StartNew();
        Task cut = sites.CutAsync(s_tolerance + TimeSpan.FromSeconds(25));
        Task<HeldLock[]> taken = LockAsync([staying[0]], losing[0].Name, clients);
        await Eventually.Holds(() => lost.All(held => held.Lost.IsCancellationRequested), "the losing site to lose its locks");
        Promise.Kept(!taken.IsCompleted, "locks passed on before their holders released them");
        await Task.WhenAll(lost.Select(held => held.DisposeAsync().AsTask()));
        await taken;
        output.WriteLine($"granted after {time.Elapsed.TotalSeconds:0.0} s");
        Assert.InRange(time.Elapsed, s_tolerance, s_tolerance + TimeSpan.FromSeconds(10));

        // The expelled lockds are restarted again and again meanwhile.
        ulong[] generations = await GenerationsAsync(staying.Length);
        await Task.Delay(TimeSpan.FromSeconds(10), TestContext.Current.CancellationToken);
        Assert.Equal(generations, await GenerationsAsync(staying.Length));
        foreach (NodeDefinition node in running.Nodes)
        {
            ClusterDocument seen = await running.UntilAsync("a status", [node], _ => true);
            Assert.Equal(
                losing.Select(each => each.Name).Order(),
                seen.Attention.Where(item => item.Cause == AttentionCauses.CutOff).Select(item => item.Subject).Order());
        }

        await cut;
        await running.UntilAsync("the end of the cut", [sites.Witness], seen => seen.Cuts is null);
        kept = [.. kept, .. await LockAsync([losing[0]], "again", clients), .. await LockAsync(losing[1..], "", clients)];

        generations = await GenerationsAsync(2 * staying.Length);
        await sites.CutAsync(s_tolerance - TimeSpan.FromSeconds(1));
        await running.UntilAsync("no stall", [sites.Witness], seen => seen.Groups.All(group => group.Stall is null));
        Assert.Equal(generations, await GenerationsAsync(2 * staying.Length));
        Assert.All(kept, held => Assert.False(held.Lost.IsCancellationRequested));

        async Task<ulong[]> GenerationsAsync(int members)
        {
            ClusterDocument ready = await running.UntilAsync(
                $"lock spaces with {members} members",
                [sites.Witness],
                seen => seen.Groups.All(group => group.State == GroupState.Ready && group.Members.Count == members));
            return [.. ready.Groups.Select(group => group.Generation)];
        }
    }

    /// <summary>The leader is in the first site, unless it is the witness.</summary>
    private sealed record Sites(
        NamespacedCluster Cluster, NodeDefinition[] First, NodeDefinition[] Second, NodeDefinition Witness, Fault Fault)
    {
        public async Task CutAsync(TimeSpan time)
        {
            (NodeDefinition One, NodeDefinition Other)[] links = [.. First.SelectMany(_ => Second, (one, other) => (one, other))];
            if (Fault == Fault.LockPort)
            {
                await Task.WhenAll(links.Select(link => LockLinkCut.DropAsync(link.One, link.Other, time)));
                return;
            }

            Cluster.Apply(links.Aggregate(LinkCuts.None, (cuts, link) => Fault switch
            {
                Fault.FromFirstSite => cuts.WithDrop(link.One.Id, link.Other.Id, 0),
                Fault.ToFirstSite => cuts.WithDrop(link.Other.Id, link.One.Id, 0),
                _ => cuts.WithPair(link.One.Id, link.Other.Id, 0),
            }));
            await Task.Delay(time, TestContext.Current.CancellationToken);
            Cluster.Heal();
        }
    }
}
