using System.Diagnostics;
using System.Globalization;
using System.Net;
using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.InProcess.Testing;
using Cluster.Locks.UserSpace.Client;
using Cluster.Locks.UserSpace.Server;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Benchmarks.Locks;

/// <summary>
/// One use of a lock by a client of lockd, in nanoseconds. Means, so that the round trips for tokens and lease count.
/// </summary>
/// <param name="ExclusiveNs">Lock in EX from the cache, read the token, unlock.</param>
/// <param name="SharedNs">The same in PR.</param>
/// <param name="UncachedNs">The same in EX without a cache.</param>
internal sealed record CachedReport(double ExclusiveNs, double SharedNs, double UncachedNs);

/// <summary>A cached lock of a client of lockd.</summary>
internal static class CachedPart
{
    public const double TargetNs = 1000;

    public const string Method =
        "cached: one client over the Unix socket of lockd's server, which runs in this process with membership from memory; "
        + "the mean of lock, token and unlock, with all round trips that reserve tokens and renew the lease";

    private const int Batch = 1000;

    public static async Task<CachedReport> RunAsync(LocksOptions options, string folder)
    {
        await using InMemoryCluster cluster = new();
        LockdSettings settings = new()
        {
            ClientSocket = Path.Combine(folder, "cached.sock"),
            Listen = new IPEndPoint(IPAddress.Loopback, 0),
            Spaces = ["bench"],
        };
        await using Lockd lockd =
            await Lockd.StartAsync(new InMemoryClient(cluster, cluster.AddNode("n1")), settings, NullLogger.Instance, default);
        LockdClient client = await LockdClient.ConnectAsync(settings.ClientSocket, "bench");
        await using LockCache cache = new(client);
        await MeanNsAsync(cache, LockMode.EX, options.Each * 2); // until it is compiled in full
        return new CachedReport(
            await MeanNsAsync(cache, LockMode.EX, options.Each),
            await MeanNsAsync(cache, LockMode.PR, options.Each),
            await MeanNsAsync(client, LockMode.EX, options.Each));
    }

    public static string Text(CachedReport cached) => string.Create(
        CultureInfo.InvariantCulture,
        $"{"cached",-9} lock + unlock through lockd: EX {cached.ExclusiveNs:0} ns, PR {cached.SharedNs:0} ns; "
        + $"EX without the cache {cached.UncachedNs:0} ns\n");

    private static async Task<double> MeanNsAsync(ILockSpace space, LockMode mode, TimeSpan duration)
    {
        string resource = $"{space.GetType().Name} {mode}";
        FencingToken last = FencingToken.None;
        long uses = 0;
        long began = Stopwatch.GetTimestamp();
        for (; Stopwatch.GetElapsedTime(began) < duration; uses += Batch)
        {
            for (int use = 0; use < Batch; use++)
            {
                await using HeldLock held = await space.LockAsync(resource, mode);
                FencingToken token = held.Token;
                last = mode != LockMode.EX || token > last
                    ? token
                    : throw new InvalidOperationException($"{token} followed {last}");
            }
        }

        return Math.Round(Stopwatch.GetElapsedTime(began).TotalNanoseconds / uses, 1);
    }
}
