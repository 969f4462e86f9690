using System.Net.Sockets;
using Cluster.Threading;

namespace Cluster.Transport;

/// <summary>An outbound connection before its hello. The listener keeps the link's former connection until that hello.</summary>
internal sealed class DialedSocket(Dialer path, Socket socket) : IAsyncDisposable
{
    private readonly long _connectedAtMs = Environment.TickCount64;
    private LinkStream? _blocking;

    public Dialer Path => path;

    public Socket Socket => socket;

    /// <summary>The outermost stream; null before <see cref="SecureAsync"/>.</summary>
    public Stream? Stream { get; private set; }

    /// <summary>Why the upgrade shows that the other end is not the expected node; null if it does not.</summary>
    public string? Disproof { get; private set; }

    /// <exception cref="TimeoutException">No answer came within <see cref="LinkOptions.ConnectTimeout"/>.</exception>
    public static async Task<DialedSocket> ConnectAsync(Dialer path, LinkOptions options, CancellationToken end) =>
        new(path, await WithinAsync("connecting", options.ConnectTimeout, 0, path.ConnectAsync, end).On(Lanes.Library));

    /// <summary>Configures the socket and runs the upgrade, unless that is done.</summary>
    public async Task SecureAsync(LinkOptions options, uint remote, CancellationToken end)
    {
        if (Stream is not null)
        {
            return;
        }

        LinkSocket.Configure(socket, options);
        _blocking = options.SharesPool && Lanes.Library.IsPoolBehind ? new LinkStream(socket, blocks: true) : null;
        Stream plain = Stream = _blocking ?? new NetworkStream(socket, ownsSocket: true);
        if (options.Upgrade is { } upgrade)
        {
            var context = new LinkUpgradeContext(IsDialer: true, socket.RemoteEndPoint, remote);
            UpgradedStream upgraded = await GreetAsync(
                "securing the connection", options, deadline => upgrade(plain, context, deadline).AsTask(), end)
                .On(Lanes.Library);
            Stream = upgraded.Stream;
            Disproof = upgraded.Disproof?.Invoke(remote);
        }
    }

    /// <summary>Runs one step in what is left of <see cref="LinkOptions.GreetingTimeout"/>.</summary>
    public Task<T> GreetAsync<T>(string step, LinkOptions options, Func<CancellationToken, Task<T>> run, CancellationToken end) =>
        WithinAsync(
            step,
            options.GreetingTimeout,
            Environment.TickCount64 - _connectedAtMs,

            // The cancellation of a read completes on the pool, which may have filled up since the step began.
            options.SharesPool ? deadline => run(deadline).Within(Lanes.Library, null, deadline) : run,
            end);

    /// <summary>The greeting is over.</summary>
    public void StopBlocking() => _blocking?.Blocks = false;

    public ValueTask DisposeAsync() => LinkSocket.CloseAsync(Stream, socket);

    private static async Task<T> WithinAsync<T>(
        string step, TimeSpan limit, long spentMs, Func<CancellationToken, Task<T>> run, CancellationToken end)
    {
        TimeSpan left = TimeSpan.FromMilliseconds(Math.Max(0, limit.TotalMilliseconds - spentMs));
        using CancellationTokenSource timeout = new(left, Lanes.Library.Time);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(end, timeout.Token);
        try
        {
            return await run(deadline.Token).On(Lanes.Library);
        }
        catch (OperationCanceledException) when (!end.IsCancellationRequested)
        {
            throw new TimeoutException($"{step} took longer than {limit.TotalMilliseconds:F0} ms");
        }
    }
}
