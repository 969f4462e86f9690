using System.Globalization;
using Cluster.ConsensusNode.Control;
using Cluster.ConsensusNode.Driving;
using Cluster.ConsensusNode.State;
using Cluster.Integration.Tests.Chaos;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests;

/// <summary>
/// The replicated log in real processes that are killed at random. CLUSTER_CHAOS_SECONDS makes it last longer than the 30 seconds of an
/// ordinary run; CLUSTER_CHAOS_SEED repeats a run's choices, though not its timing.
/// </summary>
public class ChaosTests(ITestOutputHelper output)
{
    private const int Nodes = 5;
    private const int Clients = 4;
    private static readonly TimeSpan s_killPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_longestOutage = TimeSpan.FromSeconds(2);

    [Tier(Tier.Full)]
    [Fact]
    public Task Every_acknowledged_proposal_survives_kills_and_changes_of_configuration_in_order_on_all_nodes() =>
        RunAsync(seconds: 30, ["--voters", "1,2,3", "--compact-every", "3000", "--trailing", "300"], oneAtATime: false, leastPerSecond: 100);

    [Theory]
    [InlineData("built-in")]
    [InlineData("dotnext")]
    [Tier(Tier.Full)]
    public Task Five_voters_with_slow_disks_lose_nothing_and_no_two_leases_overlap(string engine) =>
        RunAsync(
            seconds: 20,
            ["--engine", engine, "--sync-delay", "100", "--compact-every", "40", "--trailing", "5"],
            oneAtATime: true,
            leastPerSecond: 10);

    [Fact]
    public void The_check_finds_overlapping_leases()
    {
        Assert.Empty(LeaseCheck.Find([new(1, 10, 20), new(1, 10, 30), new(2, 30, 40)]));
        Assert.Contains("term 3 began 1 ns", Assert.Single(LeaseCheck.Find([new(1, 10, 30), new(2, 30, 0), new(3, 29, 40)])));
        Assert.Contains("two leaders", Assert.Single(LeaseCheck.Find([new(1, 10, 20), new(1, 11, 20)])));
    }

    private async Task RunAsync(int seconds, string[] options, bool oneAtATime, int leastPerSecond)
    {
        TimeSpan duration = TimeSpan.FromSeconds(Setting("CLUSTER_CHAOS_SECONDS", seconds));
        int seed = Setting("CLUSTER_CHAOS_SEED", Environment.TickCount);
        output.WriteLine($"seed {seed}");
        using TemporaryFolder folder = new();
        using NodeGroup group = new(folder.Path, Nodes, [.. options, "--leases", "--journal"]);
        group.Start();
        await group.LeaderAsync(TestContext.Current.CancellationToken);
        ChaosClient[] clients = [.. Enumerable.Range(1, Clients).Select(i => new ChaosClient(group, (ulong)i << 40))];
        Changer changer = new(group, new Random(seed), oneAtATime);

        int kills;
        using (CancellationTokenSource end = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken))
        {
            Task[] work = [.. clients.Select(client => client.RunAsync(end.Token)), changer.RunAsync(end.Token)];
            kills = await KillAsync(group, new Random(seed + 1), duration, () => changer.Begun > duration.TotalSeconds / 10);
            await end.CancelAsync();
            await Eventually.Ends(Task.WhenAll(work), "the clients ending");
        }

        await Eventually.Holds(changer.TryTakeInAllAsync, "all nodes take part");
        await group.AgreedAsync(TestContext.Current.CancellationToken);
        JournalEntry[][] journals = await JournalsAsync(group, folder);
        ProposalRecord[] records = [.. clients.SelectMany(client => client.Records)];
        int acknowledged = records.Count(record => record.Acknowledged != 0);
        output.WriteLine(
            $"{kills} kills, {changer.Begun} changes, {changer.Transfers} transfers; {records.Length} proposals, {acknowledged} acknowledged, {journals[0].Length} in the log");
        Promise.Kept(JournalCheck.Find(journals, records));
        LeaseClaim[] claims = [.. Directory.EnumerateFiles(folder.Path, "*.leases", SearchOption.AllDirectories).SelectMany(LeaseFile.Read)];
        output.WriteLine($"{claims.Length} leases in {claims.DistinctBy(claim => claim.Term).Count()} terms");
        Promise.Kept(LeaseCheck.Find(claims));
        Assert.NotEmpty(claims);

