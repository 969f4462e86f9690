using Cluster.Client;
using Cluster.Locks.LinuxKernel.Core;
using Cluster.Locks.LinuxKernel.Reporting;
using Cluster.Membership;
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
        GroupJoinOptions options = GroupJoinOptions.ForKernel(name, context.Kernel.Endpoint) with
        {
            // The cluster refuses a member of another kind before it disturbs the group.
            Kind = context.Kernel.IsSctp ? "kernel-sctp" : "kernel",
            RequiredEvidence = context.RequiredEvidence,
            Inspect = inspector.Answer,
        };
        Companion = new CompanionCalls(companion, options, logger, fail);
        Link = link;
    }

    public CompanionCalls Companion { get; }

    public GroupLink Link { get; }

    public KernelLinks KernelLinks { get; } = new();

    /// <summary>Operators' questions are answered on other threads, from this copy.</summary>
    public void Publish(Space space) => _status = StatusOf(space);

    /// <summary>
    /// Shows that the control loop lives, and names the members behind a cut. A kernel has no heartbeat, so the companion finds
    /// them; the kernel awaits those that it can't reach either. A mount that is not answered yet names none: it can still fail,
    /// which is milder than a fence.
    /// </summary>
    public static MemberReport ReportOf(Space? space, IReadOnlyList<MemberId> silent, Func<string, bool> isKernelCutFrom)
    {
        IReadOnlyList<MemberId> unreachable = space is { Use: KernelUse.Mounted } ? silent : [];
        return new MemberReport(unreachable, [.. unreachable.Where(IsAwaited)]);

        bool IsAwaited(MemberId id) => space!.Nodes.Values.Any(peer => peer.Member == id.Value && isKernelCutFrom(peer.Address));
    }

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
