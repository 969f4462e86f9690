using Cluster.Client;
using Cluster.Client.Processes;
using Cluster.Membership;

namespace Cluster.Runtime.Processes;

/// <summary>A process for which a group member of this node holds something.</summary>
/// <param name="Member">The member.</param>
/// <param name="Process">The process.</param>
/// <param name="User">The member's user, who may release it.</param>
/// <param name="Policy">What becomes of it if it does not let go.</param>
internal sealed record Holder(MemberId Member, ProcessIdentity Process, uint User, HolderPolicy Policy);
