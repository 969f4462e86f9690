using System.Diagnostics;
using Cluster.Api.Contract;
using Cluster.Tests.Support;
using Cluster.Tests.Support.Network;

namespace Cluster.Integration.Tests.Namespaces.LockdChaos;

/// <summary>
/// L6 with real processes and the default timing. One holder is stopped throughout, lockds are killed and restarted, and at the
/// same time the two networks are cut in turn. A run lasts CLUSTER_CONTAINMENT_SECONDS, and until each kind of fault has
/// happened. CLUSTER_CHAOS_SEED repeats its choices, though not its timing.
/// </summary>
public sealed class ContainmentChaosTests(ITestOutputHelper output)
{
    private const int Size = 3;
    private const int Networks = 2;
    private const int NodeOfHolder = 1;
    private const double MaxExtraWaitSeconds = 3;

    // A lockd that waited for the paused holder before it exits or serves would otherwise excuse every stall.
    private const double MaxAbsenceSeconds = 10;

    private readonly List<Interval> _absences = [];
    private int _cuts;

    [Tier(Tier.Full)]
    [Fact]
    public async Task A_paused_holder_restarts_of_lockd_and_the_loss_of_a_network_delay_no_unrelated_lock()
    {
        await using NamespacedCluster cluster = await NamespacedCluster.StartAsync(Size, Log, networks: Networks);
        LockdRig rig = new(cluster);
        await rig.RunAsync(output, () => RunAsync(cluster, rig));
    }

    private static Task WaitAsync(int milliseconds) => Task.Delay(milliseconds, TestContext.Current.CancellationToken);

    private async Task RunAsync(NamespacedCluster cluster, LockdRig rig)
    {
        ClientProcess holder = rig.StartClient(cluster.Nodes[NodeOfHolder], LockdRig.Counters);
        await holder.PauseAsync();
        Assert.True(await holder.SignalAsync("STOP"));
        ClientProcess rival = rig.StartClient(cluster.Nodes[NodeOfHolder + 1], LockdRig.Counters);

        int seed = LockdRig.Setting("CLUSTER_CHAOS_SEED", Environment.TickCount);
        Log($"seed {seed}");
        long began = Stopwatch.GetTimestamp();
        Task time = WaitAsync(LockdRig.Setting("CLUSTER_CONTAINMENT_SECONDS", 600) * 1000);
        Task restarts = RestartLockdsAsync(rig, new Random(seed), time, CheckHolder);
        Task faults = Task.WhenAll(restarts, CutNetworksAsync(cluster, new Random(~seed), restarts));
        Task<Interval[][]> asking = Task.WhenAll(cluster.Nodes.Select(node => Bystander.RunAsync(node, faults)));
        await faults;
        Interval[] waits = [.. (await Eventually.Ends(asking, "the grants of all unrelated names")).SelectMany(each => each)];
        double extraWait = Report(Interval.Since(began), waits);

        CheckHolder();
        Assert.True(await holder.SignalAsync("CONT"));
        await holder.ResumeAsync(TimeSpan.Zero, stop: false);
        await Eventually.Holds(() => rival.Progress > 0, "the lock of the resumed holder to pass on");
        Log($"{await rig.AuditAsync()} increments, all exact; no node was declared down");

        Assert.DoesNotContain(
            await cluster.EventsAsync(cluster.Nodes[0]),
            each => each.Data is GroupStopData stop && stop.Reason.Contains("expelled", StringComparison.Ordinal));
        Assert.Equal(_absences.Count, rig.ExitCodes.Count());
        Assert.All(rig.ExitCodes, code => Assert.True(code is 0 or 137, $"a lockd exited with {code}"));
        Log("no member was expelled");
        Assert.InRange(_absences.Max(each => each.Seconds), 0, MaxAbsenceSeconds);
        Promise.Kept(extraWait <= MaxExtraWaitSeconds, $"an unrelated request waited {extraWait:0.00} s while every lockd ran");

        // After each restart, so that the ends of the logs show the cause.
        void CheckHolder()
        {
            string? grant = File.ReadLines(rival.Journal).FirstOrDefault();
            Assert.False(holder.HasExited, "the paused holder has exited");
            Promise.Kept(grant is null, $"the lock of the paused holder was given away: {grant}");
        }
    }

    /// <summary>One lockd at a time, and first the paused holder's. It is away from the signal until the next is ready.</summary>
    private async Task RestartLockdsAsync(LockdRig rig, Random random, Task until, Action check)
    {
        for (int round = 0; !until.IsCompleted || round < 4; round++)
        {
            await WaitAsync(random.Next(1_000, 9_000));
            SupervisedLockd victim = rig.Lockds[round < 2 ? NodeOfHolder : random.Next(Size)];
            string signal = round % 2 == 0 ? "KILL" : "TERM";
            Log($"SIG{signal} to lockd on {victim.Node.Name}");
            (int starts, long from) = (victim.Starts, Stopwatch.GetTimestamp());
            Assert.True(await victim.Current.SignalAsync(signal), $"lockd on {victim.Node.Name} has exited by itself");
            await Eventually.Holds(() => victim.Starts > starts, $"the next lockd on {victim.Node.Name} to be ready");
            _absences.Add(Interval.Since(from));
            await rig.AllProgressAsync();
            check();
        }
    }

    /// <summary>A switch that drops all frames, or one without power, whose nodes see that the carrier is gone.</summary>
    private async Task CutNetworksAsync(NamespacedCluster cluster, Random random, Task until)
    {
        for (; !until.IsCompleted || _cuts < 2 * Networks; _cuts++)
        {
            (int network, bool isSilent) = (_cuts % Networks, _cuts / Networks % 2 == 0);
            await WaitAsync(random.Next(2_000, 5_000));
            Log($"network {network} {(isSilent ? "drops all frames" : "loses its carrier")}");
            cluster.Apply(Enumerable.Range(1, Size).Aggregate(
                LinkCuts.None,
                (cuts, node) => isSilent ? cuts.WithPair(node, (node % Size) + 1, network) : cuts.WithPulled(node, network)));
            await WaitAsync(random.Next(7_000, until.IsCompleted ? 8_000 : 25_000));
            cluster.Heal();
            Log($"network {network} is back");
        }
    }

    /// <returns>The longest wait beyond the time that a lockd was away, in seconds.</returns>
    private double Report(Interval run, Interval[] waits)
    {
        double[] extra = [.. waits.Select(wait => wait.SecondsOutside(_absences)).Order()];
        DateTime worst = DateTime.UtcNow - Stopwatch.GetElapsedTime(waits.MaxBy(wait => wait.SecondsOutside(_absences)).From);
        Log($"{run.Seconds:0} s, {_cuts} cuts of a network, {_absences.Count} restarts of lockd, which was away for "
            + $"{_absences.Average(each => each.Seconds):0.00} s on average and "
            + $"{_absences.Max(each => each.Seconds):0.00} s at most");
        Log($"{waits.Length} requests for unrelated names; the longest waited {waits.Max(wait => wait.Seconds):0.00} s");
        Log($"waits beyond the absence of a lockd: p50 {extra[extra.Length / 2]:0.000} s, "
            + $"p99 {extra[extra.Length * 99 / 100]:0.000} s, longest {extra[^1]:0.000} s (requested at {worst:HH:mm:ss.fff})");
        return extra[^1];
    }

    private void Log(string line) => output.WriteLine($"{DateTime.UtcNow:HH:mm:ss.fff} {line}");
}
