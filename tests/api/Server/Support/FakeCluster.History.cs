using Cluster.Api.Archive.Keeping;
using Cluster.Api.Archive.Reading;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Membership;

namespace Cluster.Api.Server.Tests.Support;

/// <content>The history and its archive.</content>
internal sealed partial class FakeCluster
{
    /// <summary>The term in which this node leads; null when it does not.</summary>
    public ulong? LeadsTerm { get; set; } = 4;

    /// <summary>What the cluster remembers of the archive.</summary>
    public KnownRow? ArchivedRow { get; set; }

    public Task<EventSlice> ReadNewestEventsAsync(EventPosition through, int limit, CancellationToken cancellation)
    {
        lock (_gate)
        {
            return Task.FromResult(new EventSlice(
                [.. _events.Where(each => EventLog.PositionOf(each) <= through).TakeLast(limit)],
                DroppedThrough,
                _events.Count == 0 ? DroppedThrough : EventLog.PositionOf(_events[^1])));
        }
    }

    public Task<SourceStanding> ReadArchivingAsync(EventPosition? after, CancellationToken cancellation)
    {
        lock (_gate)
        {
            Membership.Protocol.ClusterEvent[] waiting = [.. _events.Where(each => EventLog.PositionOf(each) > (after ?? EventPosition.Start))];
            return Task.FromResult(new SourceStanding
            {
                LeadsTerm = LeadsTerm,
                DroppedThrough = DroppedThrough,
                Last = _events.Count == 0 ? DroppedThrough : EventLog.PositionOf(_events[^1]),
                Waiting = waiting.Length,
                WaitingSinceUnixMs = waiting.FirstOrDefault()?.AtUnixMs ?? 0,
                CanMark = ArchivedRow is not null,
                Marked = ArchivedRow,
                MarkedThrough = EventPosition.Start,
            });
        }
    }

    public Task<KnownRow?> ReadArchivedRowAsync(CancellationToken cancellation) => Task.FromResult(ArchivedRow);

    public Task<IReadOnlyList<FenceOperationDocument>> ReadUntoldOperationsAsync(EventPosition from, EventPosition through, CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyList<FenceOperationDocument>>([]);
}
