using System.Net;
using Cluster.Membership.Protocol;

namespace Cluster.Locks.LinuxKernel;

/// <summary>The command line, understood. Without an <c>Address</c> the node's own is used.</summary>
internal sealed record DaemonSettings(string MemberSocket, IPAddress? Address, Evidence RequiredEvidence, TimeSpan JoinTimeout);
