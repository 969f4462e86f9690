using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests;

/// <summary>What docs/operating/disaster-recovery.md says, done with real daemons, real lock managers and the real command line.</summary>
public class DisasterTests
{
    private const string Name = "dev";
    private const string Resource = "volume-7";

    [Tier(Tier.Full)]
    [Theory]
    [InlineData(Engines.BuiltIn)]
    [InlineData(Engines.DotNext)]
    public async Task A_survivor_goes_on_alone_gives_nothing_away_unproven_and_nobody_of_before_gets_in_its_way(string engine)
    {
        CancellationToken cancellation = TestContext.Current.CancellationToken;
        await using RunningCluster cluster = await RunningCluster.StartStrictAsync(
            options => options with { NodeCount = 5, FounderCount = 3, WithLockd = true, WithFenceDevices = false, Engine = engine });
        (NodeDefinition survivor, NodeDefinition[] lost) = (cluster.Nodes[0], [cluster.Nodes[1], cluster.Nodes[2]]);
        await cluster.UntilAsync("the cluster's settings are there", [survivor], seen => seen.Quorum.SettingsVersion > 0);
        FencingToken before;
        await using (LockdClient holder = await ConnectAsync(lost[0]))
        {
            before = (await Eventually.Ends(holder.LockAsync(Resource, LockMode.EX, null, cancellation).AsTask(), "the lock")).Token;
            await Stop(cluster.Nodes.Take(3));
        }

        string folder = Path.Combine(survivor.Folder, "data");
        JsonElement told = JsonElement.Parse(await RunningCluster.CtlAsync(survivor, "recover", folder, "--check", "--json"))[0];
        Assert.Equal((Name, "n1"), (told.GetProperty("cluster").GetString(), told.GetProperty("name").GetString()));
        Assert.Equal(2, (await RunningCluster.TryCtlAsync(survivor, "recover", folder, "--who", "ann", "--yes", "other")).ExitCode);
        await RunningCluster.CtlAsync(survivor, "recover", folder, "--who", "ann", "--yes", Name);
        survivor.Power.On();

        // It leads, and n2 and n3 are down; but nobody has shown that they are off.
        await cluster.UntilAsync(
            "n1 leads alone and misses the others", [survivor],
            seen => seen.Quorum is { Quorate: true, Voters.Count: 1 } && seen.Nodes.Count(node => node.State == NodeState.Down) == 2);
        await using LockdClient waiter = await ConnectAsync(survivor);
        Task<HeldLock> next = waiter.LockAsync(Resource, LockMode.EX, null, cancellation).AsTask();
        await RunningCluster.CtlAsync(survivor, "confirm", "n2", "--who", "ann", "--yes");
        await Task.Delay(TimeSpan.FromSeconds(2), cancellation);
        Promise.Kept(!next.IsCompleted, "the lock of a lost node was given away before all who may have held it were proven stopped");
        await RunningCluster.CtlAsync(survivor, "confirm", "n3", "--who", "ann", "--yes");
        HeldLock held = await Eventually.Ends(next, "the lock once both are confirmed");
        Promise.Kept(held.Token > before, $"the token {held.Token} is not greater than {before}");

        // Former voters come back with what they had: together they would be a majority of before.
        foreach (NodeDefinition node in lost)
        {
            node.Power.On();
        }

        foreach (NodeDefinition node in lost)
        {
            string log = Path.Combine(node.Folder, "clusterd.log");
            await Eventually.Holds(
                () => File.Exists(Path.Combine(node.Folder, "data", "overtaken")) && File.ReadAllText(log).Contains("must not be used any more", StringComparison.Ordinal),
                $"{node.Name} to end for good",
                () => File.ReadAllText(log));
            Assert.Null(await cluster.TryGetAsync(node));
        }

        Assert.True(held.IsValid);
        Assert.Single((await cluster.TryGetAsync(survivor))!.Quorum.Voters);

        // New machines take their seats.
        foreach (NodeDefinition node in cluster.Nodes.Skip(3))
        {
            await RunningCluster.JoinAsync(node, survivor);
        }

        await cluster.UntilAsync("n4 and n5 vote", [survivor], seen => seen.Quorum.Voters.Count == 3 && seen.Nodes.Count(node => node is { Voting: true, State: NodeState.Up }) == 3);

        // And an old one does with an empty folder, as any that has lost its disk.
        Directory.Move(Path.Combine(lost[0].Folder, "data"), Path.Combine(lost[0].Folder, "data.old"));
        await cluster.UntilAsync("n2 is back", [survivor], seen => seen.Nodes.Single(node => node.Name == "n2").State == NodeState.Up);
        await held.UnlockAsync();
    }

    [Fact]
    public Task A_cluster_that_is_gone_altogether_begins_anew_from_a_backup_and_uses_no_number_twice() =>
        BackUpAndRestoreAsync(Engines.BuiltIn, Engines.BuiltIn);

