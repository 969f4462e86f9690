using Cluster.Locks.Hosting;
using Cluster.Locks.Mastering;
using Cluster.Locks.Mastering.Wire;
using Cluster.Membership;
using Cluster.Transport;
using Cluster.Transport.Security;

namespace Cluster.Locks.InProcess.Tests;

/// <summary>A process that is in no group, and connects to a member's port in the name of a node.</summary>
internal sealed class Stranger : IAsyncDisposable
{
    /// <summary>How many messages <see cref="Unlocks"/> makes.</summary>
    public const int Messages = 30;

    private readonly TestMember _target;
    private readonly OutboundLink _link;

    public Stranger(TestMember target, uint node, bool hasKey = false)
    {
        _target = target;
        LinkIdentity identity = target.Network.Identity with { Node = node, Session = (ulong)Random.Shared.NextInt64() };
        LinkOptions options = new()
        {
            Identity = identity,
            Upgrade = hasKey ? new LinkKey().PinnedTo(identity, target.Network.KeyFingerprint) : null,
        };
        _link = new OutboundLink(options, target.Node.Id.Value, target.EndPoint);
    }

    public LinkStatus Status => _link.StatusOf(LinkPriority.Bulk);

    /// <summary>Releases a member's first lock, under each sequence number that its master may expect next.</summary>
    public static IEnumerable<EncodedMessage> Unlocks(TestMember master) => Enumerable.Range(1, Messages).Select(sequence =>
        new EncodedMessage(
            new LockMessage(new Generation(master.Space.Status.Generation), (ulong)sequence, 0, new LockMessageBody.Unlock(1))));

    public void SendUnlocksAs(TestMember holder)
    {
        foreach (EncodedMessage message in Unlocks(_target))
        {
            Assert.True(_link.TryQueue(new MemberFrame(_target.Space.Member, holder.Space.Member, message), LinkPriority.Bulk));
        }

        _link.Flush(LinkPriority.Bulk);
    }

    public ValueTask DisposeAsync() => _link.DisposeAsync();
}
