using Cluster.Client;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// Finds when lockd may leave a node that is being drained. Clients are told; those that hold nothing are sent away; the others keep their locks for as long as they want. It may leave when
/// nobody holds anything, and no holder of a former lockd can come any more.
/// </summary>
internal sealed class Departure(
    IMembershipClient membership, ServedSpaces spaces, OpenSessions sessions, Successions successions, ILogger logger)
{
    /// <summary>What clients are told.</summary>
    public const string Reason = "this node is being drained, so its lockd is shutting down; take locks on another node, or here after lockd restarts";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    /// <summary>Ends when lockd is to leave and nothing is held here any more; nobody can come after that.</summary>
    /// <exception cref="OperationCanceledException">Given up.</exception>
    public async Task WaitAsync(CancellationToken stop)
    {
        await foreach (MembershipSnapshot seen in membership.SnapshotsAsync(stop).ConfigureAwait(false))
        {
            if (seen.Find(seen.Self) is not { IsDraining: true })
            {
                continue;
            }

            if (await IsOverAsync(stop).ConfigureAwait(false))
            {
                return;
            }

            foreach (Session session in sessions.All())
            {
                session.AskToLeave(false);
            }
        }

        throw new OperationCanceledException(stop); // The snapshots end in no other way.
    }

    /// <summary>False: the draining was ended before.</summary>
    private async Task<bool> IsOverAsync(CancellationToken stop)
    {
        bool isTold = false;
        while (spaces.IsDraining)
        {
            stop.ThrowIfCancellationRequested();
            foreach (Session session in sessions.All())
            {
                session.AskToLeave(true);
                if (session.WasAttached) // Before its replay it only seems to hold nothing.
                {
                    session.TryDismiss(Reason);
                }
            }

            if (!successions.AwaitsHolders
                && sessions.TryClose(() => spaces.All(space => space.Host.Inspector.GetOrphans().Count == 0)))
            {
                await Task.Delay(Pause, stop).ConfigureAwait(false); // The last releases, and the value blocks with them, are still on their way to the masters.
                return true;
            }

            if (!isTold)
            {
                isTold = true;
                Log.Stays(logger);
            }

            await Task.Delay(Pause, stop).ConfigureAwait(false);
        }

        stop.ThrowIfCancellationRequested();
        return false;
    }
}
