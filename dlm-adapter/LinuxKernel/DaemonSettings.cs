using Cluster.Locks.LinuxKernel.Core;
using Cluster.Membership.Protocol;

namespace Cluster.Locks.LinuxKernel;

/// <summary>The command line, understood. If <c>Address</c> names none, the node's own are used.</summary>
internal sealed record DaemonSettings(
    string MemberSocket, KernelAddress Address, Evidence RequiredEvidence, TimeSpan JoinTimeout);
