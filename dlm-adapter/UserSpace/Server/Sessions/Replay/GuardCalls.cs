using Cluster.Client;
using Cluster.Locks.Hosting;
using Cluster.Membership;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>Names guards to the daemon.</summary>
internal static class GuardCalls
{
    /// <summary>Between attempts to release.</summary>
    public static readonly TimeSpan ReleasePause = TimeSpan.FromMilliseconds(200);

    // Marks it as a guard for the daemon (HolderProcess.Linger).
    private static readonly TimeSpan Linger = TimeSpan.FromDays(49);

    public static HolderProcess ToHolder(this OrphanGuard guard) => new(guard.Process, guard.StartTicks) { Linger = Linger };

    /// <summary>False: the daemon has not confirmed all releases. They may be repeated.</summary>
    public static async Task<bool> TryReleaseAsync(OrphanGuard[] guards, IMembershipClient membership, CancellationToken stop)
    {
        using CancellationTokenSource deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
        deadline.CancelAfter(HolderTickets.DaemonTimeout);
        try
        {
            foreach (OrphanGuard guard in guards)
            {
                await membership.ReleaseHolderAsync(new MemberId(guard.Member), guard.ToHolder(), deadline.Token)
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
