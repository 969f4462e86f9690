namespace Cluster.Client;

/// <summary>
/// Runs a group member with all its duties: it reports its health, acts only under the lease, finishes its work before it
/// acknowledges a generation, leaves a drained node, and leaves when its membership is over.
/// </summary>
/// <param name="cluster">The connection to this node's daemon. The caller disposes it.</param>
/// <param name="options">The group. Name a <see cref="GroupJoinOptions.Kind"/>; health is reported in any case.</param>
public sealed class MemberLoop(IMembershipClient cluster, GroupJoinOptions options)
{
    /// <summary>
    /// While a step of work has run for longer, no health is reported, so the cluster finds the member hung 5 s later. The
    /// default is 5 s. A recovery has <see cref="GroupJoinOptions.AcknowledgeWithin"/> instead.
    /// </summary>
    public TimeSpan StepTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The clock of pauses, reports and <see cref="StepTimeout"/>.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>
    /// Runs one membership: waits until the node is not drained, joins, and calls <paramref name="member"/> until the node is
    /// drained, the cluster ends the membership, or <paramref name="stop"/> is signalled. It leaves the group only when no call
    /// runs, also if one has thrown. To join again, call it with a new object: nothing that the former one held is still held.
    /// </summary>
    /// <returns>Why the membership is over, for a log.</returns>
    /// <exception cref="ArgumentException">The member would be kernel-held, or take interim generations.</exception>
    /// <exception cref="MembershipException">The join was refused; the message says why.</exception>
    public async Task<string> RunAsync(IMember member, CancellationToken stop)
    {
        ArgumentNullException.ThrowIfNull(member);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(StepTimeout, TimeSpan.Zero);
        if (options.KernelLockSpace is not null || options.TakesInterim)
        {
            throw new ArgumentException(
                $"group {options.Group} can't be run with KernelLockSpace or TakesInterim; use JoinGroupAsync for those");
        }

        IGroupMembership group;
        try
        {
            await cluster.SnapshotsAsync(stop).AnyAsync(seen => !MemberRun.IsDrained(seen), stop).ConfigureAwait(false);
            group = await cluster.JoinGroupAsync(options with { ReportsHealth = true }, stop).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return MemberRun.Stopped;
        }

        using MemberRun run = new(cluster, group, member, options, this);
        return await run.RunAsync(stop).ConfigureAwait(false);
    }
}
