using Cluster.Membership;

namespace Cluster.Client;

/// <summary>A step in the life of a group, in the same order at all its members.</summary>
public abstract record GroupChange
{
    private GroupChange()
    {
    }

    /// <summary>The generation is over: give nothing more that depends on departed members.</summary>
    /// <param name="Generation">The generation that ends.</param>
    /// <param name="Departed">Members that are gone or leaving; empty when somebody joins.</param>
    /// <param name="Reason">For people.</param>
    public sealed record Stopped(Generation Generation, IReadOnlyList<MemberId> Departed, string Reason) : GroupChange
    {
        /// <summary>
        /// All members that have departed since the last start and await fencing, or their pod's return. Empty unless all
        /// members have set <see cref="GroupJoinOptions.TakesInterim"/>.
        /// </summary>
        public IReadOnlyList<MemberId> Unfenced { get; init; } = [];
    }

    /// <summary>
    /// A new generation: every departed member is proven stopped. Recover, then call
    /// <see cref="IGroupMembership.AcknowledgeAsync"/> with this generation.
    /// </summary>
    /// <param name="Generation">The new generation.</param>
    /// <param name="Members">All members, ordered by slot.</param>
    /// <param name="Departed">All that have departed since the last generation that was ready, so a departure repeats until
    /// one is. Below feature level 14 (unless the group is kernel-held), in groups of the cluster's own kinds, and where members
    /// take interim generations, each is named once.</param>
    public sealed record Started(
        Generation Generation,
        IReadOnlyList<GroupMember> Members,
        IReadOnlyList<GroupMember> Departed) : GroupChange
    {
        /// <summary>
        /// Empty except in an interim generation (<see cref="GroupJoinOptions.TakesInterim"/>): members that are gone but not
        /// proven stopped. A later start lists them as departed. <see cref="Stopped"/> follows instead of <see cref="Ready"/>.
        /// </summary>
        public IReadOnlyList<UnfencedMember> Unfenced { get; init; } = [];
    }

    /// <summary>All members have acknowledged.</summary>
    public sealed record Ready(Generation Generation) : GroupChange;

    /// <summary>
    /// This stay is over: the node's incarnation ended (declared down, or not resumed by a restarted daemon) or the member left. The last change.
    /// Whatever was held is not held any more; the process must not act on it. A kernel-held member may still be in its group:
    /// stop the lock space, dispose the membership, and adopt it (<see cref="GroupJoinOptions.Adopts"/>).
    /// </summary>
    public sealed record Ended(string Reason) : GroupChange
    {
        /// <summary>
        /// The member has published a lock summary, and its node was silent in maintenance. Its locks are not given away while
        /// its holders remain, so a successor on its node may take them over.
        /// </summary>
        public bool IsSetAside { get; init; }
    }
}
