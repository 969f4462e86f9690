using Cluster.Consensus;
using Cluster.Membership.Protocol;
using Cluster.Runtime.Tests.Support;

namespace Cluster.Runtime.Tests;

/// <summary>Real data folders are replaced by older copies of themselves.</summary>
[Tier(Tier.Default)]
public sealed class RolledBackFolderTests
{
    private const string Warning = "This node's data folder was rolled back";

    [Theory]
    [InlineData(ConsensusEngine.BuiltIn, 3, 2)]
    [InlineData(ConsensusEngine.DotNext, 3, 2)]
    public async Task They_catch_up_by_themselves_also_if_the_others_are_no_majority(ConsensusEngine engine, int size, int count)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(size, engine: engine);
        TestNode leader = await cluster.LeaderAsync();
        TestNode[] victims = [.. cluster.Nodes.Where(node => node != leader).Take(count)];
        foreach (TestNode victim in victims)
        {
            await CopyAsync(victim);
        }

        ulong index = await CommitAsync(cluster);

        await Task.WhenAll(victims.Select(RollBackAsync));
        await Eventually.Holds(() => size > 2 * count || !leader.Runtime.Status.Log.IsLeader, "the leader to step down");
        await Task.WhenAll(victims.Select(victim => victim.StartAsync()));

        await Task.WhenAll(victims.Select(victim => CaughtUpAsync(victim, index)));
        Assert.Equal(victims, cluster.Nodes.Where(node => HasLogged(node, Warning)));
    }

    [Tier(Tier.Full)]
    [Theory]
    [InlineData(ConsensusEngine.BuiltIn, 3, 1)]
    [InlineData(ConsensusEngine.BuiltIn, 2, 1)]
    [InlineData(ConsensusEngine.DotNext, 3, 1)]
    public Task So_does_a_single_one(ConsensusEngine engine, int size, int count) =>
        They_catch_up_by_themselves_also_if_the_others_are_no_majority(engine, size, count);

    [Theory]
    [InlineData(ConsensusEngine.BuiltIn)]
    [InlineData(ConsensusEngine.DotNext)]
    public async Task A_follower_that_remembers_gets_no_vote_until_the_node_has_caught_up(ConsensusEngine engine)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(engine: engine);
        TestNode leader = await cluster.LeaderAsync();
        TestNode victim = cluster.Nodes.First(node => node != leader);
        TestNode witness = cluster.Nodes.Last(node => node != leader);
        await CopyAsync(victim);
        ulong index = await CommitAsync(cluster);

        await Task.WhenAll(leader.KillAsync(), RollBackAsync(victim));
        Term term = witness.Runtime.Status.Log.Term;
        await victim.StartAsync();
        await Eventually.Holds(() => HasLogged(witness, $"of {victim.Name} was rolled back"), "the follower to report it");
        await Task.Delay(2 * TestCluster.Timing.ElectionTimeoutMax, TestContext.Current.CancellationToken);

        Assert.Equal(term, witness.Runtime.Status.Log.Term);
        Assert.Equal([victim.Name], await victim.Runtime.ReadAsync((node, _) => node.VotersWithoutLog, CancellationToken.None));
        await leader.StartAsync();
        await CaughtUpAsync(victim, index);

        // The next election needs its vote.
        await Task.WhenAll(leader.KillAsync(), witness.KillAsync());
        await Eventually.Holds(() => !victim.Runtime.Status.Log.IsLeader, "no node to lead");
        await witness.StartAsync();
        await cluster.LeaderAsync();
    }

    private static bool HasLogged(TestNode node, string text) =>
        node.Log.Lines.Any(line => line.Contains(text, StringComparison.Ordinal));

    private static Task CaughtUpAsync(TestNode node, ulong index) => Eventually.Holds(
        () => HasLogged(node, "caught up after the rollback") && node.Runtime.Status.AppliedIndex.Value >= index,
        $"{node.Name} to catch up");

    private static async Task<ulong> CommitAsync(TestCluster cluster)
    {
        Command command = new() { GroupAck = new GroupAck { Group = "none" } };
        ulong index = (await Eventually.Ends(cluster[1].Runtime.SubmitAsync(command, CancellationToken.None), "a commit")).Index;
        await Eventually.Holds(() => cluster.Nodes.All(node => node.Runtime.Status.AppliedIndex.Value >= index), "all to apply");

        // Nothing shows that the receipts have arrived. They are sent within a quarter of this time.
        await Task.Delay(2 * TestCluster.Timing.ElectionTimeoutMin, TestContext.Current.CancellationToken);
        return index;
    }

    // Stopped meanwhile, because a copy of files that change is no image of a disk.
    private static async Task CopyAsync(TestNode node)
    {
        await node.KillAsync();
        string folder = node.Options.DataDirectory;
        foreach (string file in Directory.GetFiles(folder, "*", SearchOption.AllDirectories))
        {
            string copy = Path.Combine(folder + ".old", Path.GetRelativePath(folder, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }

        await node.StartDaemonAsync();
        await node.WaitUntilUpAsync();
    }

    private static async Task RollBackAsync(TestNode node)
    {
        await node.KillAsync();
        Directory.Delete(node.Options.DataDirectory, recursive: true);
        Directory.Move(node.Options.DataDirectory + ".old", node.Options.DataDirectory);
    }
}
