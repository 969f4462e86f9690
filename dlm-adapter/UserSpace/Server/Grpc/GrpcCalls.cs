using Cluster.Locks.UserSpace.Protocol;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using static Cluster.Locks.UserSpace.Server.GrpcStatus;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>Hands calls to the <see cref="Reception"/>, owns the tasks that serve them, and finds them by session.</summary>
/// <param name="reception">Serves a call like any connection.</param>
/// <param name="admission">Checks clients off the node.</param>
/// <param name="queues">Bounds unread messages.</param>
/// <param name="timeout">See <see cref="GrpcSettings.Timeout"/>.</param>
/// <param name="logger">Where to log.</param>
/// <param name="stop">Signalled when a stopping lockd waits no longer for its clients.</param>
internal sealed class GrpcCalls(
    Reception reception, RemoteAdmission admission, QueueBudget queues, TimeSpan timeout, ILogger logger, CancellationToken stop)
{
    private readonly Lock _gate = new();
    private readonly HashSet<GrpcCall> _calls = [];
    private readonly Dictionary<(ulong Member, ulong Scope, ulong Number), GrpcCall> _sessions = [];
    private readonly NamedCalls _named = new();
    private bool _isClosed;

    /// <summary>Begins to serve a call. Its handler must end with <see cref="CallLink.Finish"/>.</summary>
    /// <exception cref="RpcException">It is refused.</exception>
    public async Task<GrpcCall> OpenAsync(GrpcCaller caller, ClientMessage first, ulong key = 0)
    {
        CallLink link = new(queues);
        LeasedLink? lease = null;
        if (caller.RemoteName is { } name)
        {
            admission.CheckGreeting(first);
            lease = new LeasedLink(link, name, timeout, logger);
        }

        GrpcCall call = new(caller, first.Hello?.Space ?? "", link, lease) { Key = key };
        await link.PostAsync(first, CancellationToken.None).ConfigureAwait(false);
        lock (_gate)
        {
            if (_isClosed)
            {
                throw Error(StatusCode.Unavailable, "lockd is shutting down; try again");
            }

            _named.Add(call);
            _calls.Add(call);
        }

        _ = Task.Run(() => ServeAsync(call), CancellationToken.None);
        return call;
    }

    /// <summary>The next message for a call's client; null when there are no more.</summary>
    /// <exception cref="RpcException">The session is refused.</exception>
    public async ValueTask<ServerMessage?> NextAsync(GrpcCall call, CancellationToken cancellation)
    {
        ServerMessage? message = await call.Link.NextAsync(cancellation).ConfigureAwait(false);
        if (message?.Welcome is not { } welcome)
        {
            return message;
        }

        if (call.Caller.RemoteName is { } name)
        {
            call.Lease!.Space = admission.CheckSession(call.SpaceName, welcome);
            GrpcLog.RemoteSession(logger, welcome.Session, call.SpaceName, name);
        }

        lock (_gate)
        {
            if (_calls.Contains(call))
            {
                call.Session = KeyOf(welcome);
                _sessions[KeyOf(welcome)] = call;
            }
        }

        return message;
    }

    /// <summary>The call that opened a session; null if lockd has finished with that.</summary>
    /// <exception cref="RpcException">No session is named, or another caller's.</exception>
    public GrpcCall? Find(GrpcCaller caller, Welcome? welcome)
    {
        if (welcome is not { Session: > 0, Member: > 0 })
        {
            throw Error(StatusCode.InvalidArgument, "no session is named; pass its Welcome as received, or to Unlock its id");
        }

        lock (_gate)
        {
            GrpcCall? call = _sessions.GetValueOrDefault(KeyOf(welcome));
            return call is null || call.Caller == caller ? call : throw Error(
                StatusCode.PermissionDenied,
                $"session {welcome.Session} is another client's; call with the process or certificate that opened it");
        }
    }

    /// <inheritdoc cref="NamedCalls.Retire"/>
    public GrpcCall? Retire(GrpcCaller caller, ulong key)
    {
        lock (_gate)
        {
            return _named.Retire(caller, key);
        }
    }

    /// <summary>Releases sessions of a caller on the node, also those of a former lockd.</summary>
    public Task<HolderReleased> ReleaseAsync(GrpcCaller caller, ReleaseHolder request) =>
        reception.ReleaseAsync(caller.Holder, request, stop);

    /// <summary>Waits until nothing is served, and then takes no more. Until then a client can still call Unlock.</summary>
    public async Task CloseAsync()
    {
        while (true)
        {
            Task[] serving;
            lock (_gate)
            {
                serving = [.. _calls.Select(call => call.Served.Task)];
                _isClosed = serving.Length == 0 || stop.IsCancellationRequested;
            }

            if (serving.Length == 0)
            {
                return;
            }

            await Task.WhenAll(serving).ConfigureAwait(false);
        }
    }

    private static (ulong, ulong, ulong) KeyOf(Welcome welcome) => (welcome.Member, welcome.HolderScope, welcome.Session);

    private async Task ServeAsync(GrpcCall call)
    {
        try
        {
            IClientLink link = call.Lease ?? (IClientLink)call.Link;
            await reception.ServeAsync(link, call.Caller.Holder, call.Caller.Account, stop).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            Log.SessionFailed(logger, e); // The session stays open: it is unknown whether all was released.
        }

        lock (_gate)
        {
            _named.Remove(call);
            _calls.Remove(call);
            if (call.Session is { } session && _sessions.GetValueOrDefault(session) == call)
            {
                _sessions.Remove(session);
            }
        }

        await call.Link.DisposeAsync().ConfigureAwait(false);
        call.Served.SetResult();
    }
}
