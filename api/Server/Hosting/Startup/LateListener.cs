using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace Cluster.Api.Server.Hosting;

/// <summary>Lets the web server start while the API's TCP address can't be had, and serves there as soon as it can.</summary>
internal sealed class LateListener(ListenSockets sockets, SocketTransportFactory transport)
    : IConnectionListenerFactory, IConnectionListenerFactorySelector
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    public bool CanBind(EndPoint endpoint) => endpoint is IPEndPoint && sockets.TcpTrouble is not null;

    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        ValueTask.FromResult<IConnectionListener>(new Waiting(endpoint, stop => BindLaterAsync(endpoint, stop)));

    /// <returns>Null if it was stopped first.</returns>
    private async Task<IConnectionListener?> BindLaterAsync(EndPoint endpoint, CancellationToken stop)
    {
        try
        {
            do
            {
                await Task.Delay(s_pause, stop).ConfigureAwait(false);
            }
            while (!await Task.Run(sockets.TryTakeTcp, stop).WaitAsync(stop).ConfigureAwait(false));

            return await transport.BindAsync(endpoint, stop).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    private sealed class Waiting : IConnectionListener
    {
        private readonly CancellationTokenSource _stop = new();
        private readonly Task<IConnectionListener?> _bound;

        public Waiting(EndPoint endpoint, Func<CancellationToken, Task<IConnectionListener?>> bind) =>
            (EndPoint, _bound) = (endpoint, bind(_stop.Token));

        public EndPoint EndPoint { get; }

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default) =>
            await _bound.ConfigureAwait(false) is { } bound
                ? await bound.AcceptAsync(cancellationToken).ConfigureAwait(false)
                : null;

        public async ValueTask UnbindAsync(CancellationToken cancellationToken = default)
        {
            await _stop.CancelAsync().ConfigureAwait(false);
            if (await _bound.ConfigureAwait(false) is { } bound)
            {
                await bound.UnbindAsync(cancellationToken).ConfigureAwait(false);
            }
        }

        // The web server unbinds first.
        public async ValueTask DisposeAsync()
        {
            if (await _bound.ConfigureAwait(false) is { } bound)
            {
                await bound.DisposeAsync().ConfigureAwait(false);
            }

            _stop.Dispose();
        }
    }
}
