using Cluster.Client.Processes;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Runtime.Processes;

/// <summary>A local member that the cluster has recorded as hung, and the rule for when its process is ended (L8).</summary>
/// <param name="Process">Its process, as the kernel named it at the member socket.</param>
/// <param name="Kind">As in its join.</param>
/// <param name="IsKernelHeld">Whether the process only controls the kernel's lock space.</param>
/// <param name="Policy">The policy in force for its group.</param>
internal sealed record HungMember(ProcessIdentity Process, string Kind, bool IsKernelHeld, GroupPolicy Policy)
{
    public const int OwnProgramSeconds = 15;

    private const string LockServer = "lockd";

    /// <summary>No step takes this long, so the process is in an endless loop.</summary>
    private const int BusySeconds = 600;

    /// <summary>Before the default deadline, at which its node would be fenced.</summary>
    private const int BusyControllerSeconds = 35;

    /// <summary>What a longer deadline must leave for the next controller to take over.</summary>
    private const int TakeoverSeconds = 25;

    /// <summary>A lockd that woke up to SIGTERM would exit with 0, and systemd would not replace it.</summary>
    public bool IsAskedFirst => Kind != LockServer;

    /// <summary>Whether the process is a user's, whose own work may keep its member from reporting.</summary>
    public bool IsApplication => !IsKernelHeld && Kind is not (LockServer or ServiceNames.SupervisorKind);

    /// <summary>For how long it may be hung without using the CPU; null if it is never ended.</summary>
    public TimeSpan? IdleLimit => this switch
    {
        { IsKernelHeld: false, Policy.LateMember: LateMember.Fence } => null,
        { IsApplication: false } => TimeSpan.FromSeconds(OwnProgramSeconds),
        _ => Policy.KillAfter > TimeSpan.Zero ? Policy.KillAfter : null,
    };

    /// <summary>Null unless it is recorded as hung, or was expelled for that and has not left.</summary>
    public static HungMember? Find(GroupRecord group, MemberId id, Incarnation incarnation, GroupPolicy policy)
    {
        policy = group.LateMember == LateMember.Unspecified ? policy : policy with { LateMember = group.LateMember };
        policy = policy with { AckDeadline = group.AckDeadline ?? policy.AckDeadline };
        return group.Members.Where(each => each.IsHung)
            .Select(each => (each.Member, each.ProcessId, each.ProcessStart, each.Kind))
            .Concat(group.Departed.Where(each => each is { Clean: false, Holders.Count: 0, Cause: DepartedMember.Hung })
                .Select(each => (each.Member, each.ProcessId, each.ProcessStart, group.Kind)))
            .Where(each => each.Member.Id == id && each.Member.Incarnation == incarnation)
            .Select(each => new HungMember(new(each.ProcessId, each.ProcessStart), each.Kind, group.IsKernelHeld, policy))
            .FirstOrDefault();
    }

    /// <summary>Whether to end it after so many seconds as hung, in so many of which it was not busy.</summary>
    public bool IsDue(int seconds, int idleSeconds) => IdleLimit?.TotalSeconds is { } limit && (idleSeconds >= limit
        || seconds >= (IsKernelHeld
            ? Math.Max(BusyControllerSeconds, Policy.AckDeadline.TotalSeconds - TakeoverSeconds)
            : Math.Max(limit, BusySeconds)));
}
