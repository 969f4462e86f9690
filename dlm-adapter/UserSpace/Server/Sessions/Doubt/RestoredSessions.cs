using Cluster.Client.Processes;
using Cluster.Linux;
using Cluster.Locks.Hosting;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Transport;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>Turns the recorded sessions of former members into sessions of this lockd, and runs them.</summary>
/// <param name="sessions">The open sessions.</param>
/// <param name="limits">Counts what each process uses.</param>
/// <param name="replay">On which terms locks are restored.</param>
/// <param name="logger">Where to log.</param>
/// <param name="stop">Signalled when a stopping lockd waits no longer for its clients.</param>
internal sealed class RestoredSessions(
    OpenSessions sessions, ClientLimits limits, SessionReplay replay, ILogger logger, CancellationToken stop)
{
    private readonly RunningTasks _running = new();

    public Task AllAsync() => _running.AllAsync();

    /// <summary>Restores what can be. The other sessions stay unplaced, and the daemon waits for their processes.</summary>
    /// <param name="space">A member that no client has used yet.</param>
    /// <param name="record">Its record.</param>
    public void Restore(ServedSpace space, SpaceRecord record)
    {
        SpaceReplay terms = replay.TermsOf(space);
        foreach (RecordedSession entry in record.Unplaced)
        {
            // In this order: if the process still runs, the parent that was read is its own.
            ProcessIdentity process = SpaceRecord.IdentityOf(entry.Process);
            ProcessStat? stat = ProcessStat.TryRead($"/proc/{process.Id}");
            if (stat is not { Parent: var parent } || process.HasEnded())
            {
                continue;
            }

            ClientProcess client = limits.OpenRestored(process, entry.Process.HeirStartTicks);
            Session session = new(sessions.NextNumber(), client, space, limits)
            {
                Key = entry.Key,
                Traits = entry.Traits,
                Heir = entry.Process.HeirStartTicks is > 0 and var start && parent > 0 ? new(parent, start) : null,
            };
            session.Inquiries = new SessionInquiries(session, new Hello { AnswersGlimpses = true });
            if (entry.Traits.HasFlag(SessionTraits.Resumes) && replay.For(space) is not null)
            {
                session.AllowResume(terms, former: null);
            }

            if (Place(session, record, entry, terms) is { } refusal)
            {
                ReplayLog.NotRestored(logger, process.Id, record.Name, refusal);
                limits.CloseSession(client);
                continue;
            }

            ReplayLog.InDoubt(logger, session.Locks, process.Id, record.Name, session.Number);
            sessions.TryAdd(session);
            session.NoteLoss(record.Grace);
            _running.Add(Task.Run(() => RunAsync(session, terms), CancellationToken.None));
        }
    }

    private static string? Place(Session session, SpaceRecord record, RecordedSession entry, SpaceReplay terms)
    {
        lock (session.Space.Gate)
        {
            if (terms.RefusalNow(entry.Protector.Value) is { } refusal)
            {
                return session.Space.Loss.Reason ?? refusal;
            }

            session.Restore(record, entry, terms.Recovered);
            if (session.Links is null && !session.Space.IsEnded)
            {
                session.End("its lockd has ended");
            }

            return session.Space.Loss.Reason; // It may lack locks then, and must not pass for released.
        }
    }

    private async Task RunAsync(Session session, SpaceReplay terms)
    {
        try
        {
            replay.HandOverIfDue(session);
            while (await session.ProtectAsync().ConfigureAwait(false) is { } problem)
            {
                if (session.Space.Loss.IsLost || session.Process.HasEnded() || session.ClientReleased.Task.IsCompleted)
                {
                    session.End(problem);
                    break;
                }
            }

            await new SessionRunner(sessions, limits, replay, logger, stop).RunRestoredAsync(session).ConfigureAwait(false);
            if (session.Space.Replay.IsReplayRejected)
            {
                terms.SetBarred(true); // Else the next lockd would restore the same locks, and end for the same reason.
            }
        }
        catch (Exception e)
        {
            Log.SessionFailed(logger, e); // The session stays open: it is unknown whether all was released.
        }
    }
}
