using System.Net.Sockets;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>Stands between clients and a lockd in this process, so that a test can lose messages and connections.</summary>
internal sealed class SocketRelay : IAsyncDisposable
{
    private readonly Socket _listener = NewSocket();
    private readonly List<Socket> _open = [];
    private readonly string _target;
    private readonly Task _accepting;
    private volatile bool _isCut;
    private int _dropped;

    public SocketRelay(string path, string target)
    {
        (Path, _target) = (path, target);
        _listener.Bind(new UnixDomainSocketEndPoint(path));
        _listener.Listen();
        _accepting = Task.Run(AcceptAsync);
    }

    public string Path { get; }

    public bool DropsRequests { get; set; }

    public bool DropsAnswers { get; set; }

    /// <summary>How many reads were dropped.</summary>
    public int Dropped => Volatile.Read(ref _dropped);

    /// <summary>How many connections have come.</summary>
    public int Accepted { get; private set; }

    /// <summary>Closes all connections, and new ones until <see cref="Heal"/>.</summary>
    public void Cut()
    {
        lock (_open)
        {
            _isCut = true;
            _open.ForEach(socket => socket.Dispose());
            _open.Clear();
        }
    }

    public void Heal() => (DropsRequests, DropsAnswers, _isCut) = (false, false, false);

    public async ValueTask DisposeAsync()
    {
        _listener.Dispose();
        await _accepting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Cut();
    }

    private static Socket NewSocket() => new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);

    private async Task AcceptAsync()
    {
        while (true)
        {
            _ = RelayAsync(await _listener.AcceptAsync());
        }
    }

    private async Task RelayAsync(Socket accepted)
    {
        using Socket client = accepted, server = NewSocket();
        lock (_open)
        {
            Accepted++;
            if (_isCut)
            {
                return;
            }

            _open.AddRange(client, server);
        }

        await server.ConnectAsync(new UnixDomainSocketEndPoint(_target));
        await Task.WhenAll(PumpAsync(client, server, () => DropsRequests), PumpAsync(server, client, () => DropsAnswers));
    }

    private async Task PumpAsync(Socket from, Socket to, Func<bool> drops)
    {
        byte[] buffer = new byte[64 * 1024];
        try
        {
            for (int read; (read = await from.ReceiveAsync(buffer)) > 0;)
            {
                _ = drops() ? Interlocked.Increment(ref _dropped) : await to.SendAsync(buffer.AsMemory(0, read));
            }
        }
        finally
        {
            to.Shutdown(SocketShutdown.Send);
        }
    }
}
