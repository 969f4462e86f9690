using System.Net.Sockets;
using System.Runtime.ExceptionServices;
using Cluster.Threading;

namespace Cluster.Transport;

/// <summary>
/// One attempt to connect over any of several paths. Each has a head start on the next, and the first to finish its upgrade wins.
/// A path that leads to another process, or carries only small packets, therefore hides no other.
/// </summary>
internal sealed class PathRace(LinkOptions options, uint remote, Dialer[] paths)
{
    private const int ConnectHeadStartMs = 200;

    // Longer, because a second handshake gives a busy peer more work.
    private const int UpgradeHeadStartMs = 600;

    private readonly Task<DialedSocket?>?[] _running = new Task<DialedSocket?>?[paths.Length];
    private readonly Exception?[] _failures = new Exception?[paths.Length];
    private long _nextStartMs;

    /// <summary>Returns the winner. If all paths fail, it throws the failure of the first.</summary>
    public async Task<DialedSocket> RunAsync(CancellationToken end)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(end);
        try
        {
            return await RaceAsync(over.Token).On(Lanes.Library);
        }
        finally
        {
            over.Cancel();
            foreach (Task<DialedSocket?> attempt in _running.OfType<Task<DialedSocket?>>())
            {
                if (await attempt.On(Lanes.Library) is { } loser)
                {
                    await loser.DisposeAsync().On(Lanes.Library);
                }
            }
        }
    }

    private async Task<DialedSocket> RaceAsync(CancellationToken over)
    {
        for (int started = 0; ;)
        {
            over.ThrowIfCancellationRequested();
            if (started < paths.Length
                && (Environment.TickCount64 >= Volatile.Read(ref _nextStartMs) || _failures[started - 1] is not null))
            {
                Volatile.Write(ref _nextStartMs, Environment.TickCount64 + ConnectHeadStartMs);
                _running[started] = TryAsync(started, over);
                started++;
            }

            if (Array.TrueForAll(_running, attempt => attempt is null))
            {
                ExceptionDispatchInfo.Throw(_failures[0]!);
            }

            Task tick = Task.Delay(Dialer.Interval, Lanes.Library.Time, over);
            await Task.WhenAny([tick, .. _running.OfType<Task>()]).On(Lanes.Library);
            for (int path = 0; path < started; path++)
            {
                if (_running[path] is { IsCompleted: true } ended)
                {
                    _running[path] = null;
                    if (await ended.On(Lanes.Library) is { } winner)
                    {
                        return winner;
                    }
                }
                else if (_running[path] is null && tick.IsCompleted && IsWorthRepeating(path))
                {
                    _running[path] = TryAsync(path, over);
                }
            }
        }
    }

    // Its network may return while another path's first attempt still waits for its timeout.
    private bool IsWorthRepeating(int path) => paths[path].IsEager && _failures[path] is SocketException or TimeoutException
        && Array.Exists(_failures, failure => failure is null);

    private async Task<DialedSocket?> TryAsync(int path, CancellationToken over)
    {
        DialedSocket? dialed = null;
        try
        {
            dialed = await DialedSocket.ConnectAsync(paths[path], options, over).On(Lanes.Library);
            Volatile.Write(ref _nextStartMs, Environment.TickCount64 + UpgradeHeadStartMs);
            await dialed.SecureAsync(options, remote, over).On(Lanes.Library);
            return dialed;
        }
        catch (Exception e)
        {
            // An upgrade may throw anything.
            _failures[path] = e;
            await LinkSocket.CloseAsync(dialed?.Stream, dialed?.Socket).On(Lanes.Library);
            return null;
        }
    }
}
