using System.Diagnostics;
using Cluster.Tests.DevCluster.Guests;
using Cluster.Tests.Support;
using Cluster.Tests.Support.Guests;

namespace Cluster.Benchmarks.Kernel;

/// <summary>Measures one system. Both go through the same steps, in guests of the same image, size and BMCs.</summary>
internal sealed class KernelRig(GuestCluster cluster, IClusterStack stack, KernelOptions options)
{
    private const int WarmUpSeconds = 3;

    private static readonly Volume s_volume = Volume.Gfs2;
    private static readonly TimeSpan s_settling = CorosyncStack.PostJoinDelay + TimeSpan.FromSeconds(2);

    private readonly List<string> _killed = [];
    private readonly Stopwatch _sinceJoin = new();

    /// <exception cref="InvalidOperationException">A step failed; the message has the guests' logs.</exception>
    public static async Task<KernelRow> MeasureAsync(string system, string folder, KernelOptions options)
    {
        await Locker.BuildAsync(folder);
        GuestClusterOptions guests = new()
        {
            Folder = folder,
            Kernels = [options.Kernel, options.Kernel, options.Kernel],

            // Guests that boot together come up many seconds apart.
            Timing = options.Timing.StartsWith('{') ? options.Timing : $"{{ profile: {options.Timing}, startupGrace: 5m }}",
            OnDown = "off",
            WithDaemons = system == KernelOptions.Ours,
        };
        await using GuestCluster cluster = await GuestCluster.StartAsync(guests, CancellationToken.None);
        IClusterStack stack = guests.WithDaemons ? new OwnStack(cluster, options.Timing) : new RivalStack(cluster);
        KernelRig rig = new(cluster, stack, options);
        try
        {
            return await rig.MeasureAsync(system);
        }
        catch (Exception e)
            when (e is InvalidOperationException or TimeoutException or HttpRequestException or BrokenPromiseException)
        {
            // The benchmark switches off by SIGKILL alone, which the switch does not record.
            string[] shot = [.. cluster.Guests.Where(guest => guest.Power.Done.Contains("off")).Select(guest => guest.Name)];
            string cause = shot.Length == 0
                ? e.Message
                : $"it fenced {string.Join(" and ", shot)} alive; choose a slower --timing";
            throw new InvalidOperationException($"{system} was not measured: {cause}\n{cluster.Diagnose()}", e);
        }
    }

    private async Task<KernelRow> MeasureAsync(string system)
    {
        await s_volume.FormatAsync(cluster.Guests[0], CancellationToken.None);
        await JoinAsync(cluster.Guests);
        var observed = Stopwatch.StartNew();
        List<double> rates = [];
        for (int nodes = 1; nodes <= cluster.Guests.Count; nodes++)
        {
            PingPong ring = new([.. cluster.Guests.Take(nodes)], $"{s_volume.Folder}/ping-pong-{nodes}");
            await ring.MeasureAsync(WarmUpSeconds, CancellationToken.None);
            rates.Add(await ring.MeasureAsync(options.Seconds, CancellationToken.None));
            await ring.StopAsync(CancellationToken.None);
        }

        List<double> failovers = [];
        while (true)
        {
            Guest worst = await stack.WorstVictimAsync();
            Guest[] others = [.. cluster.Guests.Where(guest => guest != worst)];
            (Guest victim, Guest survivor) = (failovers.Count % 2 == 0 ? worst : others[1], others[0]);
            failovers.Add(await KillAsync(victim, survivor));
            if (failovers.Count == options.Kills)
            {
                List<string> fenced = [.. await stack.FencedAsync(survivor)];
                Promise.Kept(_killed.All(fenced.Remove), "a lock passed on although its holder was not fenced");
                return new KernelRow(system, stack.Timing, rates, failovers, fenced.Count, observed.Elapsed.TotalSeconds);
            }

            int boot = victim.Boots + 1;
            victim.Power.On();
            await victim.WaitForBootAsync(boot, CancellationToken.None);
            await JoinAsync([victim]);
        }
    }

    private async Task JoinAsync(IReadOnlyList<Guest> booted)
    {
        await stack.JoinAsync(booted);
        _sinceJoin.Restart();
        foreach (Guest guest in booted)
        {
            await s_volume.MountAsync(guest, CancellationToken.None);
        }
    }

    /// <returns>The milliseconds from just before the kill until the grant is seen on the host.</returns>
    private async Task<double> KillAsync(Guest victim, Guest survivor)
    {
        string name = $"flock {s_volume.Folder}/lock";
        await GuestLock.HoldAsync(victim, name, CancellationToken.None);
        GuestLock waiter = await GuestLock.QueueAsync(survivor, name, CancellationToken.None);

        // The random part keeps the kill out of step with heartbeats and tokens.
        double settling = Math.Max(0, (s_settling - _sinceJoin.Elapsed).TotalSeconds);
        await Task.Delay(TimeSpan.FromSeconds(settling + Random.Shared.NextDouble()));
        Promise.Kept(waiter.IsWaiting, $"{waiter} was answered before the kill");
        long killed = Stopwatch.GetTimestamp();
        victim.Power.Kill();
        _killed.Add(victim.Name);
        await waiter.GrantedAsync(CancellationToken.None);
        double ms = Stopwatch.GetElapsedTime(killed).TotalMilliseconds;
        await waiter.KillAsync(CancellationToken.None);
        return ms;
    }
}
