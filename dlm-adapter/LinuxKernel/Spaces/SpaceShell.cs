using System.Net;
using Cluster.Client;
using Cluster.Locks.LinuxKernel.Core;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.LinuxKernel.Spaces;

/// <summary>What the control loop keeps for one lock space beside the core.</summary>
internal sealed class SpaceShell
{
    public SpaceShell(string name, DaemonContext context, ISpaceCompanion? companion, GroupLink link, Action<Exception> fail)
    {
        ILogger logger = context.Loggers.CreateLogger(Log.Category);
        GroupJoinOptions options = GroupJoinOptions.ForKernel(name, new IPEndPoint(context.Address, Peer.Port).ToString()) with
        {
            RequiredEvidence = context.RequiredEvidence,
        };
        Companion = new CompanionCalls(companion, options, logger, fail);
        Link = link;
    }

    public CompanionCalls Companion { get; }

    public GroupLink Link { get; }
}
