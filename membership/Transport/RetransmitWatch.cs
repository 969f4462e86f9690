using System.Diagnostics.CodeAnalysis;
using System.Net.Sockets;

namespace Cluster.Transport;

/// <summary>
/// Finds a replacement for a connection that waits in TCP's back-off. The pause between retransmissions doubles, so after a cut
/// the connection could stay silent for as long again. It is kept until a new one gets through. An idle one wakes no thread.
/// </summary>
/// <remarks>
/// With several paths an idle connection is checked once a second, too. A request may cross six links in turn, and would
/// otherwise wait for each of them to notice the same failed network.
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no wait handle, and senders may outlive the link.")]
internal sealed class RetransmitWatch(LinkPaths paths, SendQueue queue)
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
    public async Task<DialedSocket?> RunAsync(DialedSocket current, ConnectionLife life)
    {
        Socket socket = current.Socket;
        bool isProbed = false;
        while (!life.Token.IsCancellationRequested)
        {
            if (!isProbed && paths.AreSeveral)
            {
                isProbed = true;
                LinkSocket.ProbeWhenIdle(socket);
            }

            TimeSpan pause = isProbed && LinkSocket.UntilSilent(socket) is var left && left < s_checkAfter ? left : s_checkAfter;
            await Task.Delay(pause, life.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            while (!life.Token.IsCancellationRequested && IsLost())
            {
                if (await TryDialAsync(current.Path, life.Token).ConfigureAwait(false) is not { } next)
                {
                    continue;
                }

                // A path that has just recovered may well be losing packets.
                if (next.Path != current.Path || IsLost())
                {
                    life.End("replaced after the network lost its packets");
                    return next;
                }

                await next.DisposeAsync().ConfigureAwait(false);
            }

            // Disarmed first, so that a frame that comes now is not missed.
            await _armed.WaitAsync(0, CancellationToken.None).ConfigureAwait(false);
            Interlocked.Exchange(ref _isArmed, 0);
            if (queue.Count == 0 && !LinkSocket.SendState(socket).HasData)
            {
                Task armed = _armed.WaitAsync(isProbed ? LinkSocket.UntilSilent(socket) : Timeout.InfiniteTimeSpan, life.Token);
                await armed.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        return null;

        bool IsLost() =>
            LinkSocket.SendState(socket).IsBackingOff || (isProbed && LinkSocket.UntilSilent(socket) == TimeSpan.Zero);
    }

    /// <summary>Waits for the answer to a hello, and breaks the connection if its path fails while there is another.</summary>
    public async Task<ulong> AwaitAnswerAsync(Socket socket, Task<ulong> answer)
    {
        if (paths.AreSeveral)
        {
            LinkSocket.ProbeWhenIdle(socket);
            while (!answer.IsCompleted && LinkSocket.UntilSilent(socket) is { Ticks: > 0 } left)
            {
                await ((Task)answer).WaitAsync(left).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            if (!answer.IsCompleted)
            {
                LinkSocket.ShutDown(socket);
            }
        }

        return await answer.ConfigureAwait(false);
    }

    private async Task<DialedSocket?> TryDialAsync(Dialer suspect, CancellationToken end)
    {
        paths.ConnectionLost();
        Task pace = Task.Delay(Dialer.Interval, end);
        try
        {
            return await paths.ConnectAsync(suspect, end).ConfigureAwait(false);
        }
        catch (Exception)
        {
            // The reason is reported if the connection ends and the channel's own attempt fails too.
            await pace.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return null;
        }
    }
}
