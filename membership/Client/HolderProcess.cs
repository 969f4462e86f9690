using Cluster.Membership;

namespace Cluster.Client;

/// <summary>A process of this machine for which a group member holds something.</summary>
/// <param name="Id">Its process id, in the caller's PID namespace.</param>
/// <param name="StartTicks">Its start time in clock ticks since boot: field 22 of <c>/proc/PID/stat</c>.</param>
public readonly record struct HolderProcess(int Id, ulong StartTicks)
{
    /// <summary>
    /// For a process that grants leases which outlast it: if it ends without a release, it counts as a holder for so much longer.
    /// <see cref="HolderPolicy"/> does not apply to it. Zero by default. 49 days or more mark a guard of what the member keeps
    /// for a successor: it is named and released apart from the same process with a shorter linger, and once it has ended, a
    /// daemon that stops does not wait for it.
    /// </summary>
    public TimeSpan Linger { get; init; }

    /// <summary>
    /// For a process that stands for its descendants: the start time of its parent, which ends them if this process is killed.
    /// It is never killed by <see cref="HolderPolicy"/>, and unless it is released while it lives, it counts as a holder until
    /// that parent has ended too. Zero by default: it has no heir. The parent can end that wait earlier, by being
    /// released (<see cref="IMembershipClient.ReleaseHolderAsync"/>) from member 0.
    /// </summary>
    public ulong HeirStartTicks { get; init; }

    /// <summary>
    /// For a process whose holdings a member has taken over in its absence: the former member by which the process knows them.
    /// It is named and released apart from the same process with another origin. When the process reports to a stopping daemon,
    /// only its report on that former member releases it. None by default; set it only with
    /// <see cref="IGroupMembership.TracksOrigins"/>.
    /// </summary>
    public MemberId Origin { get; init; }
}
