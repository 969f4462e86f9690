using System.Threading.Channels;
using Cluster.Client;
using Cluster.Membership;

namespace Cluster.Locks.InProcess.Testing;

/// <summary>One membership of an <see cref="InMemoryGroup"/>.</summary>
internal sealed class InMemoryMember(InMemoryGroup group, GroupMember self) : IGroupMembership
{
    private readonly Channel<GroupChange> _changes = Channel.CreateUnbounded<GroupChange>();

    public string Group => group.Name;

    public MemberId Id => Self.Id;

    public GroupMember Self { get; set; } = self;

    public ChannelReader<GroupChange> Changes => _changes.Reader;

    public void Notify(GroupChange change) => _changes.Writer.TryWrite(change);

    public void End(string reason)
    {
        Notify(new GroupChange.Ended(reason));
        _changes.Writer.TryComplete();
    }

    public Task AcknowledgeAsync(Generation generation, CancellationToken cancellation)
    {
        group.Acknowledge(this, generation);
        return Task.CompletedTask;
    }

    public Task LeaveAsync(CancellationToken cancellation)
    {
        group.Leave(this);
        return Task.CompletedTask;
    }

    public ValueTask DisposeAsync() => new(LeaveAsync(CancellationToken.None));
}
