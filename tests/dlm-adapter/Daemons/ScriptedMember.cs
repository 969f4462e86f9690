using System.Diagnostics.CodeAnalysis;
using System.Threading.Channels;
using Cluster.Client;
using Cluster.Locks.InProcess.Testing;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Locks.Tests.Support;

/// <summary>An <see cref="InMemoryMember"/> behind the faults of its node. A kernel-held one outlives its disposal.</summary>
internal sealed class ScriptedMember(ScriptedNode node, InMemoryMember inner, GroupJoinOptions options)
    : ChannelReader<GroupChange>, IGroupMembership
{
    public ScriptedNode Node => node;

    public InMemoryMember Inner => inner;

    public GroupJoinOptions Options => options;

    public bool IsKernelHeld => options.KernelLockSpace is not null;

    public string Group => inner.Group;

    public MemberId Id => inner.Id;

    public ChannelReader<GroupChange> Changes => this;

    public override Task Completion => inner.Changes.Completion;

    public override bool TryRead([MaybeNullWhen(false)] out GroupChange item)
    {
        item = null;
        return node.ChangesReleased.IsCompleted && inner.Changes.TryRead(out item);
    }

    public override async ValueTask<bool> WaitToReadAsync(CancellationToken cancellationToken = default)
    {
        await node.ChangesReleased.WaitAsync(cancellationToken);
        return await inner.Changes.WaitToReadAsync(cancellationToken);
    }

    public void NoteDeparture(DepartureCause cause, uint leaveValue = 0)
    {
        if (IsKernelHeld && inner.Self.Departure == DepartureCause.Unspecified)
        {
            inner.Self = inner.Self with { Departure = cause, LeaveValue = leaveValue };
        }
    }

    public Task AcknowledgeAsync(Generation generation, CancellationToken cancellation) => node.AcknowledgementFails()
        ? throw new MembershipException($"acknowledging {generation}: there is no quorum")
        : inner.AcknowledgeAsync(generation, cancellation);

    public Task LeaveAsync(CancellationToken cancellation) => LeaveAsync(0, cancellation);

    public Task LeaveAsync(uint leaveValue, CancellationToken cancellation)
    {
        NoteDeparture(DepartureCause.Left, leaveValue);
        return inner.LeaveAsync(cancellation);
    }

    public ValueTask DisposeAsync()
    {
        if (!IsKernelHeld)
        {
            return inner.DisposeAsync();
        }

        inner.End("was disposed");
        return ValueTask.CompletedTask;
    }
}
