using System.Net.Sockets;
using Cluster.Client.Processes;
using Cluster.Client.Protocol;
using Cluster.Client;
using Cluster.Membership;
using Cluster.Runtime.Processes;
using Cluster.Runtime.Restarts;
using Cluster.Transport;
using Google.Protobuf;
using Microsoft.Extensions.Logging;

namespace Cluster.Runtime.MemberSocket;

/// <summary>
/// Serves local lock managers over a Unix socket (member.proto). A process that has joined a group stays a member until it leaves
/// or is seen to have ended; a connection that breaks changes nothing.
/// </summary>
internal sealed class MemberSocketServer : IAsyncDisposable
{
    private static readonly TimeSpan s_refusalPatience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_excessPatience = TimeSpan.FromMilliseconds(100);

    private readonly string _path;
    private readonly IMemberHost _host;
    private readonly ILogger _logger;
    private readonly Socket _listener;
    private readonly MemberSessions _sessions;
    private readonly MemberRequests _requests;
    private readonly KernelMembers _kernel;
    private readonly MemberInspections _inspections;
    private readonly CancellationTokenSource _stop = new();
    private readonly OwnedTasks _tasks;
    private readonly MemberHandshake _handshake;
    private readonly Task _accepting;
    private readonly Task _sweeping;
    private volatile bool _refusing;

    /// <summary>Binds and begins to serve.</summary>
    /// <exception cref="IOException">The socket can't be bound.</exception>
    public MemberSocketServer(string path, IMemberHost host, ILogger logger)
    {
        _path = path;
        _host = host;
        _logger = logger;
        _listener = new SocketFile(path).Listen();
        _sessions = new MemberSessions(host, logger);
        Shares = new MemberShares(_sessions.StaysOf);
        var resumption = new MemberResumption(host, _sessions);
        _kernel = new KernelMembers(host, resumption);
        _requests = new MemberRequests(host, _sessions, resumption, _kernel, logger);
        _inspections = new MemberInspections(_sessions);
        _handshake = new MemberHandshake(host);
        _tasks = new OwnedTasks(logger);
        _tasks.Own(resumption.RunAsync(_stop.Token));
        _accepting = new AcceptLoop(_listener) { Failed = e => RuntimeLog.ClientFailed(logger, e) }
            .RunAsync(socket => _tasks.Own(ServeAsync(socket)), _stop.Token);
        _sweeping = SweepAsync();
    }

    /// <summary>What each user may take.</summary>
    public MemberShares Shares { get; }

    /// <summary>The processes that lockd finds holding locks of ended sessions.</summary>
    public LastingFindings LateHolders { get; } = new();

    /// <summary>Local stays, in words.</summary>
    public IReadOnlyList<string> Members => _sessions.Describe();

    /// <inheritdoc cref="MemberSessions.ProcessIds"/>
    public int[] ProcessIds => _sessions.ProcessIds;

    /// <inheritdoc cref="MemberInspections.AskAsync"/>
    public Task<string> InspectAsync(MemberId member, string question, CancellationToken cancellation) =>
        _inspections.AskAsync(member, question, cancellation);

    /// <inheritdoc cref="MemberInspections.AnswersOrIsAwayAsync"/>
    public Task<bool> AnswersOrIsAwayAsync(MemberId member, CancellationToken cancellation) =>
        _inspections.AnswersOrIsAwayAsync(member, cancellation);

    /// <inheritdoc cref="MemberInspections.AskJoinerAsync"/>
    public Task<string> AskJoinerAsync(MemberSession joiner, ulong request, string question, CancellationToken cancellation) =>
        _inspections.AskJoinerAsync(joiner, request, question, cancellation);

    /// <inheritdoc cref="MemberSessions.ProcessOf"/>
    public ProcessIdentity? ProcessOf(MemberId member) => _sessions.ProcessOf(member);

    /// <inheritdoc cref="MemberSessions.AskToLeave"/>
    public void AskToLeave() => _sessions.AskToLeave();

    /// <summary>From now on no client may join; the others are served on.</summary>
    public void RefuseJoins() => _refusing = true;

    /// <inheritdoc cref="StopSocket.RunAsync"/>
    public Task TakeReleasesAsync(string? path, CancellationToken stop) =>
        new StopSocket(_path, _host.Holders, _sessions.Has, _logger) { Path = path }.RunAsync(stop);

