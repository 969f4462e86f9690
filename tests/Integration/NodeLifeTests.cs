using Cluster.Api.Contract;
using Cluster.Client;
using Cluster.Membership.Protocol;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;
using Evidence = Cluster.Api.Contract.Evidence;

namespace Cluster.Integration.Tests;

/// <summary>What becomes of nodes in the hands of operators and of the cluster: real daemons, real BMCs, the real command line.</summary>
[Tier(Tier.Full)]
public class NodeLifeTests
{
    [Theory]
    [InlineData(Engines.BuiltIn)]
    [InlineData(Engines.DotNext)]
    public async Task A_voter_whose_data_folder_is_lost_is_replaced_gets_everything_by_snapshot_and_votes(string engine)
    {
        await using RunningCluster cluster = await RunningCluster.StartStrictAsync(
            each => each with { Engine = engine, OnDown = "off", MoreConfiguration = "log: { snapshotAfterEntries: 100 }\n" });
        NodeDefinition lost = cluster.Nodes[2];
        NodeDefinition[] others = [cluster.Nodes[0], cluster.Nodes[1]];
        ulong life = (await cluster.AllUpAsync()).Nodes[2].Incarnation;
        lost.Power.Kill();
        await cluster.UntilAsync("n3 is fenced", others, seen => seen.Nodes.Single(node => node.Name == "n3") is { State: NodeState.Fenced, Evidence: Evidence.ObservedOff });
        Directory.Delete(Path.Combine(lost.Folder, "data"), recursive: true);

        // So much happens meanwhile that the others' logs do not go back to the beginning any more.
        await FillLogAsync(others[0]);
        string answer = await RunningCluster.CtlAsync(others[0], "nodes", "replace", "n3", "--yes", "--who", "Ada");
        Assert.Contains("node 4 n3", answer, StringComparison.Ordinal);
        await RunningCluster.JoinAsync(lost, others[1]);

        ClusterDocument back = await cluster.UntilAsync(
            "n3 votes again, as another node", others, seen => seen.Nodes.Single(node => node.Name == "n3") is { State: NodeState.Up, Voting: true, Id: 4 });
        Assert.True(back.Nodes.Single(node => node.Name == "n3").Incarnation > life);
        await cluster.UntilAsync(
            "n3 itself knows, and holds its lease", [lost], seen => seen.Quorum is { Quorate: true, Lease.Held: true } && seen.Nodes.Count == 3 && seen.Nodes.All(node => node.State == NodeState.Up));
        Assert.Matches("(?m)^cluster_raft_first_index [1-9][0-9]{3,}$", await cluster.GetTextAsync(lost, "/metrics"));
        Assert.Equal((await cluster.EventsAsync(others[0]))[^20..], (await cluster.EventsAsync(lost))[^20..]);

        // With it there is a majority when another one goes.
        others[1].Power.Kill();
        await cluster.UntilAsync("n2 is fenced by the other two", [lost], seen => seen.Nodes.Single(node => node.Name == "n2").State == NodeState.Fenced);
    }

    [Theory]
    [InlineData(Engines.BuiltIn)]
    [InlineData(Engines.DotNext)]
    public async Task A_voter_that_is_started_with_an_empty_data_folder_comes_back_as_a_new_incarnation_and_votes_again(string engine)
    {
        await using RunningCluster cluster = await RunningCluster.StartStrictAsync(
            options => options with { Engine = engine, OnDown = "off" });
        NodeDefinition lost = cluster.Nodes[2];
        NodeDefinition[] others = [cluster.Nodes[0], cluster.Nodes[1]];
        ulong life = (await cluster.UntilAsync("the cluster has settings", others, seen => seen.Quorum.SettingsVersion > 0)).Nodes[2].Incarnation;
        lost.Power.Kill();
        Directory.Delete(Path.Combine(lost.Folder, "data"), recursive: true);
        await cluster.UntilAsync("n3 is fenced", others, seen => seen.Nodes[2] is { State: NodeState.Fenced, Evidence: Evidence.ObservedOff });
        List<string> told = await cluster.EventsAsync(others[0]);
        lost.Power.On();

        await cluster.UntilAsync(
            "n3 votes again", others, seen => seen.Nodes[2] is { State: NodeState.Up, Voting: true, Id: 3 } node && node.Incarnation > life);
        await cluster.UntilAsync("n3 itself knows, and holds its lease", [lost], seen => seen.Quorum is { Quorate: true, Lease.Held: true, WaitsToTakePart: null });
        Assert.Equal(told, (await cluster.EventsAsync(lost)).Take(told.Count));

        // With it there is a majority when another one goes.
        others[1].Power.Kill();
        await cluster.UntilAsync("n2 is fenced by the other two", [lost], seen => seen.Nodes[1].State == NodeState.Fenced);
    }

