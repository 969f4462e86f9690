using Cluster.Client.Protocol;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Client.Connection;

/// <summary>A request that was not answered yet; it is repeated on every new connection.</summary>
internal class PendingRequest(ClientMessage message)
{
    /// <summary>As it goes over the socket.</summary>
    public byte[] Frame { get; } = MemberFrames.Encode(message);

    /// <summary>The group that it joins or leaves; null for any other request.</summary>
    public string? Changes { get; } = message.JoinGroup?.Group ?? message.LeaveGroup?.Group;

    /// <summary>A daemon of release 0.6 would ignore it, or make an ordinary member of it.</summary>
    public bool NeedsKernelGroups { get; } =
        message is { ListKernelGroups: not null } or { JoinGroup.KernelLockSpace.Length: > 0 };

    /// <summary>The answer.</summary>
    public TaskCompletionSource<RequestResult> Answer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
}

/// <summary>A join that was not answered yet. The group's events are kept: those after the join belong to the stay.</summary>
internal sealed class PendingJoin(ClientMessage message, GroupJoinOptions options) : PendingRequest(message)
{
    public string Group => options.Group;

    public Func<string, string>? Inspect => options.Inspect;

    public bool HasHolders => options.Holders is not null;

    /// <summary>The nonce of a kernel-held member; null for any other.</summary>
    public ulong? KernelNonce { get; } = options.KernelLockSpace is null ? null : message.JoinGroup.Nonce;

    /// <summary>The group's events since the request was made.</summary>
    public List<ClusterEvent> Events { get; } = [];

    /// <summary>Events up to here were missed since the request was made; <see cref="EventPosition.Start"/> when none were.</summary>
    public EventPosition MissedThrough { get; set; }

    /// <summary>True when nobody waits for the answer any more: a join that succeeds nevertheless is undone.</summary>
    public bool Abandoned { get; set; }

    /// <summary>The stay, set before <see cref="PendingRequest.Answer"/>.</summary>
    public GroupStay? Stay { get; set; }
}
