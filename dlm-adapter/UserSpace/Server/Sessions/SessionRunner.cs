using Cluster.Locks.Hosting;
using Cluster.Locks.UserSpace.Protocol;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// Runs a session from its welcome to the release of its locks. They are released when the client says goodbye, when it reports
/// on another connection that it has stopped using them, or when its process has ended; never because time has passed.
/// </summary>
/// <param name="sessions">The open sessions.</param>
/// <param name="limits">Counts the sessions of each process.</param>
/// <param name="logger">Where to log.</param>
/// <param name="stop">Signalled when a stopping lockd waits no longer for its clients.</param>
internal sealed class SessionRunner(OpenSessions sessions, ClientLimits limits, ILogger logger, CancellationToken stop)
{
    /// <summary>Serves a session that <see cref="ClientLimits.TryOpenSession"/> has counted.</summary>
    public async Task RunAsync(Session session, MessageConnection<ServerMessage, ClientMessage> connection, bool confirmsGoodbye)
    {
        LockSpaceHost space = session.Space;
        session.Send(new ServerMessage
        {
            Welcome = new Welcome
            {
                Version = LockdProtocol.Version,
                Session = session.Number,
                Member = space.Id.Value,
                ValueBlockSize = (uint)space.ValueBlockSize,
                HasRanges = true,
                HolderScope = session.Holders.Scope,
            },
        });
        Log.SessionOpened(logger, session.Number, session.Process.Id, space.Name);
        if (!sessions.TryAdd(session))
        {
            session.TryDismiss(Departure.Reason); // It came at the last moment.
        }

        SessionEnd end;
        using (space.Loss.Token.Register(() => EndWithSpace(session)))
        using (stop.Register(() => connection.Abort("lockd is shutting down")))
        {
            end = await session.RunAsync().ConfigureAwait(false);
        }

        if (end.Orderly)
        {
            Close(session, end.Reason);
            await ConfirmAsync(session, confirmsGoodbye).ConfigureAwait(false);
            await connection.CloseAsync().ConfigureAwait(false);
            return;
        }

        bool hasEnded = session.Process.HasEnded();
        session.End(space.Loss.Reason ?? (hasEnded ? session.ProcessEnded : $"lockd closes the connection: {end.Reason}"));
        Task closing = connection.CloseAsync().AsTask();
        if (!space.Loss.IsLost)
        {
            Log.SessionBroken(logger, session.Number, session.Process.Id, end.Reason, session.Locks);
            if (!hasEnded)
            {
                session.Evict();
            }
        }

        if (!session.HoldsAny || await WaitUntilUnusedAsync(session).ConfigureAwait(false))
        {
            Close(session, end.Reason);
        }
        else if (session.Holders.IsTracking)
        {
            Log.HolderRemains(logger, session.Process.Id, space.Name); // Its ticket is never returned.
        }
        else
        {
            Log.NotGivenUp(logger, session.Process.Id, space.Name);
            Close(session, end.Reason);
        }

        await closing.ConfigureAwait(false);
    }

    private static void EndWithSpace(Session session)
    {
        session.End(session.Space.Loss.Reason!);
        session.ReturnTicketIfIdle();
    }

    private async Task ConfirmAsync(Session session, bool isWanted)
    {
        Task<string?> settled = session.Holders.WhenSettled(session.Client.Holder);
        if (isWanted)
        {
            await ((Task)settled).WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            HolderReleased answer = new() { IsDone = settled is { IsCompleted: true, Result: null } };
            session.Send(new ServerMessage { HolderReleased = answer });
        }
    }

    // False: lockd stops while the process may still use its locks.
    private async Task<bool> WaitUntilUnusedAsync(Session session)
    {
        using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Task first = await Task.WhenAny(session.ClientReleased.Task, session.Process.WaitForEndAsync(over.Token))
            .ConfigureAwait(false);
        await over.CancelAsync().ConfigureAwait(false);
        if (first.IsCanceled)
        {
            return false;
        }

        await first.ConfigureAwait(false);
        return true;
    }

    private void Close(Session session, string reason)
    {
        int locks = session.Locks;
        int orphans = session.ReleaseAll();
        session.ReturnTicketIfIdle();
        sessions.Remove(session);
        limits.CloseSession(session.Client);
        session.Closed.TrySetResult();
        Log.SessionClosed(logger, session.Number, session.Process.Id, reason, locks - orphans);
        if (orphans > 0)
        {
            Log.OrphansLeft(logger, session.Process.Id, orphans, session.Space.Name);
        }
    }
}
