using Cluster.Client.Processes;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// The periodic work for sessions that use locks. It marks idle processes, so that they do not hold up a recovery, and it
/// finds processes that have ended while a child keeps their connection open.
/// </summary>
internal sealed class SessionWatch(
    OpenSessions sessions, IReadOnlyCollection<ServedSpace> spaces, Action<string> reportKept, ILogger logger)
{
    private const int KeptMs = 15_000;
    private const int MaxReported = 4;

    // A session is idle after one to two intervals without a lock.
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly HashSet<ProcessIdentity> _processes = [];
    private readonly MemoryReturn _memory = new();

    /// <summary>Runs until <paramref name="stop"/>; never fails.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        using ExitWatch exits = new(ExitWatch.SpareDescriptors());
        while (!stop.IsCancellationRequested)
        {
            try
            {
                Check(exits);
            }
            catch (Exception e)
            {
                Log.SessionFailed(logger, e);
            }

            await Task.Delay(Interval, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // A caller with a key need not come back before it has finished its work. Any other that runs replays at once, if it can.
    private static bool KeepsLostLocks(Session session) =>
        session is ({ IsEnded: true } or { IsInDoubt: true }) and { IsHandedOver: false, Key: 0, Client.RemoteName: null }
        && Environment.TickCount64 - (session.IsEnded ? session.EndedAtMs : session.RestoredAtMs) >= KeptMs
        && session.HoldsAny
        && (session.IsEnded || !session.Client.IsPaused());

    private void Check(ExitWatch exits)
    {
        Session[] open = sessions.All();
        _processes.Clear();
        _processes.UnionWith(open.Where(each => each.HasTicket).Select(each => each.Process));
        HashSet<ProcessIdentity> ended = exits.FindEnded(_processes);
        foreach (Session session in open.Where(each => each.HasTicket))
        {
            session.ReturnTicketIfIdle();
            if (session is { IsInDoubt: true, HasHolderTimeout: false })
            {
                session.EvictIfOverdue();
            }

            if (ended.Contains(session.Process))
            {
                session.StopReceiving();
            }
        }

        foreach (Session late in open.Where(KeepsLostLocks).Take(MaxReported))
        {
            string what = late.IsEnded ? "of an ended session" : "that it has not claimed since lockd's restart,";
            reportKept($"process {late.Process.Id} keeps locks {what} in lock space {late.Space.Name}");
        }

        // A lockd that is set aside in one lock space restarts in all, which must cost no client its session unasked (L5).
        Session? atRisk = Array.Find(
            open, each => !(each.SurvivesRestart || each.IsEnded || each.IsInDoubt || each.Served.Settings.GivesUpSessions));
        foreach (ServedSpace space in spaces)
        {
            if (atRisk is not null && space is { Settings.SetsAside: true, Host.MayBeSetAside: true })
            {
                Log.SetAsideSuspended(logger, space.Host.Name, atRisk.Process.Id, atRisk.Space.Name);
            }

            space.Host.MayBeSetAside = atRisk is null;
            space.Record?.Change(static grants => grants.Trim());
        }

        if (_memory.Next(spaces.Sum(space => space.Host.Core.EntryCount)) is { } due)
        {
            GC.Collect(due.Generation, due.Mode, blocking: due.Compacts, due.Compacts);
        }
    }
}
