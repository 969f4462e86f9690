using System.Threading.Channels;
using Cluster.Client;
using Cluster.Membership;

namespace Cluster.Locks.Tests.Support;

internal sealed class FakeMembership(FakeCluster cluster, FakeNode node, GroupMember self, string group) : IGroupMembership
{
    private readonly Channel<GroupChange> _changes = Channel.CreateUnbounded<GroupChange>();

    public string Group { get; } = group;

    public MemberId Id => Self.Id;

    public GroupMember Self { get; set; } = self;

    /// <summary>The fingerprint that it joined with, which <see cref="Self"/> has once it is published.</summary>
    public string KeyFingerprint { get; init; } = "";

    public string? KernelLockSpace { get; init; }

    public FakeNode Node { get; } = node;

    public ChannelReader<GroupChange> Changes => _changes.Reader;

    /// <summary>The greatest generation that this member has acknowledged.</summary>
    public Generation Acknowledged { get; set; }

    public void Deliver(GroupChange change) => Node.Deliver(() =>
    {
        _changes.Writer.TryWrite(change);
        if (change is GroupChange.Ended)
        {
            _changes.Writer.TryComplete();
        }
    });

    public Task AcknowledgeAsync(Generation generation, CancellationToken cancellation)
    {
        if (Node.AcknowledgementFails())
        {
            throw new MembershipException($"acknowledging {generation}: there is no quorum");
        }

        cluster.Acknowledge(this, generation);
        return Task.CompletedTask;
    }

    public Task LeaveAsync(CancellationToken cancellation) => LeaveAsync(0, cancellation);

    public Task LeaveAsync(uint leaveValue, CancellationToken cancellation)
    {
        cluster.Leave(this, leaveValue);
        return Task.CompletedTask;
    }

    public async ValueTask DisposeAsync()
    {
        if (KernelLockSpace is null)
        {
            await LeaveAsync(CancellationToken.None);
        }
        else
        {
            Deliver(new GroupChange.Ended("was disposed"));
        }
    }
}