    [Fact]
    public async Task The_only_founder_of_a_cluster_that_has_grown_begins_no_other_when_its_data_folder_is_lost()
    {
        await using RunningCluster cluster = await RunningCluster.StartStrictAsync(options => options with { OnDown = "off" });
        Parallel.ForEach(cluster.Nodes, node => node.Power.Off());
        foreach (NodeDefinition node in cluster.Nodes)
        {
            Directory.Delete(Path.Combine(node.Folder, "data"), recursive: true);
        }

        // It begins anew with n1, and grows.
        (NodeDefinition founder, NodeDefinition[] later) = (cluster.Nodes[0], [cluster.Nodes[1], cluster.Nodes[2]]);
        string configuration = Path.Combine(founder.Folder, "clusterd.yaml");
        string[] lines = await File.ReadAllLinesAsync(configuration, TestContext.Current.CancellationToken);
        await File.WriteAllLinesAsync(
            configuration, lines.Where(line => !line.Contains("{ id: ", StringComparison.Ordinal) || line.Contains("{ id: 1,", StringComparison.Ordinal)), TestContext.Current.CancellationToken);
        founder.Power.On();
        await cluster.UntilAsync("n1 is a cluster", [founder], seen => seen.Quorum is { Quorate: true, SettingsVersion: > 0 });
        foreach (NodeDefinition node in later)
        {
            await RunningCluster.JoinAsync(node, founder);
            await cluster.UntilAsync($"{node.Name} is up", [founder], seen => seen.Nodes.Any(each => each.Name == node.Name && each.State == NodeState.Up));
        }

        ulong life = (await cluster.UntilAsync("all three vote", later, seen => seen.Quorum.Voters.Count == 3)).Nodes[0].Incarnation;
        await RunningCluster.CtlAsync(later[0], "device", "probe", $"bmc-{founder.Name}");
        founder.Power.Kill();
        Directory.Delete(Path.Combine(founder.Folder, "data"), recursive: true);
        await cluster.UntilAsync("n1 is fenced", later, seen => seen.Nodes[0] is { State: NodeState.Fenced, Evidence: Evidence.ObservedOff });
        List<string> told = await cluster.EventsAsync(later[0]);
        founder.Power.On();

        await cluster.UntilAsync("n1 votes again", later, seen => seen.Nodes[0] is { State: NodeState.Up, Voting: true, Id: 1 } node && node.Incarnation > life);
        await cluster.UntilAsync("n1 itself knows", [founder], seen => seen.Quorum is { Quorate: true, Lease.Held: true, WaitsToTakePart: null });
        Assert.Equal(told, (await cluster.EventsAsync(founder)).Take(told.Count));
    }

    [Fact]
    public async Task After_the_whole_cluster_was_down_it_waits_for_all_until_an_operator_says_to_go_on()
    {
        await using RunningCluster cluster = await RunningCluster.StartStrictAsync(
            options => options with { OnDown = "off", MoreConfiguration = "quorum: { waitForAll: true }\n" });
        NodeDefinition[] started = [cluster.Nodes[0], cluster.Nodes[1]];
        await cluster.UntilAsync("the cluster's settings are there", started, seen => seen.Quorum is { SettingsVersion: > 0, Policy.WaitForAll: true });
        Parallel.ForEach(cluster.Nodes, node => node.Power.Off());
        await Eventually.Holds(() => cluster.Nodes.All(node => !node.Power.IsOn), "all nodes to be off");
        foreach (NodeDefinition node in started)
        {
            node.Power.On();
        }

        ClusterDocument waiting = await cluster.UntilAsync(
            "the leader waits for n3", started, seen => seen.Quorum is { Role: ConsensusRole.Leader, Quorate: false } && seen.Quorum.Missing.SequenceEqual(["n3"]));
        Assert.Contains(waiting.Attention, each => $"{each.Subject} {each.Problem}".Contains("n3", StringComparison.Ordinal));
        await Task.Delay(TimeSpan.FromSeconds(2), TestContext.Current.CancellationToken);
        Assert.All(await Task.WhenAll(started.Select(cluster.TryGetAsync)), seen => Assert.True(seen is { Quorum.Quorate: false, OpenFenceOperations.Count: 0 }, $"{seen?.Quorum}"));

        NodeDefinition leader = cluster.Nodes.Single(node => node.Name == waiting.AnsweredBy);
        await RunningCluster.CtlAsync(leader, "quorum", "assemble", "--force", "--yes", "--who", "Ada");

        await cluster.UntilAsync("the two are quorate", started, seen => seen.Quorum is { Quorate: true, Lease.Held: true } && seen.Quorum.Missing.Count == 0);

        // Nobody has heard it since the start: it is fenced after the grace, as it may yet run somewhere unseen.
        await cluster.UntilAsync("n3 is proven off", started, seen => seen.Nodes[2] is { State: NodeState.Fenced, Evidence: Evidence.ObservedOff });
        Assert.All(started, node => Assert.True(node.Power.IsOn));
    }

