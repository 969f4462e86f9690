using System.Net.Sockets;
using Cluster.Client.Processes;
using Cluster.Locks.UserSpace.Protocol;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>Runs the web server for lockd's gRPC service, and identifies its callers.</summary>
internal sealed class GrpcServer : IAsyncDisposable
{
    // A client at its limit of sessions must still be able to call Unlock and Renew on the same connection.
    private const int SpareStreams = 128;
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(1);

    private readonly LockdSettings _lockd;
    private readonly GrpcSettings _settings;
    private readonly ClientLimits _limits;
    private readonly ILogger _logger;
    private readonly GrpcCertificates? _certificates;
    private readonly GrpcRevocations _revocations;
    private readonly GrpcCalls _calls;
    private readonly WebApplication _app;
    private readonly CancellationTokenSource _stop = new();
    private readonly ProcessIdentity _self = ProcessIdentity.Of(Environment.ProcessId)!.Value;

    private GrpcServer(LockdSettings lockd, Reception reception, RemoteAdmission admission, ClientLimits limits, ILogger logger)
    {
        (_lockd, _settings, _limits, _logger) = (lockd, lockd.Grpc!, limits, logger);
        _revocations = new GrpcRevocations(lockd.MemberSocket, logger);
        _certificates = _settings.Listen is null ? null : new GrpcCertificates(
            _settings.Tls ?? throw new ArgumentException("gRPC by TCP needs mutual TLS; name its files"), _revocations, logger);
        _calls = new GrpcCalls(reception, admission, limits.Queues, _settings.Timeout, logger, _stop.Token);

        // Empty: neither the environment nor a file that lies about can add a listener.
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new() { ContentRootPath = AppContext.BaseDirectory });
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration().ConfigureKestrel(Configure);
        builder.Services.Configure<SocketTransportOptions>(options => options.CreateBoundListenSocket = Bind);
        builder.Services.AddSingleton<IHostLifetime>(new NoLifetime());
        builder.Services.Configure<HostOptions>(options => options.ShutdownTimeout = ShutdownTimeout);
        builder.Services.AddGrpc(options => options.MaxReceiveMessageSize = LockdProtocol.MaxMessageBytes);
        builder.Services.AddSingleton(new GrpcLockService(_calls, CallerOf));
        _app = builder.Build();
        _app.MapGrpcService<GrpcLockService>();
    }

    /// <summary>Listens as <see cref="LockdSettings.Grpc"/> says; null if that names no place.</summary>
    /// <exception cref="IOException">An address, the socket or a certificate cannot be used.</exception>
    public static async Task<GrpcServer?> StartAsync(
        LockdSettings settings, Reception reception, RemoteAdmission admission, ClientLimits limits, ILogger logger)
    {
        if (settings.Grpc is null or { Socket: null, Listen: null })
        {
            return null;
        }

        if (settings.Grpc.Socket is { } path)
        {
            SessionListener.SocketFileAt(Path.GetFullPath(path)).Prepare();
        }

        GrpcServer server = new(settings, reception, admission, limits, logger);
        try
        {
            await server._app.StartAsync().ConfigureAwait(false);
            return server;
        }
        catch (Exception e) when (e is IOException or SocketException)
        {
            await server.DisposeAsync().ConfigureAwait(false);
            throw new IOException(
                $"cannot listen for gRPC: {e.Message.TrimEnd('.')}; check that the folder of --grpc-socket exists and is "
                    + "writable, and that --grpc-listen is a free port of this machine",
                e);
        }
    }

    /// <summary>Gives the clients <see cref="LockdSettings.FarewellTimeout"/> to release their locks, then hangs up.</summary>
    public async ValueTask DisposeAsync()
    {
        _stop.CancelAfter(_lockd.FarewellTimeout);
        await _calls.CloseAsync().ConfigureAwait(false);
        await _app.StopAsync().ConfigureAwait(false);
        await _app.DisposeAsync().ConfigureAwait(false);
        _stop.Dispose();
    }

    // Before the socket listens, so that no client gets in under other permissions.
    private Socket Bind(System.Net.EndPoint address)
    {
        Socket socket = SocketTransportOptions.CreateDefaultBoundListenSocket(address);
        if (address is UnixDomainSocketEndPoint && _lockd.SocketMode is { } mode)
        {
            File.SetUnixFileMode(_settings.Socket!, mode);
        }

        return socket;
    }

    private void Configure(KestrelServerOptions options)
    {
        options.AddServerHeader = false;
        options.Limits.MinResponseDataRate = null; // A paused client keeps its session; --max-queued bounds what waits for it.
        options.Limits.MaxConcurrentConnections = Math.Max(1, _limits.ConnectionShare.Total);
        options.Limits.Http2.MaxStreamsPerConnection =
            (int)Math.Min((long)_lockd.MaxSessionsPerProcess + SpareStreams, int.MaxValue / 4);
        if (_settings.Socket is { } path)
        {
            options.ListenUnixSocket(Path.GetFullPath(path), listen => Serve(listen, IdentifyProcess).Use(Share));
        }

        if (_settings.Listen is { } address)
        {
            options.Listen(address, listen => Serve(listen, KeepAlive).UseHttps(new TlsHandshakeCallbackOptions
            {
                OnConnection = context => ValueTask.FromResult(_certificates!.HandshakeWith(context.Connection.RemoteEndPoint)),
            }).Use(Share).Use(next => connection => _revocations.ServeAsync(connection, next)));
        }
    }

    private ListenOptions Serve(ListenOptions listen, Action<ConnectionContext, Socket> accept)
    {
        GrpcLog.Serving(_logger, listen.EndPoint);
        listen.Protocols = HttpProtocols.Http2;
        listen.Use(next => connection =>
        {
            accept(connection, connection.Features.GetRequiredFeature<IConnectionSocketFeature>().Socket);
            return next(connection);
        });
        return listen;
    }

    private ConnectionDelegate Share(ConnectionDelegate next)
    {
        ChannelShares shares = new(_limits, AccountOf);
        return connection => shares.ServeAsync(connection, next);
    }

    private ClientAccount? AccountOf(ConnectionContext connection) => connection.Features.Get<ClientAccount>()
        ?? (_certificates?.NameOf(connection.Features.Get<ITlsConnectionFeature>()?.ClientCertificate) is { } name
            ? ClientAccount.Remote(name)
            : null);

    // At once, not at each call: by then the process id could be another's.
    private static void IdentifyProcess(ConnectionContext connection, Socket socket)
    {
        PeerCredentials peer = PeerCredentials.Of(socket);
        ClientAccount account = ClientAccount.Of(socket, peer);
        connection.Features.Set(account);
        if (peer.Process is > 0 and int id && ProcessIdentity.Of(id) is { } process)
        {
            connection.Features.Set(new GrpcCaller(process, account));
        }
    }

    // Frees the sessions of a vanished client that was never granted a lock, and so has no lease to run out.
    private static void KeepAlive(ConnectionContext connection, Socket socket)
    {
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 30);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 10);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, 3);
    }

    // By the connection, never by the request's scheme, which the client chooses.
    private GrpcCaller CallerOf(HttpContext context)
    {
        if (context.Connection.LocalIpAddress is null)
        {
            return context.Features.Get<GrpcCaller>() ?? throw GrpcStatus.Error(
                StatusCode.FailedPrecondition,
                "lockd cannot see the client's process and would miss its exit; run lockd in the host's pid namespace, "
                    + "without hidepid");
        }

        return _certificates!.NameOf(context.Connection.ClientCertificate) is { } name
            ? new GrpcCaller(_self, ClientAccount.Remote(name))
            : throw GrpcStatus.Error(
                StatusCode.Unauthenticated,
                $"the client is refused: {_certificates.RefusalOf(context.Connection.ClientCertificate)}");
    }

    /// <summary>Signals are the program's own.</summary>
    private sealed class NoLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
