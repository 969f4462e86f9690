using System.Net.Sockets;
using Cluster.Client.Processes;
using Cluster.Locks.Hosting;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Transport.Polling;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// Identifies the process behind a new connection and handles its first message. It works before lockd has joined its lock
/// spaces, because the join may have to wait until the holders of a former lockd are released.
/// </summary>
/// <param name="spaces">The lock spaces.</param>
/// <param name="sessions">The open sessions.</param>
/// <param name="limits">What a client may use.</param>
/// <param name="releases">Handles <see cref="ReleaseHolder"/>.</param>
/// <param name="replay">Handles clients that come back.</param>
/// <param name="logger">Where to log.</param>
internal sealed class Reception(
    ServedSpaces spaces,
    OpenSessions sessions,
    ClientLimits limits,
    HolderReleases releases,
    SessionReplay replay,
    ILogger logger)
{
    private static readonly TimeSpan GreetingTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Serves a connection, and the session that it opens, to the end.</summary>
    public async Task ServeAsync(Socket socket, SocketLoop loop, CancellationToken stop)
    {
        StreamLink connection = new(loop.Open(socket), limits.Queues, () => StopReceiving(socket));
        await using (connection.ConfigureAwait(false))
        {
            PeerCredentials peer = PeerCredentials.Of(socket);
            int id = peer.Process;
            string? refusal = id <= 0
                ? "lockd cannot see the client's process (another pid namespace?) and would miss its exit; "
                    + "run lockd in the host's"
                : ProcessIdentity.Of(id) is not { } process
                ? "lockd cannot see the client's process in /proc; if that is mounted with hidepid, run lockd as root"
                : await AdmitAsync(process, ClientAccount.Of(socket, peer), connection, stop).ConfigureAwait(false);
            await CloseAsync(connection, id, refusal).ConfigureAwait(false);
        }
    }

    /// <summary>The same for a connection whose process is known. The caller disposes it.</summary>
    public async Task ServeAsync(IClientLink connection, ProcessIdentity process, ClientAccount account, CancellationToken stop)
    {
        string? refusal = await AdmitAsync(process, account, connection, stop).ConfigureAwait(false);
        await CloseAsync(connection, process.Id, refusal).ConfigureAwait(false);
    }

    /// <summary>Answers a release that takes no connection of its own, so that no limit refuses it.</summary>
    public async Task<HolderReleased> ReleaseAsync(ProcessIdentity process, ReleaseHolder request, CancellationToken stop)
    {
        ClientProcess client = limits.ConnectToRelease(process);
        try
        {
            return await AnswerAsync(client, request, stop).ConfigureAwait(false);
        }
        finally
        {
            limits.Disconnect(client);
        }
    }

    // Release 0.6.0 has none of these fields, and no gRPC.
    private static SessionTraits TraitsOf(Hello hello, IClientLink connection) =>
        (hello.CanResume ? SessionTraits.Resumes : SessionTraits.None)
        | (hello.ConfirmGoodbye ? SessionTraits.ConfirmsGoodbye : SessionTraits.None)
        | (hello.Key != 0 || hello.HeirStart != 0 || connection is not StreamLink ? SessionTraits.Reports : SessionTraits.None);

    private static void StopReceiving(Socket socket)
    {
        try
        {
            socket.Shutdown(SocketShutdown.Receive);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The connection is closed already.
        }
    }

    private ValueTask CloseAsync(IClientLink connection, int process, string? refusal)
    {
        if (refusal is not null)
        {
            Refuse(connection, process, refusal, mayRetry: false);
        }

        return connection.CloseAsync();
    }

    private void Refuse(IClientLink connection, int process, string reason, bool mayRetry)
    {
        Log.ClientRefused(logger, process, reason);
        Refused refused = new() { Reason = LockdProtocol.Cut(reason), MayRetry = mayRetry };
        connection.TrySend(new ServerMessage { Refused = refused });
    }

    // As the two below: null when the client was answered, else why it is refused.
    private async Task<string?> AdmitAsync(
        ProcessIdentity process, ClientAccount account, IClientLink connection, CancellationToken stop)
    {
        if (!limits.TryConnect(process, account, out ClientProcess? client, out string? refusal))
        {
            return refusal;
        }

        try
        {
            return await GreetAsync(client, account, connection, stop).ConfigureAwait(false);
        }
        finally
        {
            limits.Disconnect(client);
        }
    }

    private async Task<string?> GreetAsync(
        ClientProcess client, ClientAccount account, IClientLink connection, CancellationToken stop)
    {
        ClientMessage first;
        try
        {
            using CancellationTokenSource deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
            deadline.CancelAfter(GreetingTimeout);
            first = await connection.ReceiveAsync(deadline.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is OperationCanceledException or IOException or InvalidDataException)
        {
            Refuse(connection, client.Identity.Id, $"no greeting: {e.Message}", mayRetry: e is OperationCanceledException);
            return null;
        }

        if (first.ReleaseHolder is not { } request)
        {
            return first.Hello is { } hello
                ? spaces.RefusalOf(account, hello.Space) ?? await OpenAsync(client, hello, connection, stop).ConfigureAwait(false)
                : $"the first message must be Hello or ReleaseHolder, not {first.KindCase}";
        }

        connection.TrySend(new ServerMessage { HolderReleased = await AnswerAsync(client, request, stop).ConfigureAwait(false) });
        return null;
    }

    private async Task<HolderReleased> AnswerAsync(ClientProcess client, ReleaseHolder request, CancellationToken stop)
    {
        if (request.Partly is { } name)
        {
            Session? lost = Array.Find(sessions.All(), each => each.Client == client && each.Continues(name));
            return new HolderReleased { IsPartlyDone = lost is not null && lost.TryKeepOnly([.. request.Kept]) };
        }

        ServedSpace? own = spaces.FirstOrDefault(space => space.Host.Id.Value == request.Member);
        string? problem = await releases.HandleAsync(client, request, own, stop).ConfigureAwait(false);
        return new HolderReleased { IsDone = problem is null, Reason = LockdProtocol.Cut(problem ?? "") };
    }

    // It would wait for its own lock, whose grant the caller may never have received.
    private bool RepeatsGrantedCall(ClientProcess client, Hello hello) =>
        hello is { Key: not 0, Resume: null }
        && Array.Exists(sessions.All(), each => each.IsInDoubt && each.Client == client && each.Key == hello.Key);

    private async Task<string?> OpenAsync(
        ClientProcess client, Hello hello, IClientLink connection, CancellationToken stop)
    {
        if (hello.Version != LockdProtocol.Version)
        {
            return $"the client speaks version {hello.Version}, this lockd {LockdProtocol.Version}; upgrade the older one";
        }

        if (hello.Resume is null && limits.RefusalOfNewSession(client.User!) is { } excess)
        {
            return excess;
        }

        using SpaceUse use =
            await spaces.UseAsync(hello.Space, stop, isReplay: hello.Resume is not null, client.User).ConfigureAwait(false);
        if (use.Space is not { } space)
        {
            if (!replay.TryRefuseWhileDown(client, hello, connection))
            {
                Refuse(connection, client.Identity.Id, use.Refusal!, use.MayRetry);
            }

            return null;
        }

        await space.Host.GateQueue.WhenFreeAsync().ConfigureAwait(false); // Else each new client would block a thread.
        if (hello.Resume is not null && await replay.TryResumeAsync(client, space, hello, connection).ConfigureAwait(false))
        {
            return null;
        }

        if (space.Host.Loss.Reason is { } loss)
        {
            Refuse(connection, client.Identity.Id, loss, mayRetry: !space.Host.IsMisconfigured);
            return null;
        }

        string? refusal = (space.Host.Leave.IsRequested || spaces.IsDraining) && hello.Resume is null
            ? Departure.Reason
            : RepeatsGrantedCall(client, hello)
            ? "a former lockd has granted a lock under this id; unlock it, and ask again with a new id"
            : limits.TryOpenSession(client, hello.HeirStart);
        if (refusal is null)
        {
            Session session = new(sessions.NextNumber(), client, space, limits)
            {
                Key = hello.Key,
                Traits = TraitsOf(hello, connection),
            };
            session.Inquiries = new SessionInquiries(session, hello);
            if (hello.CanResume && replay.For(space) is { } terms)
            {
                session.AllowResume(terms, hello.Resume);
            }

            session.Record = SessionRecord.Open(session, space.Record);
            await new SessionRunner(sessions, limits, replay, logger, stop).RunAsync(session, connection).ConfigureAwait(false);
        }

        return refusal;
    }
}
