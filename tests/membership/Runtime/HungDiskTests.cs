using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime.Tests.Support;

namespace Cluster.Runtime.Tests;

/// <summary>L4 with real links and both engines: a disk that stops syncing is named by every node.</summary>
[Tier(Tier.Full)]
public sealed class HungDiskTests
{
    // With two disks hung no leader can be elected, so the first one must outlast a pause of this process on a busy machine.
    private static readonly MembershipTiming s_timing = TestCluster.Timing with
    {
        ElectionTimeoutMin = TimeSpan.FromSeconds(2),
        ElectionTimeoutMax = TimeSpan.FromSeconds(3),
        Lease = TimeSpan.FromSeconds(6),
        StallThreshold = TimeSpan.FromSeconds(1.8),
    };

    [Sample]
    [Theory]
    [InlineData(ConsensusEngine.BuiltIn)]
    public Task Hung_disks_of_the_followers_stop_commits(ConsensusEngine engine) => RunAsync(engine, async (cluster, hang) =>
    {
        TestNode leader = await cluster.LeaderAsync();
        TestNode[] followers = [.. cluster.Nodes.Where(node => node != leader)];
        Array.ForEach(followers, hang);

        _ = SubmitAsync(leader);

        StalledNode[] nodes = [.. followers.Select(node => new StalledNode(node.Id, LogStallCause.FollowerDisk))];
        await EverywhereAsync(cluster, new LogStall(true, LogStallCause.FollowerDisk, nodes).Equals);
        Assert.Contains(leader.Log.Lines, line => line.Contains("commits have stopped", StringComparison.Ordinal));
    });

    [Theory]
    [InlineData(ConsensusEngine.DotNext)]
    public Task So_they_do_on_the_other_engine(ConsensusEngine engine) =>
        Hung_disks_of_the_followers_stop_commits(engine);

    /// <summary>The built-in engine commits without the leader's copy. DotNext needs it, so its leader steps down.</summary>
    [Theory]
    [InlineData(ConsensusEngine.BuiltIn)]
    [InlineData(ConsensusEngine.DotNext)]
    public Task A_hung_disk_of_the_leader_is_survived(ConsensusEngine engine) => RunAsync(engine, async (cluster, hang) =>
    {
        TestNode leader = await cluster.LeaderAsync();
        hang(leader);

        await Eventually.Ends(SubmitAsync(cluster.Nodes.First(node => node != leader)), "a commit");

        await EverywhereAsync(cluster, stall =>
            stall is { CommitsStopped: false, Nodes: [{ Cause: LogStallCause.LeaderDisk or LogStallCause.FollowerDisk } only] }
            && only.Node == leader.Id);
        Assert.All(cluster.Nodes, node => Assert.DoesNotContain(node.Seen(), seen => seen.NodeDown is not null));
        await Eventually.Holds(() => cluster.Nodes.All(node => node.Runtime.IsQuorate), "leases on all nodes");
    });

    private static async Task RunAsync(ConsensusEngine engine, Func<TestCluster, Action<TestNode>, Task> test)
    {
        await using var cluster = new TestCluster(engine: engine);
        var disks = cluster.Nodes.ToDictionary(node => node, _ => new ManualResetEventSlim(true));
        foreach ((TestNode node, ManualResetEventSlim disk) in disks)
        {
            node.Options = node.Options with { Timing = s_timing, WithEachSync = () => disk.Wait(TimeSpan.FromMinutes(2)) };
        }

        try
        {
            await Task.WhenAll(cluster.Nodes.Select(node => node.StartAsync()));
            await cluster.WaitUntilUpAsync();
            await test(cluster, node => disks[node].Reset());
        }
        finally
        {
            disks.Values.ToList().ForEach(disk => disk.Set());
        }
    }

    private static Task<CommandOutcome> SubmitAsync(TestNode node) =>
        node.Runtime.SubmitAsync(new Command { GroupLeave = new GroupLeave { Group = "none", Member = 1 } }, default);

    private static async Task EverywhereAsync(TestCluster cluster, Func<LogStall?, bool> isExpected)
    {
        foreach (TestNode node in cluster.Nodes)
        {
            await Eventually.Holds(
                async () => isExpected(await node.Runtime.ReadAsync((core, _) => core.Stall, default)),
                $"{node.Name} to report the stall",
                () => string.Join('\n', node.Log.Lines.TakeLast(20)));
        }
    }
}
