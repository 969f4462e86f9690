using System.Net;

namespace Cluster.Transport;

/// <summary>
/// The endpoints of one listener, the preferred one first. A channel has one connection at a time, over any of them, so its
/// frames stay in order and sending does not depend on the number of paths. Thread-safe.
/// </summary>
internal sealed class LinkPaths(LinkOptions options, uint remote, EndPoint preferred)
{
    private static readonly TimeSpan s_returnInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly ReturnDelay _returnDelay = new();
    private volatile Dialer[] _paths = [new(preferred, options.Names, options.Restraint, options.SharesPool)];

    /// <summary>Whether there is more than one path now.</summary>
    public bool AreSeveral => Refresh().Length > 1;

    /// <inheritdoc cref="Dialer.IsEager"/>
    public bool IsEager => _paths[0].IsEager;

    public void ConnectionLost() => Array.ForEach(_paths, path => path.ConnectionLost());

    /// <summary>Connects over the first path that works.</summary>
    /// <param name="suspect">The path to try last, or null.</param>
    /// <param name="end">Gives it up.</param>
    public Task<DialedSocket> ConnectAsync(Dialer? suspect, CancellationToken end) => Refresh() switch
    {
        [var only] => DialedSocket.ConnectAsync(only, options, end),
        var all => new PathRace(options, remote, [.. all.OrderBy(path => path == suspect)]).RunAsync(end),
    };

    /// <summary>Tries the paths that are preferred to that of a connection, which keeps sending meanwhile.</summary>
    /// <returns>The socket for which the connection was ended; null if there is none.</returns>
    public async Task<DialedSocket?> ReturnAsync(Dialer current, ConnectionLife life)
    {
        if (current == _paths[0])
        {
            return null;
        }

        TimeSpan delay = _returnDelay.Left(Environment.TickCount64);
        while (!life.Token.IsCancellationRequested)
        {
            try
            {
                await Task.Delay(delay, life.Token).ConfigureAwait(false);
                PathRace race = new(options, remote, [.. Refresh().TakeWhile(path => path != current)]);
                DialedSocket better = await race.RunAsync(life.Token).ConfigureAwait(false);
                _returnDelay.Returned(Environment.TickCount64);
                life.End("replaced by a connection over a preferred path");
                return better;
            }
            catch (Exception)
            {
                // Whatever is wrong there, the present path works.
                delay = s_returnInterval;
            }
        }

        return null;
    }

    private Dialer[] Refresh()
    {
        if (options.OtherPaths?.Invoke() is not { } others)
        {
            return _paths;
        }

        lock (_gate)
        {
            return _paths = [_paths[0], .. others.Select(DialerOf)];
        }
    }

    private Dialer DialerOf(EndPoint endPoint) =>
        Array.Find(_paths, path => path.EndPoint.Equals(endPoint))
        ?? new Dialer(endPoint, options.Names, options.Restraint, options.SharesPool);
}
