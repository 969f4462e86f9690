using Cluster.Locks.Hosting;
using Cluster.Locks.LinuxKernel.Core;
using Cluster.Membership.Protocol;

namespace Cluster.Locks.LinuxKernel;

/// <summary>The command line, understood. If <c>Address</c> names none, the node's own are used.</summary>
internal sealed record DaemonSettings(
    string MemberSocket, KernelAddress Address, Evidence RequiredEvidence, TimeSpan JoinTimeout, bool MovesTrees = true)
{
    /// <summary>
    /// Where POSIX locks listen. Only one address other than the default restricts them: without a second path for them, the
    /// failure of one network counts as a cut, for which nodes are fenced.
    /// </summary>
    public ListenScope PosixScope => Address.All.Count == 1 ? ListenScope.NodeIfFirst : ListenScope.Node;
}
