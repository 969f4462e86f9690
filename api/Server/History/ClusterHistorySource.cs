using Cluster.Api.Archive.Keeping;
using Cluster.Api.Archive.Records;
using Cluster.Api.Archive.Writing;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Google.Protobuf;

namespace Cluster.Api.Server.History;

/// <summary>This node's cluster, as the archiver reads it.</summary>
internal sealed class ClusterHistorySource(ICluster cluster) : IHistorySource
{
    /// <summary>Events of large groups are long: a batch ends once it has so many bytes, as they stand in the log.</summary>
    private const int BatchBytes = 2 * 1024 * 1024;

    /// <summary>A mark that is not committed by then is tried again later.</summary>
    private static readonly TimeSpan s_markWithin = TimeSpan.FromSeconds(5);

    /// <inheritdoc/>
    public Task<SourceStanding> StandAsync(EventPosition? after, CancellationToken cancellation) => cluster.ReadArchivingAsync(after, cancellation);

    /// <inheritdoc/>
    public async Task<IReadOnlyList<HistoryRecord>> ReadAsync(EventPosition after, ulong wholeAfter, int limit, CancellationToken cancellation)
    {
        EventSlice slice = await cluster.ReadEventsAsync(after, limit, cancellation).ConfigureAwait(false);
        if (slice.DroppedThrough > after)
        {
            // More was dropped since the caller looked: what is there does not follow, and the next look tells of the gap.
            return [];
        }

        var records = new List<HistoryRecord>();
        int bytes = 0;
        foreach (ClusterEvent each in slice.Events.TakeWhile(_ => bytes < BatchBytes))
        {
            bytes += each.CalculateSize();
            records.Add(HistoryProjection.Of(each, cluster.Name));
            if (each.FenceClosed is { } closed)
            {
                var place = new HistoryPosition(EventLog.PositionOf(each), 1);

                // Its events tell it already, if they are archived from its beginning on. The ledger does not wait for the archive as events do.
                records.Add(await cluster.ReadOperationAsync(closed.Operation, cancellation).ConfigureAwait(false) is { } operation
                    ? HistoryProjection.Of(operation, place, isListed: operation.Id <= wholeAfter)
                    : HistoryNotes.Forgotten(cluster.Name, place, closed.Operation, DocumentMap.Time(each.AtUnixMs)));
            }
        }

        return records;
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<HistoryRecord>> ReadLostOperationsAsync(EventPosition from, EventPosition through, CancellationToken cancellation)
    {
        IReadOnlyList<FenceOperationDocument> operations = await cluster.ReadUntoldOperationsAsync(from, through, cancellation).ConfigureAwait(false);
        return [.. operations.Select((operation, at) => HistoryProjection.Of(operation, new HistoryPosition(through, at + 1), isListed: true))];
    }

    /// <inheritdoc/>
    public async Task WaitAsync(EventPosition after, TimeSpan longest, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(longest);
        try
        {
            await foreach (ClusterEvent _ in cluster.WatchAsync(after, limit.Token).ConfigureAwait(false))
            {
                return;
            }
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            // Nothing came.
        }
        catch (EventsGoneException)
        {
            // More has come than subscribers are given at once.
        }
    }

    /// <inheritdoc/>
    public async Task MarkAsync(ArchiveHead head, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(s_markWithin);
        var mark = new ArchiveMark
        {
            Archive = $"{head.Archive}",
            Index = head.Last.Event.Index,
            Ordinal = head.Last.Event.Ordinal,
            Row = (ulong)head.Row,
            Hash = ByteString.CopyFrom(head.Hash.Span),
        };
        try
        {
            await cluster.SubmitAsync(new Command { ArchiveMark = mark }, limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            // The cluster has other worries; the archive is good without.
        }
    }
}
