using System.Net;
using Microsoft.AspNetCore.Connections;

namespace Cluster.Api.Server.Hosting;

/// <summary>
/// Bounds the TCP connections of the API, each of which holds memory before anybody knows who calls. No single address gets all places, so that health checks and operators
/// still get in beside one that floods. Safe for concurrent use.
/// </summary>
/// <param name="most">How many there are at most.</param>
internal sealed class ConnectionGate(int most)
{
    /// <summary>An address holds at most so many times what is free: three quarters when it is alone, and the next one three quarters of the rest.</summary>
    private const int Share = 3;

    private readonly Lock _gate = new();
    private readonly Dictionary<IPAddress, int> _held = [];
    private int _open;
    private long _refused;

    /// <summary>How many were closed at once for want of a place.</summary>
    public long Refused => Interlocked.Read(ref _refused);

    /// <summary>Serves a connection if it has a place; otherwise it is closed, unread.</summary>
    public async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        IPAddress address = ((IPEndPoint)connection.RemoteEndPoint!).Address;
        if (!TryEnter(address))
        {
            Interlocked.Increment(ref _refused);
            return;
        }

        try
        {
            await next(connection).ConfigureAwait(false);
        }
        finally
        {
            Leave(address);
        }
    }

    private bool TryEnter(IPAddress address)
    {
        lock (_gate)
        {
            int held = _held.GetValueOrDefault(address);
            if (held >= Share * (most - _open))
            {
                return false;
            }

            _held[address] = held + 1;
            _open++;
            return true;
        }
    }

    private void Leave(IPAddress address)
    {
        lock (_gate)
        {
            _open--;
            if (--_held[address] == 0)
            {
                _held.Remove(address);
            }
        }
    }
}
