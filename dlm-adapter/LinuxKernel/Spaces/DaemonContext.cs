using System.Net;
using Cluster.Client;
using Cluster.Consensus;
using Cluster.Locks.LinuxKernel.Core;
using Cluster.Membership.Protocol;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.LinuxKernel.Spaces;

/// <summary>What the parts of the program share.</summary>
/// <param name="Membership">The connection to clusterd.</param>
/// <param name="Root">The folder that holds <c>dev</c>, <c>proc</c> and <c>sys</c>.</param>
/// <param name="StateFolder">Survives a restart of the program, but not of the machine.</param>
/// <param name="Self">This node.</param>
/// <param name="Kernel">Where the other nodes reach this kernel.</param>
/// <param name="RequiredEvidence">The weakest evidence on which a failed node's locks are released.</param>
/// <param name="Loggers">Makes the loggers.</param>
internal sealed record DaemonContext(
    IMembershipClient Membership,
    string Root,
    string StateFolder,
    NodeId Self,
    KernelAddress Kernel,
    Evidence RequiredEvidence,
    ILoggerFactory Loggers)
{
    /// <summary>The preferred address.</summary>
    public IPAddress Address => Kernel.All[0];
}
