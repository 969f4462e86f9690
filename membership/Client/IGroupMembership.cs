using System.Threading.Channels;
using Cluster.Membership;

namespace Cluster.Client;

/// <summary>
/// One stay of this process in one group. Disposing it leaves the group if that was not done. A process that ends without leaving
/// is taken out by its daemon, which sees the process end; until then it stays a member, whether it is connected or not.
/// Neither applies to a kernel-held member (<see cref="GroupJoinOptions.KernelLockSpace"/>).
/// </summary>
public interface IGroupMembership : IAsyncDisposable
{
    /// <summary>The group's name.</summary>
    string Group { get; }

    /// <summary>This stay.</summary>
    MemberId Id { get; }

    /// <summary>
    /// The changes since the join, in order, without gap or repeat; ends after <see cref="GroupChange.Ended"/>. The join itself
    /// usually stops the generation that it finds: the first change may be <see cref="GroupChange.Stopped"/> of a generation
    /// without this member.
    /// </summary>
    ChannelReader<GroupChange> Changes { get; }

    /// <summary>Says that this member has recovered <paramref name="generation"/>. An older generation is ignored.</summary>
    Task AcknowledgeAsync(Generation generation, CancellationToken cancellation);

    /// <summary>
    /// Leaves: what this member held has been given up by itself, nothing needs fencing. After <see cref="GroupChange.Ended"/> it
    /// tells the daemon the same, which then need not wait for the end of this process before the node can be a member again.
    /// </summary>
    Task LeaveAsync(CancellationToken cancellation);

    /// <summary>
    /// Leaves a kernel-held group, once the kernel has released the lock space. Changes nothing after the node's incarnation has
    /// ended: only fencing or a reboot counts then.
    /// </summary>
    /// <param name="leaveValue">The others get it as <see cref="GroupMember.LeaveValue"/>.</param>
    /// <param name="cancellation">Ends the waiting; the request is still delivered.</param>
    /// <exception cref="MembershipException">The member was adopted meanwhile.</exception>
    Task LeaveAsync(uint leaveValue, CancellationToken cancellation) => LeaveAsync(cancellation);

    /// <summary>
    /// Whether the daemon waits for this member's holders. False without <see cref="GroupJoinOptions.Holders"/>, and with a daemon
    /// of release 0.6.
    /// </summary>
    bool TracksHolders => false;

    /// <summary>Whether the daemon tells holders apart by their <see cref="HolderProcess.Origin"/>.</summary>
    bool TracksOrigins => false;

    /// <summary>A feature level that the cluster had reached when the member joined; 0 from a daemon before 0.9.0.</summary>
    uint FeatureLevel => 0;

    /// <summary>Reports whom this member waits for; see <see cref="GroupJoinOptions.ReportsHealth"/>. Never blocks.</summary>
    void Report(MemberReport report)
    {
    }

    /// <summary>
    /// Names a process before it is granted anything. From then on nothing of this member is given away, even if the member leaves
    /// or ends, until that process is released (<see cref="IMembershipClient.ReleaseHolderAsync"/>) or has ended, or the node is
    /// fenced. Naming it again ends its eviction. Does nothing unless <see cref="TracksHolders"/>.
    /// </summary>
    /// <exception cref="MembershipException">The daemon could not record it, or the membership has ended: grant nothing.</exception>
    Task AddHolderAsync(HolderProcess holder, CancellationToken cancellation) => Task.CompletedTask;

    /// <summary>
    /// Publishes a <see cref="LockSummary"/>. Until that is accepted, the member may hold only what both this summary and the
    /// last one name. A member that has one is set aside if its node falls silent.
    /// </summary>
    /// <param name="serial">Grows with each new summary.</param>
    /// <param name="summary">Its text; empty withdraws the last one.</param>
    /// <param name="cancellation">Ends the waiting. A daemon before release 0.9.0 never answers.</param>
    /// <returns>False if the member has departed, or the cluster is below feature level 13.</returns>
    Task<bool> TrySummarizeAsync(ulong serial, string summary, CancellationToken cancellation) => Task.FromResult(false);

    /// <summary>Starts the timeout of <see cref="GroupJoinOptions.Holders"/> for a holder that was asked to let go.</summary>
    Task EvictHolderAsync(HolderProcess holder, CancellationToken cancellation) => Task.CompletedTask;
}
