using Cluster.Client.Processes;
using Cluster.Client.Protocol;
using Cluster.Linux;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime.Restarts;

namespace Cluster.Runtime.MemberSocket;

/// <summary>What only the daemon can know about kernel-held members: who asks, and which processes live.</summary>
internal sealed class KernelMembers(IMemberHost host, MemberResumption resumption)
{
    /// <summary>Why a client may not send this join; null if it may.</summary>
    public static string? RefusalOf(JoinGroup join, uint user)
    {
        // An adopter can have a mounted file system counted as gone, and any such member can have its node fenced.
        string? fault = join.KernelLockSpace.Length == 0 ? (join.Adopts ? "an adoption must name the lock space" : null)
            : user != 0 && user != Libc.geteuid() ? "only root and the daemon's user may do that"
            : join.Holders is not null || join.GraceAfterExitMs != 0 ? "it can have neither holders nor a grace after exit"
            : null;
        return fault is null ? null : $"group {join.Group} can't be joined for the kernel: {fault}";
    }

    /// <summary>The latest controller of this node's member in a kernel-held group; null if there is no such member.</summary>
    public async Task<ProcessIdentity?> FindControllerAsync(string group, Incarnation incarnation, CancellationToken cancellation)
    {
        List<UnprovenMember> members = await host.UnprovenMembersAsync(incarnation, cancellation).ConfigureAwait(false);
        int at = members.FindIndex(each => each.Group == group && each.IsKernelHeld);
        return at < 0 ? null : members[at].Process;
    }

    /// <summary>Answers <see cref="ListKernelGroups"/>. Until the daemon has resumed, its state may be behind.</summary>
    public async Task<RequestResult> ListAsync(ListKernelGroups list, CancellationToken cancellation)
    {
        await resumption.Done.WaitAsync(cancellation).ConfigureAwait(false);
        List<UnprovenMember> members =
            await host.UnprovenMembersAsync(host.Lease.Current.Incarnation, cancellation).ConfigureAwait(false);
        var result = new RequestResult { Request = list.Request, Accepted = true };
        result.KernelMembers.AddRange(members.Where(each => each.IsKernelHeld).Select(
            each => new KernelMember { Group = each.Group, LockSpace = each.KernelLockSpace, Member = each.Member.Value }));
        return result;
    }

    /// <summary>Why the leave of a client that does not have the member can't count as done; null if it can.</summary>
    public async Task<string?> RefusalOfStrayAsync(LeaveGroup leave, CancellationToken cancellation)
    {
        // Only the leave of a kernel-held member has a nonce.
        if (leave.Nonce == 0)
        {
            return null;
        }

        RequestResult held = await ListAsync(new ListKernelGroups(), cancellation).ConfigureAwait(false);
        return held.KernelMembers.Any(each => each.Member == leave.Member)
            ? $"member {leave.Member} stays in group {leave.Group}: this client does not control it; adopt it, then leave"
            : null;
    }

    /// <summary>
    /// Whether the process of a new member ended before it had any answer, and so never started the kernel. The order of the
    /// checks matters: the session gets the member before the first answer is sent.
    /// </summary>
    public static bool IsUnheardOf(MemberSession session, MemberSession.Stay stay) =>
        stay is { IsKernelHeld: true, Join.Adopts: false } && session.Process.HasEnded() && session.Find(stay.Member) is null;

    /// <summary>Leaves for a member that is unheard of. The state refuses that if a successor has adopted it meanwhile.</summary>
    public async Task UndoAsync(MemberSession.Stay stay, CancellationToken stopping)
    {
        var leave = new GroupLeave { Group = stay.Group, Member = stay.Member.Value, Nonce = stay.Join.Nonce };
        if ((await host.SubmitAsync(new Command { GroupLeave = leave }, stopping).ConfigureAwait(false)).Accepted)
        {
            host.Memberships.Remove(stay.Member);
        }
    }
}
