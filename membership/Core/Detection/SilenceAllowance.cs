namespace Cluster.Membership;

/// <summary>How long a node may be silent without being declared down, and why (L5).</summary>
/// <param name="Kind">Why.</param>
/// <param name="Length">How long; null for no limit. The node's lease is waited for even where this is shorter (S2).</param>
public readonly record struct SilenceAllowance(AllowanceKind Kind, TimeSpan? Length)
{
    /// <summary>What follows from the replicated state. A leader adds what it has observed (<see cref="Allowances"/>).</summary>
    internal static SilenceAllowance Of(NodeRecord node, ClusterState state, TimeSpan tolerance)
    {
        if (state.OpenOperation(node.Id, node.Incarnation) is not null)
        {
            return new(AllowanceKind.Fence, TimeSpan.Zero);
        }

        // A restarting daemon can't show that another boot is only a copy of its machine, so it keeps its grace.
        if (node.IsReportedStopped || node is { Successor: not null, IsRestarting: false })
        {
            return new(AllowanceKind.Stopped, TimeSpan.Zero);
        }

        // An arbiter holds nothing that a longer wait would save.
        if (tolerance > TimeSpan.Zero && node is { IsSpared: true, IsArbiter: false, Successor: null })
        {
            return new(AllowanceKind.Maintenance, null);
        }

        return node.IsRestarting ? Plain(tolerance).Extend(AllowanceKind.Restart, node.RestartGrace) : Plain(tolerance);
    }

    /// <summary>
    /// By how much a silence can look longer than it was: the node last spoke up to a renewal interval before it, and
    /// afterwards needs a heartbeat to find the leader, and the time of another to answer.
    /// </summary>
    internal static TimeSpan MarginOf(MembershipTiming timing) => timing.LeaseRenewal + (2 * timing.HeartbeatInterval);

    internal static SilenceAllowance Plain(TimeSpan tolerance) =>
        new(tolerance > TimeSpan.Zero ? AllowanceKind.Tolerance : AllowanceKind.Lease, tolerance);

    /// <summary>A grace never shortens an allowance.</summary>
    internal SilenceAllowance Extend(AllowanceKind kind, TimeSpan grace) => new(kind, Length < grace ? grace : Length);
}
