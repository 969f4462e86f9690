using System.Diagnostics.CodeAnalysis;
using System.Net.Sockets;

namespace Cluster.Transport;

/// <summary>
/// Finds a replacement for a connection that waits in TCP's back-off. The pause between retransmissions doubles, so after a cut
/// the connection could stay silent for as long again. It is kept until a new one gets through. An idle one wakes no thread.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no wait handle, and senders may outlive the link.")]
internal sealed class RetransmitWatch(Dialer dialer, SendQueue queue, TimeSpan connectTimeout)
{
    private static readonly TimeSpan s_checkAfter = TimeSpan.FromMilliseconds(200);

    private readonly SemaphoreSlim _armed = new(0);
    private int _isArmed;

    /// <summary>A frame is about to be sent.</summary>
    public void Arm()
    {
        if (Volatile.Read(ref _isArmed) == 0 && Interlocked.Exchange(ref _isArmed, 1) == 0)
        {
            _armed.Release();
        }
    }

    /// <summary>Watches one connection until its end.</summary>
    /// <returns>The connected socket for which it was ended; null if it ended for another reason.</returns>
    public async Task<Socket?> RunAsync(Socket socket, ConnectionLife life)
    {
        while (!life.Token.IsCancellationRequested)
        {
            await Task.Delay(s_checkAfter, life.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            while (!life.Token.IsCancellationRequested && LinkSocket.SendState(socket).IsBackingOff)
            {
                Socket? next = await TryDialAsync(life.Token).ConfigureAwait(false);
                if (next is not null && LinkSocket.SendState(socket).IsBackingOff)
                {
                    life.End("replaced after the network lost its packets");
                    return next;
                }

                next?.Dispose();
            }

            // Disarmed first, so that a frame that comes now is not missed.
            await _armed.WaitAsync(0, CancellationToken.None).ConfigureAwait(false);
            Interlocked.Exchange(ref _isArmed, 0);
            if (queue.Count == 0 && !LinkSocket.SendState(socket).HasData)
            {
                await _armed.WaitAsync(life.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        return null;
    }

    private async Task<Socket?> TryDialAsync(CancellationToken end)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(end);
        deadline.CancelAfter(connectTimeout);
        dialer.ConnectionLost();
        try
        {
            return await dialer.ConnectAsync(deadline.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            await Task.Delay(Dialer.Interval, deadline.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return null;
        }
    }
}
