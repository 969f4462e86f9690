using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Tests.DevCluster;
using Cluster.Tests.DevCluster.Counters;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Namespaces.LockdChaos;

/// <summary>
/// Clients that never check their lock pause between a read and a write, while lockds are killed, terminated and stopped and
/// their links are cut. A run lasts CLUSTER_LOCKD_CHAOS_SECONDS, and until each kind of fault has happened.
/// CLUSTER_CHAOS_SEED repeats its choices, though not its timing.
/// </summary>
public sealed class LockdChaosTests(ITestOutputHelper output)
{
    private const int Size = 3;
    private const int Counters = 2;
    private const int MaxRoundsToSeeEveryFault = 30;
    private const int ExitExpelled = 3;

    // Left in order, join refused, expelled, SIGKILL.
    private static readonly int[] s_expectedExits = [0, 1, ExitExpelled, 137];

    private readonly List<SupervisedLockd> _lockds = [];

    // One for each node and counter, ordered by node.
    private readonly List<ClientProcess> _clients = [];
    private int _pauses;
    private int _stoppedClients;

    private int LateWrites => _clients.Sum(client => client.LateWrites);

    private IEnumerable<int> ExitCodes => _lockds.SelectMany(lockd => lockd.ExitCodes);

    [Tier(Tier.Full)]
    [Fact]
    public async Task Counters_stay_exact_and_no_node_is_fenced_whatever_happens_to_lockds_and_their_links()
    {
        await using NamespacedCluster cluster = await NamespacedCluster.StartAsync(Size, Log, change: options => options with
        {
            // About the slowest timing that this acknowledgement deadline allows.
            Timing = "{ profile: wan, heartbeatInterval: 100ms, electionTimeoutMin: 1200ms, electionTimeoutMax: 1600ms, "
                + "lease: 3s, stallThreshold: 500ms }",
            MoreConfiguration = $"groups:\n  ackDeadline: {LockdFaults.AckDeadlineSeconds}s\n",
        });
        await cluster.SettleAsync();
        await cluster.Running.Cluster.ProbeBmcsAsync(TestContext.Current.CancellationToken);
        try
        {
            foreach (NodeDefinition node in cluster.Nodes)
            {
                _lockds.Add(new SupervisedLockd(node));
                _clients.AddRange(Enumerable.Range(0, Counters).Select(
                    counter => new ClientProcess(node, Path.Combine(cluster.Running.Cluster.SharedFolder, $"lockd.{counter}"))));
            }

            await RunAsync(cluster);
        }
        catch
        {
            LogTails(cluster);
            throw;
        }
        finally
        {
            _clients.ForEach(client => client.Dispose());
            await Task.WhenAll(_lockds.Select(lockd => lockd.DisposeAsync().AsTask()));
        }
    }

    private async Task RunAsync(NamespacedCluster cluster)
    {
        int seed = Setting("CLUSTER_CHAOS_SEED", Environment.TickCount);
        Log($"seed {seed}");
        Random random = new(seed);
        LockdFaults faults = new(cluster.Nodes, random, Log);
        bool SawEverything() =>
            faults.AllKindsHappened && _stoppedClients > 0 && LateWrites > 0 && ExitCodes.Contains(ExitExpelled);

        await AllProgressAsync(cluster);
        long end = Environment.TickCount64 + (Setting("CLUSTER_LOCKD_CHAOS_SECONDS", 40) * 1000L);
        int rounds = 0;
        for (; Environment.TickCount64 < end || (!SawEverything() && rounds < MaxRoundsToSeeEveryFault); rounds++)
        {
            await DisturbAsync(faults, random);
            await AllProgressAsync(cluster);
        }

        await Task.WhenAll(_clients.Select(client => client.EndAsync()));
        CounterAudit audit = CounterAudit.Run(cluster.Running.Cluster.SharedFolder, _clients.Select(client => client.Journal));
        string exits = string.Join(", ", ExitCodes.Order().CountBy(code => code).Select(each => $"{each.Value} with {each.Key}"));
        string summary = $"{rounds} rounds; {faults}; lockd exited {exits}; {_pauses} pauses, {_stoppedClients} by SIGSTOP; "
            + $"{audit.Operations.Values.Sum()} increments, {LateWrites} after the loss of the lock";
        Log(summary);

        Promise.Kept(audit.Problems);
        Assert.True(audit.Exact && audit.TokensIncreasing);
        Assert.Equal(0, audit.InDoubt);
        Promise.Kept((await cluster.SettleAsync())
            .Where(each => NamespacedCluster.VictimOf(each) is not null)
            .Select(each => $"{each.Type} of a healthy node: {each.Data}"));
        Assert.All(cluster.Nodes, node => Assert.Equal(["on"], node.Power.Done));
        Assert.All(ExitCodes, code => Assert.Contains(code, s_expectedExits));
        Assert.True(SawEverything(), $"not every kind of fault happened: {summary}");
    }

    /// <summary>One or two lockds get a fault, the first while one of its clients is between its read and its write.</summary>
    private async Task DisturbAsync(LockdFaults faults, Random random)
    {
        int first = random.Next(Size);
        int second = (first + random.Next(1, Size)) % Size;

        // In half of the rounds the other counter stays busy, so that faults also hit requests in flight.
        List<ClientProcess> holders = [_clients[first * Counters]];
        if (random.Next(2) == 0)
        {
            holders.Add(_clients[(random.Next(Size) * Counters) + 1]);
        }

        await Task.WhenAll(holders.Select(holder => holder.PauseAsync()));
        Task<bool[]> pauses = Task.WhenAll(holders.Select(
            holder => holder.ResumeAsync(TimeSpan.FromMilliseconds(random.Next(500, 10_001)), stop: random.Next(2) == 0)));
        await Task.WhenAll(
            pauses,
            faults.InjectAsync(_lockds[first], TimeSpan.Zero),
            random.Next(4) == 0
                ? Task.CompletedTask
                : faults.InjectAsync(_lockds[second], TimeSpan.FromMilliseconds(random.Next(3000))));
        _pauses += holders.Count;
        _stoppedClients += (await pauses).Count(wasStopped => wasStopped);
    }

    private async Task AllProgressAsync(NamespacedCluster cluster)
    {
        long[] before = [.. _clients.Select(client => client.Progress)];
        await cluster.Running.UntilAsync(
            "the lock space is ready with a member on each node, and every client has got its lock again",
            cluster.Nodes,
            document => document.Groups is [{ State: GroupState.Ready, Members.Count: Size }]
                && _clients.Zip(before).All(each => each.First.Progress > each.Second));
        Log("all clients make progress");
    }

    // The folder does not outlive the test.
    private void LogTails(NamespacedCluster cluster)
    {
        IEnumerable<string> logs = cluster.Nodes.Select(node => Path.Combine(node.Folder, "clusterd.log"))
            .Concat(_lockds.Select(lockd => lockd.Log))
            .Concat(_clients.Select(client => client.Log));
        foreach (string log in logs.Where(File.Exists))
        {
            output.WriteLine($"--- {log}\n{string.Join('\n', File.ReadLines(log).TakeLast(40))}");
        }
    }

    private void Log(string line) => output.WriteLine($"{DateTime.UtcNow:HH:mm:ss.fff} {line}");

    private static int Setting(string name, int otherwise) =>
        Environment.GetEnvironmentVariable(name) is { } text ? int.Parse(text, CultureInfo.InvariantCulture) : otherwise;
}
