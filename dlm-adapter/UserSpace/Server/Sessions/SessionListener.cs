using System.Net.Sockets;
using Cluster.Transport;
using Cluster.Transport.Polling;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>Accepts clients on the Unix socket, and owns the tasks that serve them.</summary>
internal sealed class SessionListener : IAsyncDisposable
{
    private readonly Reception _reception;
    private readonly TimeSpan _farewellTimeout;
    private readonly ILogger _logger;
    private readonly Socket _listener;
    private readonly SocketLoop _loop;
    private readonly CancellationTokenSource _stopAccepting = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _gate = new();
    private readonly HashSet<Task> _serving = [];
    private readonly Task _accepting;

    public SessionListener(string path, Reception reception, TimeSpan farewellTimeout, ILogger logger)
    {
        _reception = reception;
        _farewellTimeout = farewellTimeout;
        _logger = logger;
        _listener = SocketFileAt(path).Listen(backlog: 512);
        _loop = new SocketLoop();
        _accepting = Task.Run(AcceptAsync);
    }

    /// <summary>The file of the clients' socket. Its folder's permissions and the umask decide who may connect.</summary>
    public static SocketFile SocketFileAt(string path)
    {
        string cannot = $"cannot listen for clients on {path}";
        return new SocketFile(path)
        {
            CreatesFolder = false,
            IsRestricted = false,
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
        Task[] serving;
        lock (_gate)
        {
            serving = [.. _serving];
        }

        await Task.WhenAll(serving).ConfigureAwait(false);
        _loop.Dispose();
        _stop.Dispose();
        _stopAccepting.Dispose();
    }

    private async Task AcceptAsync()
    {
        while (!_stopAccepting.IsCancellationRequested)
        {
            try
            {
                Socket socket = await _listener.AcceptAsync(_stopAccepting.Token).ConfigureAwait(false);
                Own(Task.Run(() => ServeAsync(socket)));
            }
            catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
            {
                return;
            }
            catch (SocketException e)
            {
                // Out of descriptors or the like: clients can wait, the sessions that stand must not suffer.
                Log.AcceptFailed(_logger, e);
                await Task.Delay(TimeSpan.FromMilliseconds(100)).ConfigureAwait(false);
            }
        }
    }

    private void Own(Task serving)
    {
        lock (_gate)
        {
            _serving.Add(serving);
        }

        _ = serving.ContinueWith(
            done =>
            {
                lock (_gate)
                {
                    _serving.Remove(done);
                }
            },
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);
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
