using System.Net.Sockets;
using Cluster.Transport;
using Cluster.Transport.Polling;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>Accepts clients on the Unix socket, and owns the tasks that serve them.</summary>
/// <remarks>It shares the loop of the lock links, so a request that needs another member changes no thread.</remarks>
internal sealed class SessionListener : IAsyncDisposable
{
    private readonly Reception _reception;
    private readonly TimeSpan _farewellTimeout;
    private readonly ILogger _logger;
    private readonly Socket _listener;
    private readonly SocketLoop _loop;
    private readonly CancellationTokenSource _stopAccepting = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly RunningTasks _serving = new();
    private readonly Task _accepting;

    public SessionListener(
        string path, UnixFileMode? mode, SocketLoop loop, Reception reception, TimeSpan farewellTimeout, ILogger logger)
    {
        _reception = reception;
        _farewellTimeout = farewellTimeout;
        _logger = logger;
        _listener = SocketFileAt(path, mode).Listen(backlog: 512);
        _loop = loop;
        _accepting = new AcceptLoop(_listener) { Failed = e => Log.AcceptFailed(logger, e), Pause = TimeSpan.FromSeconds(0.1) }
            .RunAsync(socket => _serving.Add(Task.Run(() => ServeAsync(socket))), _stopAccepting.Token);
    }

    /// <summary>The file of the clients' socket. Its folder's permissions and its mode decide who may connect.</summary>
    public static SocketFile SocketFileAt(string path, UnixFileMode? mode = null)
    {
        string cannot = $"cannot listen for clients on {path}";
        return new SocketFile(path)
        {
            CreatesFolder = false,
            IsRestricted = false,
            Mode = mode,
            NotASocketError = $"{cannot}: it is a file, not a socket; choose another path",
            InUseError = $"{cannot}: another process listens there; stop it or choose another path",
            ListenError = e => $"{cannot}: {e.Message}; check that its folder exists and is writable",
        };
    }

    /// <summary>
    /// Stops accepting, gives the clients, who were told that their space has ended, <see cref="LockdSettings.FarewellTimeout"/>
    /// to give up what they held, and hangs up then.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        await _stopAccepting.CancelAsync().ConfigureAwait(false);
        _listener.Dispose(); // Also deletes the socket's file. From now on the path may be a successor's.
        await _accepting.ConfigureAwait(false);
        _stop.CancelAfter(_farewellTimeout);
        await _serving.AllAsync().ConfigureAwait(false);
        _stop.Dispose();
        _stopAccepting.Dispose();
    }

    private async Task ServeAsync(Socket socket)
    {
        try
        {
            await _reception.ServeAsync(socket, _loop, _stop.Token).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            Log.SessionFailed(_logger, e); // The session stays open: it is unknown whether all was released.
        }
    }
}
