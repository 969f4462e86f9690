using Cluster.Client.Processes;
using Cluster.Locks.UserSpace.Protocol;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// Asks clients to give back cached locks before a limit refuses requests. Only a request for a lock brings a limit nearer, so
/// only such a request sets this off.
/// </summary>
internal sealed partial class CachePressureSource(LockdSettings settings, UserShare share, Func<long> countLocks, ILogger logger)
{
    // Time for the releases of one round to arrive.
    private const long PauseMs = 100;

    private long _pressAgainAt;

    /// <summary>The sessions to ask; set before the first one opens.</summary>
    public OpenSessions? Sessions { get; set; }

    /// <summary>A process requests a lock. Never waits.</summary>
    public void OnRequest(ClientProcess client)
    {
        if (KeepPercent(client, countLocks()) < 100 && Environment.TickCount64 >= Volatile.Read(ref _pressAgainAt))
        {
            Volatile.Write(ref _pressAgainAt, Environment.TickCount64 + PauseMs);
            ThreadPool.UnsafeQueueUserWorkItem(_ => Press(), null); // The caller holds the gate of one lock space.
        }
    }

    private static uint KeepPercent(long used, long limit) => used * 10 >= limit * 9 ? 0u : used * 4 >= limit * 3 ? 50u : 100u;

    private uint KeepPercent(ClientProcess client, long allLocks)
    {
        int own = client.User!.Locks;
        uint keep = Math.Min(KeepPercent(client.Locks, settings.MaxLocksPerProcess), KeepPercent(allLocks, share.Total));
        return Math.Min(keep, KeepPercent(own, share.Of(own, allLocks)));
    }

    private void Press()
    {
        long locks = countLocks();
        foreach (Session session in Sessions?.All() ?? [])
        {
            if (KeepPercent(session.Client, locks) is < 100 and uint keep
                && session is { Locks: > 0, Inquiries.TakesPressure: true })
            {
                LogPressed(logger, session.Number, session.Process.Id, keep);
                session.Send(new ServerMessage { CachePressure = new CachePressure { KeepPercent = keep } });
            }
        }
    }

    [LoggerMessage(
        EventId = 4332,
        Level = LogLevel.Debug,
        Message = "Near a limit: asked session {Session} of process {ProcessId} to keep {Percent} % of its cached locks")]
    private static partial void LogPressed(ILogger logger, ulong session, int processId, uint percent);
}
