using Cluster.Membership;

namespace Cluster.Locks.Hosting;

/// <summary>An entry in the daemon's list of holders. Nothing of the member is given away while it has one.</summary>
/// <param name="Member">The member.</param>
/// <param name="Process">The process that may act on its locks.</param>
/// <param name="IsGuard">The process is a lockd, and stands for the member's orphans; see <see cref="OrphanGuard"/>.</param>
internal readonly record struct Registration(MemberId Member, RecordedProcess Process, bool IsGuard = false);