    [Fact]
    public async Task The_node_of_a_member_that_never_acknowledges_is_fenced_where_its_group_says_so()
    {
        await using RunningCluster cluster = await RunningCluster.StartStrictAsync();
        GroupJoinOptions options = new("locks", "none") { AcknowledgeWithin = TimeSpan.FromSeconds(2), LateMember = LateMember.Fence };
        NodeDefinition victim = cluster.Nodes[2];
        await cluster.UntilAsync("the cluster's settings are there", cluster.Nodes, seen => seen.Quorum.SettingsVersion > 0);
        ulong life = (await cluster.AllUpAsync()).Nodes[2].Incarnation;
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        await using MembershipClient good = await MembershipClient.ConnectAsync(cluster.Nodes[0].MembersSocket, stop.Token);
        await using IGroupMembership stay = await good.JoinGroupAsync(options, stop.Token);
        Task acknowledging = AcknowledgeAllAsync(stay, stop.Token);

        await using MembershipClient silent = await MembershipClient.ConnectAsync(victim.MembersSocket, stop.Token);
        await silent.JoinGroupAsync(options, stop.Token);

        ClusterDocument back = await cluster.UntilAsync(
            "n3 is back as another life", [cluster.Nodes[0]], seen => seen.Nodes[2] is { State: NodeState.Up } node && node.Incarnation > life);
        List<string> events = await cluster.EventsAsync(cluster.Nodes[0]);
        Assert.Contains(events, line => line.Contains("fence-opened", StringComparison.Ordinal) && line.Contains("did not acknowledge", StringComparison.Ordinal));
        Assert.Contains(events, line => line.Contains("node-fenced", StringComparison.Ordinal) && line.Contains("observed-off", StringComparison.Ordinal));
        Assert.DoesNotContain(events, line => line.Contains("fence-opened", StringComparison.Ordinal) && !line.Contains("\"n3\"", StringComparison.Ordinal));
        Assert.Equal(3, back.Nodes.Count);
        await cluster.UntilAsync(
            "the group goes on with the member that acknowledged",
            [cluster.Nodes[0]],
            seen => seen.Groups.Single(group => group.Name == "locks") is { State: GroupState.Ready, Members.Count: 1 });
        await stop.CancelAsync();
        await acknowledging;
    }

    private static async Task AcknowledgeAllAsync(IGroupMembership stay, CancellationToken stop)
    {
        try
        {
            await foreach (GroupChange change in stay.Changes.ReadAllAsync(stop))
            {
                if (change is GroupChange.Started started)
                {
                    await stay.AcknowledgeAsync(started.Generation, stop);
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The test is over.
        }
    }

    /// <summary>Joins and leaves groups until more is committed than a log keeps behind its snapshot.</summary>
    private static async Task FillLogAsync(NodeDefinition node)
    {
        const int Clients = 8;
        const int Entries = 6_000;
        CancellationToken cancellation = TestContext.Current.CancellationToken;
        await Task.WhenAll(Enumerable.Range(0, Clients).Select(async number =>
        {
            await using MembershipClient client = await MembershipClient.ConnectAsync(node.MembersSocket, cancellation);
            for (int i = 0; i < Entries / (2 * Clients); i++)
            {
                IGroupMembership stay = await client.JoinGroupAsync(new GroupJoinOptions($"busy-{number}", "none"), cancellation);
                await stay.LeaveAsync(cancellation);
            }
        }));
    }
}