        // A run in which little happened would show nothing.
        Assert.True(acknowledged > leastPerSecond * duration.TotalSeconds, $"only {acknowledged} proposals were acknowledged");
        Assert.True(changer.Begun > duration.TotalSeconds / 10, $"only {changer.Begun} changes were begun");
        foreach (NodeProcess node in group.Nodes)
        {
            Assert.True(await node.TryStatusAsync() is { Snapshot: > 0 }, $"node {node.Id} has no snapshot");
        }
    }

    [Fact]
    public void The_check_finds_each_kind_of_broken_promise()
    {
        JournalEntry[] journal = [new(2, 10), new(3, 11), new(5, 12)];
        ProposalRecord Told(ulong id, ulong index, long sent = 1, long acknowledged = 2) =>
            new(id, sent) { Index = index, Acknowledged = acknowledged };

        Assert.Empty(JournalCheck.Find([journal, [.. journal]], [Told(10, 2), Told(11, 3), new(99, 1) { Lost = true }]));
        Assert.Contains("differ from entry 2", Assert.Single(JournalCheck.Find([journal, journal[..2]], [])));
        Assert.Contains("is gone", Assert.Single(JournalCheck.Find([journal], [Told(13, 4)])));
        Assert.Contains("stands at 3", Assert.Single(JournalCheck.Find([journal], [Told(11, 2)])));
        Assert.Contains("was said to be lost", Assert.Single(JournalCheck.Find([journal], [new(12, 1) { Lost = true }])));
        Assert.Contains("stands at 2 and at 6", Assert.Single(JournalCheck.Find([[.. journal, new(6, 10)]], [])));
        Assert.Contains("comes after", Assert.Single(JournalCheck.Find([[.. journal, new(4, 14)]], [])));
        Assert.Contains("was made after index 3", Assert.Single(JournalCheck.Find([journal], [Told(11, 3), Told(10, 2, sent: 3, acknowledged: 4)])));
    }

    private static int Setting(string name, int otherwise) =>
        Environment.GetEnvironmentVariable(name) is { } text ? int.Parse(text, CultureInfo.InvariantCulture) : otherwise;

    /// <summary>Kills a random node every second, and starts it again after up to two; in the end all run.</summary>
    /// <remarks>Continues past the duration until enough has happened, for one deadline at most.</remarks>
    private static async Task<int> KillAsync(NodeGroup group, Random random, TimeSpan duration, Func<bool> isEnough)
    {
        long end = Environment.TickCount64 + (long)duration.TotalMilliseconds;
        long latest = end + (long)Eventually.Deadline.TotalMilliseconds;
        int kills = 0;
        Dictionary<NodeProcess, Task> restarts = [];
        while (Environment.TickCount64 < (isEnough() ? end : latest))
        {
            await Task.Delay(s_killPause, TestContext.Current.CancellationToken);
            NodeProcess node = group.Nodes[random.Next(Nodes)];
            if (node.IsRunning)
            {
                node.Kill();
                kills++;
                restarts[node] = RestartAsync(node, random.NextDouble() * s_longestOutage);
            }
            else
            {
                // The restart is read first: it may end between the two readings.
                bool isToCome = restarts.TryGetValue(node, out Task? restart) && !restart.IsCompleted;
                Assert.True(isToCome || node.IsRunning, $"node {node.Id} exited by itself: {node.Errors}");
            }
        }

        await Task.WhenAll(restarts.Values);
        return kills;
    }

    private static async Task RestartAsync(NodeProcess node, TimeSpan outage)
    {
        await Task.Delay(outage, TestContext.Current.CancellationToken);
        node.Start();
    }

    private static async Task<JournalEntry[][]> JournalsAsync(NodeGroup group, TemporaryFolder folder)
    {
        List<JournalEntry[]> journals = [];
        foreach (NodeProcess node in group.Nodes)
        {
            string path = folder[$"journal-{node.Id}"];
            await node.AskAsync(new ControlRequest("journal") { Path = path });
            journals.Add(JournalEntry.Read(path));
        }

        return [.. journals];
    }
}