    /// <summary>Closes the socket and all connections.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        _listener.Dispose();
        await _accepting.ConfigureAwait(false);
        await _sweeping.ConfigureAwait(false);
        await _tasks.AllAsync().ConfigureAwait(false);
        await _sessions.DisposeAsync().ConfigureAwait(false);
        _stop.Dispose();
    }

    /// <summary>Keeps the sessions free of stays that the cluster has ended.</summary>
    private async Task SweepAsync()
    {
        try
        {
            Incarnation swept = _host.Lease.Current.Incarnation;
            while (true)
            {
                Task moved = _host.Lease.Turned.Next;
                Incarnation current = _host.Lease.Current.Incarnation;
                if (current != swept)
                {
                    swept = current;
                    _sessions.RetainOnly(current);
                    _host.Memberships.RetainOnly(() => _host.Lease.Current.Incarnation);
                }

                await moved.WaitAsync(_stop.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            // The daemon stops.
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        await Task.Yield();
        using var connection = new MemberConnection(socket, _host.Events, _host.Lease);
        PeerCredentials credentials = PeerCredentials.Of(socket);
        string? excess = Shares.TryConnect(credentials.User, () => ProgramOf(credentials));
        try
        {
            if (excess is not null)
            {
                // A client whose Hello meets a closed socket would not read the reason.
                using var briefly = new CancellationTokenSource(s_excessPatience);
                Task greeting = _handshake.ReadHelloAsync(connection, briefly.Token);
                await greeting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                throw new ClientRefusedException(RefusalReason.Stopping, excess);
            }

            Hello hello = await _handshake.ReadHelloAsync(connection, _stop.Token).ConfigureAwait(false);
            if (hello.Purpose == Purpose.Watch)
            {
                await ServeWatchAsync(connection, hello).ConfigureAwait(false);
            }
            else
            {
                await ServeMemberAsync(connection, hello, credentials).ConfigureAwait(false);
            }
        }
        catch (ClientRefusedException e)
        {
            RuntimeLog.ClientRefused(_logger, e.Message);
            await RefuseAsync(connection, e.Refusal).ConfigureAwait(false);
        }
        catch (EventsTrimmedException e)
        {
            var refusal = new Refused
            {
                Reason = RefusalReason.Trimmed,
                Detail = e.Message,
                Oldest = new Position { Index = e.Oldest.Index, Ordinal = e.Oldest.Ordinal },
            };
            await RefuseAsync(connection, refusal).ConfigureAwait(false);
        }
        catch (Exception e) when (e is InvalidDataException or InvalidProtocolBufferException)
        {
            RuntimeLog.ClientRefused(_logger, e.Message);
            await RefuseAsync(connection, new Refused { Reason = RefusalReason.Protocol, Detail = e.Message }).ConfigureAwait(false);
        }
        finally
        {
            if (excess is null)
            {
                Shares.Disconnect(credentials.User);
            }
        }
    }

    private static string ProgramOf(PeerCredentials client) =>
        ProcessIdentity.Of(client.Process) is { } process ? ProcessFacts.NameOf(process) : "";

    private async Task ServeWatchAsync(MemberConnection connection, Hello hello)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        EventPosition after = await _handshake.WelcomeAsync(connection, hello, endsTold: null, end.Token).ConfigureAwait(false);
        await RunAllAsync(
            end,
            connection.SendEventsAsync(after, end.Token),
            connection.Incoming.ReadAsync(end.Token).AsTask()).ConfigureAwait(false);
    }

    private async Task ServeMemberAsync(MemberConnection connection, Hello hello, PeerCredentials credentials)
    {
        if (ProcessIdentity.Of(credentials.Process) is not { } process)
        {
            throw new ClientRefusedException(
                RefusalReason.Protocol,
                $"process {credentials.Process} is not visible to this daemon, which would miss its exit; "
                + "run it in the daemon's PID namespace");
        }

        (MemberSession? session, MemberConnection? before, string refusal) = _sessions.Attach(hello.Process, process, connection);
        if (session is null)
        {
            throw new ClientRefusedException(RefusalReason.Protocol, refusal);
        }

        session.User = credentials.User;
        session.Sockets = MemberHeirs.SocketsOf(process);
        before?.Abort();
        try
        {
            using var end = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
            EventPosition after = await _handshake.WelcomeAsync(connection, hello, session.EndsTold, end.Token).ConfigureAwait(false);
            await RunAllAsync(
                end,
                connection.SendEventsAsync(after, end.Token),
                connection.SendControlAsync(end.Token),
                ReceiveAsync(connection, session, credentials, end.Token)).ConfigureAwait(false);
        }
        finally
        {
            _sessions.Detach(session, connection);
        }
    }

    /// <summary>Runs the loops of a connection until the first ends, then ends the others.</summary>
    private static async Task RunAllAsync(CancellationTokenSource end, params Task[] loops)
    {
        Task first = await Task.WhenAny(loops).ConfigureAwait(false);
        await end.CancelAsync().ConfigureAwait(false);
        try
        {
            await Task.WhenAll(loops).ConfigureAwait(false);
        }
        catch (Exception) when (!first.IsFaulted)
        {
            // The others were cancelled; only the first one's end tells why.
        }

        await first.ConfigureAwait(false);
    }

    private async Task ReceiveAsync(MemberConnection connection, MemberSession session, PeerCredentials client, CancellationToken cancellation)
    {
        while (await connection.Incoming.ReadAsync(cancellation).ConfigureAwait(false) is { } frame)
        {
            ClientMessage message = ClientMessage.Parser.ParseFrom(frame.Span);
            if (message.KindCase == ClientMessage.KindOneofCase.Inspected)
            {
                _inspections.Take(connection, message.Inspected);
                continue;
            }

            if (message.Report is { KeptLocks: { Length: > 0 } kept })
            {
                LateHolders.TakeReport(kept);
                continue;
            }

            if (message.Report is { ReachedShare: { Length: > 0 } finding })
            {
                Shares.TakeReport(finding);
                continue;
            }

            if (message.KindCase == ClientMessage.KindOneofCase.Report)
            {
                _requests.Report(session, message.Report);
                continue;
            }

            Task<RequestResult>? request = message.KindCase switch
            {
                ClientMessage.KindOneofCase.JoinGroup when KernelMembers.RefusalOf(message.JoinGroup, client.User) is { } refusal =>
                    Task.FromResult(new RequestResult { Request = message.JoinGroup.Request, Detail = refusal }),
                ClientMessage.KindOneofCase.JoinGroup when _refusing && !message.JoinGroup.Adopts => Task.FromResult(new RequestResult
                {
                    Request = message.JoinGroup.Request,
                    Detail = $"group {message.JoinGroup.Group} can't be joined: this node's daemon is stopping; "
                        + "join when it runs again",
                }),
                ClientMessage.KindOneofCase.JoinGroup
                    when !message.JoinGroup.Adopts && Shares.RefusalOfJoin(client.User, () => ProgramOf(client)) is { } excess =>
                    Task.FromResult(new RequestResult { Request = message.JoinGroup.Request, Detail = excess }),
                ClientMessage.KindOneofCase.JoinGroup => _requests.JoinAsync(session, message.JoinGroup, _stop.Token),
                ClientMessage.KindOneofCase.Acknowledge => _requests.AcknowledgeAsync(session, message.Acknowledge, cancellation),
                ClientMessage.KindOneofCase.Summarize => _requests.SummarizeAsync(session, message.Summarize, cancellation),

                // Only the leave of a kernel-held member has a nonce. It outlasts the connection, as no exit takes its place.
                ClientMessage.KindOneofCase.LeaveGroup => session.InOrder(connection, () => _requests.LeaveAsync(
                    session, message.LeaveGroup, message.LeaveGroup.Nonce == 0 ? cancellation : _stop.Token)),
                ClientMessage.KindOneofCase.ChangeHolder =>
                    session.InOrder(connection, () => Task.FromResult(_requests.ChangeHolder(session, client, message.ChangeHolder))),
                ClientMessage.KindOneofCase.Restart => _requests.RestartAsync(client, message.Restart),
                ClientMessage.KindOneofCase.ListKernelGroups => _kernel.ListAsync(message.ListKernelGroups, cancellation),
                _ => null,
            };
            if (request is not null)
            {
                _tasks.Own(AnswerAsync(connection, request, client.User, isJoin: message.JoinGroup is not null));
            }
        }
    }

    private async Task AnswerAsync(MemberConnection connection, Task<RequestResult> request, uint user, bool isJoin)
    {
        Shares.CountRequest(user, isJoin, 1);
        try
        {
            connection.Post(new ServerMessage { Result = await request.ConfigureAwait(false) });
        }
        finally
        {
            Shares.CountRequest(user, isJoin, -1);
        }
    }

    private async Task RefuseAsync(MemberConnection connection, Refused refusal)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        patience.CancelAfter(s_refusalPatience);
        await connection.SendAsync(new ServerMessage { Refused = refusal }, patience.Token).ConfigureAwait(false);
    }
}