    [Tier(Tier.Full)]
    [Theory]
    [InlineData(Engines.BuiltIn, Engines.DotNext)]
    [InlineData(Engines.DotNext, Engines.BuiltIn)]
    public Task A_backup_moves_a_cluster_to_the_other_engine(string from, string to) => BackUpAndRestoreAsync(from, to);

    private static async Task BackUpAndRestoreAsync(string from, string to)
    {
        CancellationToken cancellation = TestContext.Current.CancellationToken;
        await using RunningCluster cluster = await RunningCluster.StartAsync(options => options with { WithLockd = true, Engine = from });
        NodeDefinition any = cluster.Nodes[1];
        await cluster.UntilAsync("the cluster's settings are there", [any], seen => seen.Quorum.SettingsVersion > 0);
        await RunningCluster.CtlAsync(any, "settings", "set", "groups.ackDeadlineMs=77000", "--who", "ann");
        await RunningCluster.CtlAsync(any, "device", "add", "hand", "--agent", "manual", "--targets", "n1", "--level", "3", "--who", "ann");
        await RunningCluster.CtlAsync(any, "token", "issue", "--who", "ann", "--minutes", "600");
        string tokens = await RunningCluster.CtlAsync(any, "token", "list", "--json");
        string backup = Path.Combine(cluster.Cluster.Options.Folder, "dev.backup");
        await RunningCluster.CtlAsync(any, "backup", backup);
        Assert.Contains("hand", await RunningCluster.CtlAsync(any, "backup", backup, "--check"), StringComparison.Ordinal);

        // What comes after the backup is forgotten, and must not be numbered again all the same.
        FencingToken greatest;
        await using (LockdClient holder = await ConnectAsync(any))
        {
            greatest = (await Eventually.Ends(holder.LockAsync(Resource, LockMode.EX, null, cancellation).AsTask(), "the lock")).Token;
        }

        Assert.Contains($"; engine {from}", (await RunningCluster.TryCtlAsync(any, "status")).Output, StringComparison.Ordinal);
        ulong life = (await cluster.AllUpAsync()).Nodes.Max(node => node.Incarnation);
        await Stop(cluster.Nodes);
        foreach (NodeDefinition node in cluster.Nodes)
        {
            string data = Path.Combine(node.Folder, "data");
            Assert.Equal(1, (await RunningCluster.TryCtlAsync(node, Restore(backup, node))).ExitCode);
            Directory.Delete(data, recursive: true);
            await RunningCluster.CtlAsync(node, [.. Restore(backup, node), .. from == to ? (string[])[] : ["--engine", to]]);
            string file = Path.Combine(node.Folder, "clusterd.yaml");
            string[] lines = await File.ReadAllLinesAsync(file, cancellation);
            await File.WriteAllLinesAsync(
                file, [Engines.Line(to), .. lines.Where(line => !line.StartsWith("consensus:", StringComparison.Ordinal))], cancellation);
        }

        foreach (NodeDefinition node in cluster.Nodes)
        {
            node.Power.On();
        }

        ClusterDocument begun = await cluster.AllUpAsync();
        Promise.Kept(begun.Nodes.All(node => node.Incarnation > life), "a life has a number that may have been used before");
        Assert.Contains($"; engine {to}", (await RunningCluster.TryCtlAsync(any, "status")).Output, StringComparison.Ordinal);
        Assert.Equal(3, begun.Quorum.Voters.Count);
        Assert.Contains("77000", await RunningCluster.CtlAsync(any, "settings", "--json"), StringComparison.Ordinal);
        Assert.Contains("hand", await RunningCluster.CtlAsync(any, "device", "list"), StringComparison.Ordinal);
        Assert.Equal(tokens, await RunningCluster.CtlAsync(any, "token", "list", "--json"));
        await using LockdClient again = await ConnectAsync(any);
        HeldLock held = await Eventually.Ends(again.LockAsync(Resource, LockMode.EX, null, cancellation).AsTask(), "the lock in the new cluster");
        Promise.Kept(held.Token > greatest, $"the token {held.Token} is not greater than {greatest}");
        await held.UnlockAsync();
    }

    private static string[] Restore(string backup, NodeDefinition node) =>
        ["restore", backup, "--data-dir", Path.Combine(node.Folder, "data"), "--node", node.Name, "--stopped", "n1,n2,n3", "--who", "ann", "--yes", Name];

    private static async Task Stop(IEnumerable<NodeDefinition> nodes)
    {
        Parallel.ForEach(nodes, node => node.Power.Off());
        await Eventually.Holds(() => nodes.All(node => !node.Power.IsOn), "the nodes to be off");
    }

    private static async Task<LockdClient> ConnectAsync(NodeDefinition node) => await Eventually.Gives(
        async () =>
        {
            try
            {
                return await LockdClient.ConnectAsync(node.LockdSocket, LocalCluster.UserSpaceSpace, TestContext.Current.CancellationToken);
            }
            catch (Exception error) when (error is LockdConnectException or IOException or System.Net.Sockets.SocketException)
            {
                return null;
            }
        },
        $"lockd of {node.Name} to serve");
}
