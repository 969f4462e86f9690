using System.Collections.Concurrent;

namespace Cluster.Integration.Tests.Services;

/// <summary>Asks the kernel again and again which machines have the address. One that is switched off has lost it.</summary>
internal sealed class AddressWatch : IAsyncDisposable
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(20);

    private readonly CancellationTokenSource _stop = new();
    private readonly Task _task;

    public AddressWatch(IReadOnlyList<ServiceHost> hosts) => _task = Task.Run(() => WatchAsync(hosts));

    /// <summary>Each time that a machine was seen to have got the address.</summary>
    public ConcurrentQueue<(string Node, DateTime Seen)> Arrivals { get; } = [];

    public ConcurrentQueue<string> Violations { get; } = [];

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _task;
        _stop.Dispose();
    }

    private async Task WatchAsync(IReadOnlyList<ServiceHost> hosts)
    {
        ServiceHost[] before = [];
        while (!_stop.IsCancellationRequested)
        {
            ServiceHost[] holders = [.. hosts.Where(host => host.HasAddress)];
            foreach (ServiceHost host in holders.Except(before))
            {
                Arrivals.Enqueue((host.Name, DateTime.UtcNow));
            }

            // The first is asked again, because the address may have moved between two looks.
            if (holders.Length > 1 && holders[0].HasAddress && Violations.IsEmpty)
            {
                Violations.Enqueue($"{holders[0].Name} and {holders[1].Name} had the address at the same time");
            }

            before = holders;
            await Task.Delay(s_pause, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
