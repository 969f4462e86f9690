using Cluster.Client.Processes;
using Cluster.Membership;

namespace Cluster.Runtime.Restarts;

/// <summary>A local member as the replicated state has it: present, or departed and not proven stopped.</summary>
internal readonly record struct UnprovenMember(string Group, MemberId Member, ProcessIdentity Process, string KernelLockSpace)
{
    public bool IsKernelHeld => KernelLockSpace.Length > 0;

    /// <summary>Without claims on services: no client controls them, and their silence must not count.</summary>
    public static List<UnprovenMember> AllOf(ClusterState state, Incarnation incarnation) =>
    [
        .. state.Groups.Where(group => !group.IsService).SelectMany(group => group.Members
            .Select(each => (each.Member, each.ProcessId, each.ProcessStart))
            .Concat(group.Departed.Where(each => !each.Clean).Select(each => (each.Member, each.ProcessId, each.ProcessStart)))
            .Where(each => each.Member.Incarnation == incarnation)
            .Select(each => new UnprovenMember(
                group.Name, each.Member.Id, new(each.ProcessId, each.ProcessStart), group.KernelLockSpace))),
    ];
}
