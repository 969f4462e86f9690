using System.Diagnostics;
using Cluster.Benchmarks.Locks.Others;
using Cluster.Benchmarks.Locks.Servers;

namespace Cluster.Benchmarks.Locks.Service;

/// <summary>Requests that arrive at random at a fixed rate. A wait counts from the arrival, so a pause counts often.</summary>
internal static class Arrivals
{
    private const int Clients = 8;

    /// <summary>The waits after <paramref name="lead"/>, in milliseconds and in order of length.</summary>
    public static async Task<double[]> MeasureAsync(ClientTarget target, int perSecond, TimeSpan lead, TimeSpan duration)
    {
        ILockClient[] clients = await Task.WhenAll(Enumerable.Range(0, Clients)
            .Select(each => SocketClients.ConnectAsync(target.Kind, target.Address, (perSecond * 1000L) + each)));
        long from = Stopwatch.GetTimestamp() + (long)(lead.TotalSeconds * Stopwatch.Frequency);
        long until = from + (long)(duration.TotalSeconds * Stopwatch.Frequency);
        List<double>[] waits = await Task.WhenAll(clients.Select((client, seed) =>
            Task.Factory.StartNew(() => Use(client, new Random(seed)), TaskCreationOptions.LongRunning)));
        await Task.WhenAll(clients.Select(client => client.DisposeAsync().AsTask()));
        return [.. waits.SelectMany(each => each).Order()];

        List<double> Use(ILockClient client, Random random)
        {
            List<double> own = [];
            for (long arrival = Stopwatch.GetTimestamp(); arrival < until || own.Count == 0;)
            {
                arrival += (long)(-Math.Log(1 - random.NextDouble()) * Clients / perSecond * Stopwatch.Frequency);
                NativeMethods.SleepUntil(arrival);
                client.UseAsync().AsTask().Wait();
                if (arrival >= from)
                {
                    own.Add(Stopwatch.GetElapsedTime(arrival).TotalMilliseconds);
                }
            }

            return own;
        }
    }
}
