using System.Net;
using Cluster.Client;
using Cluster.Locks.LinuxKernel.Core;
using Cluster.Locks.LinuxKernel.Reporting;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.LinuxKernel.Spaces;

/// <summary>What the control loop keeps for one lock space beside the core.</summary>
internal sealed class SpaceShell
{
    private volatile SpaceStatus _status = StatusOf(new Space(""));

    public SpaceShell(string name, DaemonContext context, ISpaceCompanion? companion, GroupLink link, Action<Exception> fail)
    {
        ILogger logger = context.Loggers.CreateLogger(Log.Category);
        SpaceInspector inspector = new(
            name,
            context.Root,
            () => _status with { LeaseHeld = context.Membership.Lease.IsHeld },
            question => Companion!.Inspect(question));
        GroupJoinOptions options = GroupJoinOptions.ForKernel(name, new IPEndPoint(context.Address, Peer.Port).ToString()) with
        {
            RequiredEvidence = context.RequiredEvidence,
            Inspect = inspector.Answer,
        };
        Companion = new CompanionCalls(companion, options, logger, fail);
        Link = link;
    }

    public CompanionCalls Companion { get; }

    public GroupLink Link { get; }

    /// <summary>Operators' questions are answered on other threads, from this copy.</summary>
    public void Publish(Space space) => _status = StatusOf(space);

    private static SpaceStatus StatusOf(Space space) => new()
    {
        IsRunning = space.IsRunning,
        IsEnded = space.Refusal is not null,
        WaitsFor = space.IsRunning ? null : space.WaitsFor,
        LeaseHeld = false,
        Generation = space.Generation.Value,
        Recoveries = space.Starts,
        Member = space.Member.Value,
        Nodes = [.. space.Nodes.Values.Select(peer => new SpaceNode((int)peer.Node, peer.Member, peer.Name))],
    };
}
