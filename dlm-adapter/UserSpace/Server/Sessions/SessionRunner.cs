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
/// <param name="replay">Takes the replay of a client that comes back.</param>
/// <param name="logger">Where to log.</param>
/// <param name="stop">Signalled when a stopping lockd waits no longer for its clients.</param>
internal sealed class SessionRunner(
    OpenSessions sessions, ClientLimits limits, SessionReplay replay, ILogger logger, CancellationToken stop)
{
    /// <summary>Serves a session that <see cref="ClientLimits.TryOpenSession"/> has counted.</summary>
    public async Task RunAsync(Session session, IClientLink connection)
    {
        LockSpaceHost space = session.Space;
        connection.TrySend(WelcomeOf(session));
        if (session.Former is null)
        {
            session.Attach(connection);
        }

        Log.SessionOpened(logger, session.Number, session.Process.Id, space.Name);
        if (!sessions.TryAdd(session))
        {
            session.TryDismiss(Departure.Reason); // It came at the last moment.
        }

        replay.HandOverIfDue(session);
        await RunToEndAsync(session, connection).ConfigureAwait(false);
    }

    /// <summary>Serves an open session that is in doubt, once its process is registered or the session has ended.</summary>
    public Task RunRestoredAsync(Session session)
    {
        session.EvictIfOverdue();
        return RunToEndAsync(session, connection: null);
    }

    private ServerMessage WelcomeOf(Session session) => new()
    {
        Welcome = new Welcome
        {
            Version = LockdProtocol.Version,
            Session = session.Number,
            Member = session.Space.Id.Value,
            ValueBlockSize = (uint)session.Space.ValueBlockSize,
            HasRanges = true,
            TakesInquiries = true,
            NoticeTimeoutMs = session.Notices?.TimeoutMs ?? 0,
            HolderScope = session.Holders.Scope,
            Process = session.Process.Id,
            StopSocket = replay.StopSocket,
            ReplayWindowMs = (uint)Math.Clamp(session.Replay?.Window.TotalMilliseconds ?? 0, 0, int.MaxValue),
        },
    };

    private async Task RunToEndAsync(Session session, IClientLink? connection)
    {
        try
        {
            ClientContainer? container = session.Client.HeirStartTicks == 0 ? null : ClientContainer.Of(session.Process);
            SessionEnd end;
            using (session.Space.Loss.Token.Register(() => EndWithSpace(session)))
            {
                (end, connection) = await ServeAsync(session, connection).ConfigureAwait(false);
            }

            session.Links?.Close();
            await FinishAsync(session, connection, end, container).ConfigureAwait(false);
        }
        finally
        {
            session.Links?.Close();
            session.Links?.ReleaseCurrent();
        }
    }

    // Serves one connection after the other; returns the last, and how it ended.
    private async Task<(SessionEnd, IClientLink?)> ServeAsync(Session session, IClientLink? connection)
    {
        if (connection is null)
        {
            connection = session.Links is { } links ? await links.NextAsync(stop).ConfigureAwait(false) : null;
            if (connection is null)
            {
                return (new SessionEnd(Orderly: false, "it was not resumed after a restart of lockd"), null);
            }

            connection.TrySend(WelcomeOf(session));
        }

        for (bool isReplay = session.Former is not null; ; isReplay = true)
        {
            SessionEnd end;
            using (stop.Register(() => connection.Abort("lockd is shutting down")))
            {
                end = isReplay && await replay.ReplayAsync(session, connection, stop).ConfigureAwait(false) is { } problem
                    ? new SessionEnd(Orderly: false, problem)
                    : await session.RunAsync(connection).ConfigureAwait(false);
            }

            await session.Space.GateQueue.WhenFreeAsync().ConfigureAwait(false); // Many clients may give up on a busy space.
            if (end.Orderly || connection.IsFaulted || session.Process.HasEnded() || !session.TrySuspend())
            {
                return (end, connection);
            }

            ReplayLog.Suspended(logger, session.Number, session.Process.Id, end.Reason);
            await connection.DisposeAsync().ConfigureAwait(false);
            if (await session.Links!.NextAsync(stop).ConfigureAwait(false) is not { } next)
            {
                return (end with { Reason = $"{end.Reason}, and the session was not resumed" }, connection);
            }

            connection = next;
            connection.TrySend(WelcomeOf(session));
        }
    }

    private async Task FinishAsync(Session session, IClientLink? connection, SessionEnd end, ClientContainer? container)
    {
        LockSpaceHost space = session.Space;
        if (session.Locks > LockSpaceHost.SliceSize)
        {
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding); // The loop must not wait for slices.
        }

        if (end.Orderly)
        {
            await CloseAsync(session, end.Reason).ConfigureAwait(false);
            await ConfirmAsync(session, session.Traits.HasFlag(SessionTraits.ConfirmsGoodbye)).ConfigureAwait(false);
            await connection!.CloseAsync().ConfigureAwait(false);
            return;
        }

        bool hasEnded = session.Process.HasEnded();
        session.End(space.Loss.Reason ?? (hasEnded ? session.ProcessEnded : $"lockd closes the connection: {end.Reason}"));
        Task closing = connection?.CloseAsync().AsTask() ?? Task.CompletedTask;
        if (!space.Loss.IsLost && !session.IsHandedOver && session.WasAttached && !session.IsInDoubt)
        {
            Log.SessionBroken(logger, session.Number, session.Process.Id, end.Reason, session.Locks);
            if (!hasEnded)
            {
                session.NoteLoss(Task.Delay(replay.Grace, CancellationToken.None))?.YieldToWaiting(sessions.All());
                session.Evict();
            }
        }

        if (!session.HoldsAny || await WaitUntilUnusedAsync(session).ConfigureAwait(false))
        {
            if (container is null)
            {
                await CloseAsync(session, end.Reason).ConfigureAwait(false);
            }
            else if (await container.ReleaseOrphansAsync(session, () => CloseAsync(session, end.Reason)).ConfigureAwait(false))
            {
                Log.OrphansEnded(logger, session.Process.Id, space.Name);
            }
        }
        else if (session.Holders.IsTracking)
        {
            // Its ticket is never returned.
            if (!session.IsHandedOver)
            {
                Log.HolderRemains(logger, session.Process.Id, space.Name);
            }
        }
        else
        {
            Log.NotGivenUp(logger, session.Process.Id, space.Name);
            await CloseAsync(session, end.Reason).ConfigureAwait(false);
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
        using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(
            stop, session.IsHandedOver ? session.Space.Loss.Token : default);
        Task first = await Task.WhenAny(session.ClientReleased.Task, WaitForExitAsync(session, over.Token)).ConfigureAwait(false);
        await over.CancelAsync().ConfigureAwait(false);
        if (first.IsCanceled)
        {
            return false;
        }

        await first.ConfigureAwait(false);
        return true;
    }

    private static async Task WaitForExitAsync(Session session, CancellationToken cancellation)
    {
        await session.Process.WaitForEndAsync(cancellation).ConfigureAwait(false);
        if (session is { IsInDoubt: true, Heir: { } heir })
        {
            await heir.WaitForEndAsync(cancellation).ConfigureAwait(false);
        }
    }

    private async Task CloseAsync(Session session, string reason)
    {
        int locks = session.Locks;
        int orphans = await session.ReleaseAllAsync().ConfigureAwait(false);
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
