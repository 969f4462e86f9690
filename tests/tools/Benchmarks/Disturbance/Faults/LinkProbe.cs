using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Cluster.Tests.Support.Network;

namespace Cluster.Benchmarks.Disturbance;

/// <summary>Measures a link with a datagram every 20 ms, independently of the system under test.</summary>
internal sealed class LinkProbe : IAsyncDisposable
{
    private readonly ConcurrentQueue<(int Number, long SentAt, TimeSpan Delay)> _arrived = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly Rig _rig;
    private readonly UdpClient _sender;
    private readonly UdpClient _receiver;
    private readonly Task _loops;

    public LinkProbe(Rig rig, int from, int to)
    {
        UdpClient Open(int node) => rig.Network.Node(node).Enter(() => new UdpClient(AnyPortOf(node)));
        (_rig, _sender, _receiver) = (rig, Open(from), Open(to));
        _loops = Task.WhenAll(ReceiveAsync(), SendAsync());
    }

    /// <summary>The longest time between two datagrams that arrived, with lost ones between them.</summary>
    public double OutageSeconds => _arrived.Zip(_arrived.Skip(1))
        .Where(pair => pair.Second.Number > pair.First.Number + 1)
        .Max(pair => (double?)Stopwatch.GetElapsedTime(pair.First.SentAt, pair.Second.SentAt).TotalSeconds) ?? 0;

    public double LossPercent => _arrived.ToArray() is [.., var last] all ? 100 - (100.0 * all.Length / last.Number) : 100;

    public double MedianDelayMs =>
        _arrived.Select(each => each.Delay.TotalMilliseconds).Order().ElementAtOrDefault(_arrived.Count / 2);

    public static IPEndPoint AnyPortOf(int node) => new(IPAddress.Parse(NamespaceNetwork.Address(node, 0)), 0);

    /// <summary>Waits for a datagram that is sent from now on.</summary>
    public Task PassesAsync()
    {
        long now = Stopwatch.GetTimestamp();
        return _rig.UntilAsync("the link to pass a datagram", () => _arrived.Any(each => each.SentAt > now));
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _loops.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _sender.Dispose();
        _receiver.Dispose();
        _stop.Dispose();
    }

    private async Task SendAsync()
    {
        for (int number = 1; ; number++)
        {
            byte[] datagram = [.. BitConverter.GetBytes(number), .. BitConverter.GetBytes(Stopwatch.GetTimestamp())];
            await _sender.SendAsync(datagram, (IPEndPoint)_receiver.Client.LocalEndPoint!, _stop.Token);
            await Task.Delay(20, _stop.Token);
        }
    }

    private async Task ReceiveAsync()
    {
        while (true)
        {
            byte[] datagram = (await _receiver.ReceiveAsync(_stop.Token)).Buffer;
            long sentAt = BitConverter.ToInt64(datagram, sizeof(int));
            _arrived.Enqueue((BitConverter.ToInt32(datagram), sentAt, Stopwatch.GetElapsedTime(sentAt)));
        }
    }
}
