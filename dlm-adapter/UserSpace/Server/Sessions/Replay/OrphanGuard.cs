using Cluster.Client;
using Cluster.Membership;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// A lockd's registration as the holder of its member's orphans. It outlasts the process, so the daemon gives nothing of that
/// member away before a later lockd has released it, or the node stops or is fenced.
/// </summary>
/// <param name="Member">The member.</param>
/// <param name="Process">That lockd's process id.</param>
/// <param name="StartTicks">Its start time.</param>
internal sealed record OrphanGuard(ulong Member, int Process, ulong StartTicks)
{
    /// <summary>Between attempts to release.</summary>
    public static readonly TimeSpan ReleasePause = TimeSpan.FromMilliseconds(200);

    // Marks it as a guard for the daemon (HolderProcess.Linger).
    private static readonly TimeSpan Linger = TimeSpan.FromDays(49);

    public HolderProcess Holder => new(Process, StartTicks) { Linger = Linger };

    /// <summary>False: the daemon has not confirmed all releases. They may be repeated.</summary>
    public static async Task<bool> TryReleaseAsync(OrphanGuard[] guards, IMembershipClient membership, CancellationToken stop)
    {
        using CancellationTokenSource deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
        deadline.CancelAfter(HolderTickets.DaemonTimeout);
        try
        {
            foreach (OrphanGuard guard in guards)
            {
                await membership.ReleaseHolderAsync(new MemberId(guard.Member), guard.Holder, deadline.Token)
                    .ConfigureAwait(false);
            }

            return true;
        }
        catch (Exception e) when (e is OperationCanceledException or MembershipException or ObjectDisposedException)
        {
            return false;
        }
    }
}
