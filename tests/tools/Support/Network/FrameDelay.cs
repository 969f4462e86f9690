using System.Diagnostics;
using System.Net.Sockets;
using System.Threading.Channels;

namespace Cluster.Tests.Support.Network;

/// <summary>
/// A slow hub, for kernels without netem: each frame that arrives at one port is sent out of all others a fixed time later.
/// </summary>
internal sealed class FrameDelay : IAsyncDisposable
{
    private readonly Channel<(Socket From, byte[] Frame, long At)> _frames =
        Channel.CreateBounded<(Socket, byte[], long)>(10_000);

    private readonly CancellationTokenSource _stop = new();
    private readonly Socket[] _ports;
    private readonly Task _relay;

    public FrameDelay(NetworkNamespace inside, IEnumerable<int> interfaces, TimeSpan delay)
    {
        _ports = [.. interfaces.Select(index => inside.Enter(() => PacketSocket.Open(index)))];
        _relay = Task.WhenAll(_ports.Select(ReceiveAsync).Append(SendAsync(delay)));
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _relay.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Array.ForEach(_ports, port => port.Dispose());
        _stop.Dispose();
        if (_relay.Exception is { } failure)
        {
            throw new InvalidOperationException($"the relay of frames failed: {failure.Message}", failure);
        }
    }

    private async Task ReceiveAsync(Socket port)
    {
        byte[] buffer = new byte[128 * 1024];
        while (true)
        {
            int length = await port.ReceiveAsync(buffer, _stop.Token);
            await _frames.Writer.WriteAsync((port, buffer[..length], Stopwatch.GetTimestamp()), _stop.Token);
        }
    }

    private async Task SendAsync(TimeSpan delay)
    {
        await foreach ((Socket from, byte[] frame, long at) in _frames.Reader.ReadAllAsync(_stop.Token))
        {
            while (delay - Stopwatch.GetElapsedTime(at) is { Ticks: > 0 } rest)
            {
                await Task.Delay((int)Math.Ceiling(rest.TotalMilliseconds), _stop.Token);
            }

            foreach (Socket port in _ports.Where(port => port != from))
            {
                await port.SendAsync(frame, _stop.Token);
            }
        }
    }
}
