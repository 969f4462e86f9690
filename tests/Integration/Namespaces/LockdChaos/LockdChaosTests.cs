namespace Cluster.Integration.Tests.Namespaces.LockdChaos;

/// <summary>
/// Clients that never check their lock pause between a read and a write, while lockds are killed, terminated and stopped and
/// their links are cut. A run lasts CLUSTER_LOCKD_CHAOS_SECONDS, and until each kind of fault has happened.
/// CLUSTER_CHAOS_SEED repeats its choices, though not its timing.
/// </summary>
public sealed class LockdChaosTests(ITestOutputHelper output)
{
    private const int Size = 3;
    private const int MaxRoundsToSeeEveryFault = 30;
    private const int ExitExpelled = 3;

    // Left in order, join refused, expelled, SIGKILL.
    private static readonly int[] s_expectedExits = [0, 1, ExitExpelled, 137];

    private int _pauses;
    private int _stoppedClients;

    [Tier(Tier.Full)]
    [Fact]
    public async Task Counters_stay_exact_and_no_node_is_fenced_whatever_happens_to_lockds_and_their_links()
    {
        await using NamespacedCluster cluster = await NamespacedCluster.StartAsync(Size, Log, change: options => options with
        {
            Tolerance = TimeSpan.Zero,

            // About the slowest timing that this acknowledgement deadline allows.
            Timing = "{ profile: wan, heartbeatInterval: 100ms, electionTimeoutMin: 1200ms, electionTimeoutMax: 1600ms, "
                + "lease: 3s, stallThreshold: 500ms }",
            MoreConfiguration = $"groups:\n  ackDeadline: {LockdFaults.AckDeadlineSeconds}s\n",
        });
        LockdRig rig = new(cluster);
        await rig.RunAsync(output, () => RunAsync(cluster, rig));
    }

    private async Task RunAsync(NamespacedCluster cluster, LockdRig rig)
    {
        int seed = LockdRig.Setting("CLUSTER_CHAOS_SEED", Environment.TickCount);
        Log($"seed {seed}");
        Random random = new(seed);
        LockdFaults faults = new(cluster.Nodes, random, Log);
        int LateWrites() => rig.Clients.Sum(client => client.LateWrites);
        bool SawEverything() =>
            faults.AllKindsHappened && _stoppedClients > 0 && LateWrites() > 0 && rig.ExitCodes.Contains(ExitExpelled);

        long end = Environment.TickCount64 + (LockdRig.Setting("CLUSTER_LOCKD_CHAOS_SECONDS", 40) * 1000L);
        int rounds = 0;
        for (; Environment.TickCount64 < end || (!SawEverything() && rounds < MaxRoundsToSeeEveryFault); rounds++)
        {
            await DisturbAsync(rig, faults, random);
            await rig.AllProgressAsync();
            Log("all clients make progress");
        }

        long increments = await rig.AuditAsync();
        string exits = string.Join(
            ", ", rig.ExitCodes.Order().CountBy(code => code).Select(each => $"{each.Value} with {each.Key}"));
        string summary = $"{rounds} rounds; {faults}; lockd exited {exits}; {_pauses} pauses, {_stoppedClients} by SIGSTOP; "
            + $"{increments} increments, {LateWrites()} after the loss of the lock";
        Log(summary);

        Assert.All(rig.ExitCodes, code => Assert.Contains(code, s_expectedExits));
        Assert.True(SawEverything(), $"not every kind of fault happened: {summary}");
    }

    /// <summary>One or two lockds get a fault, the first while one of its clients is between its read and its write.</summary>
    private async Task DisturbAsync(LockdRig rig, LockdFaults faults, Random random)
    {
        int first = random.Next(Size);
        int second = (first + random.Next(1, Size)) % Size;

        // In half of the rounds the other counter stays busy, so that faults also hit requests in flight.
        List<ClientProcess> holders = [rig.Clients[first * LockdRig.Counters]];
        if (random.Next(2) == 0)
        {
            holders.Add(rig.Clients[(random.Next(Size) * LockdRig.Counters) + 1]);
        }

        await Task.WhenAll(holders.Select(holder => holder.PauseAsync()));
        Task<bool[]> pauses = Task.WhenAll(holders.Select(
            holder => holder.ResumeAsync(TimeSpan.FromMilliseconds(random.Next(500, 10_001)), stop: random.Next(2) == 0)));
        await Task.WhenAll(
            pauses,
            faults.InjectAsync(rig.Lockds[first], TimeSpan.Zero),
            random.Next(4) == 0
                ? Task.CompletedTask
                : faults.InjectAsync(rig.Lockds[second], TimeSpan.FromMilliseconds(random.Next(3000))));
        _pauses += holders.Count;
        _stoppedClients += (await pauses).Count(wasStopped => wasStopped);
    }

    private void Log(string line) => output.WriteLine($"{DateTime.UtcNow:HH:mm:ss.fff} {line}");
}
