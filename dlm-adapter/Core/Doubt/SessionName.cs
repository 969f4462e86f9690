using Cluster.Membership;

namespace Cluster.Locks.Hosting;

/// <summary>How a client names its session: by the member that welcomed it, and the number that it got there.</summary>
internal readonly record struct SessionName(MemberId Member, ulong Number);
