using System.Net.Sockets;

namespace Cluster.Transport;

/// <summary>One socket of a <see cref="LinkListener"/> with its accept loop. Its connections outlast it.</summary>
internal sealed class ListeningSocket : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Socket _socket;
    private readonly Task _accepting;

    public ListeningSocket(Socket socket, Func<Socket, Task> admit, Action<Exception> failed, bool blocks)
    {
        _socket = socket;
        _accepting = new AcceptLoop(socket) { Failed = failed, Blocks = blocks }.RunAsync(admit, _stop.Token);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);

        // Closing alone would not free the port while a copy of the descriptor is left, and a child process that is just being
        // started (a fence agent, say) holds one until it executes its program.
        LinkSocket.ShutDown(_socket);
        _socket.Dispose();
        await _accepting.ConfigureAwait(false);
    }
}
