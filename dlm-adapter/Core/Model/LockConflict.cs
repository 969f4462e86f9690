using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks;

/// <summary>A held lock that is in the way of a mode and range, as its master saw it at one moment.</summary>
/// <param name="Mode">The mode held.</param>
/// <param name="Range">All that the lock covers.</param>
/// <param name="Member">The member of the lock space through which it is held.</param>
/// <param name="Node">The node of that member.</param>
/// <param name="Process">The holder's process id on that node; 0 for a lock without a range.</param>
public sealed record LockConflict(LockMode Mode, LockRange Range, MemberId Member, NodeId Node, int Process);
