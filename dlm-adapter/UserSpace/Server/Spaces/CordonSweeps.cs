using Cluster.Client;
using Cluster.Membership;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>A cordoned node may be reset at any moment, and its members would then block their lock spaces.</summary>
internal static class CordonSweeps
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(25);

    public static bool IsCordoned(MembershipSnapshot seen) =>
        seen.Find(seen.Self) is { } self && self.Labels.ContainsKey(NodeLabels.Cordoned);

    /// <summary>Sweeps as soon as the node is cordoned, and often while it is. Fails when lockd or the client ends.</summary>
    public static async Task RunAsync(IMembershipClient membership, Action sweep, CancellationToken stop)
    {
        await foreach (MembershipSnapshot _ in membership.SnapshotsAsync(stop).ConfigureAwait(false))
        {
            while (IsCordoned(membership.Current))
            {
                sweep();
                await Task.Delay(Interval, stop).ConfigureAwait(false);
            }
        }
    }
}
