using Cluster.Api.Archive.Keeping;
using Cluster.Api.Archive.Reading;
using Cluster.Api.Contract;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Cluster;

/// <content>The history and its archive.</content>
internal sealed partial class RuntimeCluster
{
    /// <inheritdoc/>
    public Task<EventSlice> ReadNewestEventsAsync(EventPosition through, int limit, CancellationToken cancellation) => OnLoopAsync(
        (node, state, _) =>
        {
            EventLog events = state.Events;
            int end = events.OffsetAfter(through);
            var found = new ClusterEvent[Math.Min(end, limit)];
            for (int at = 0; at < found.Length; at++)
            {
                found[at] = events[end - found.Length + at];
            }

            return new EventSlice(found, events.DroppedThrough, events.Last);
        },
        cancellation);

    /// <inheritdoc/>
    public Task<SourceStanding> ReadArchivingAsync(EventPosition? after, CancellationToken cancellation) => OnLoopAsync(
        (node, state, _) =>
        {
            ReplicatedLogStatus log = node.Log.Status;
            EventPosition marked = state.Events.ArchivedThrough ?? EventPosition.Start;
            int first = state.Events.OffsetAfter(after ?? marked);
            return new SourceStanding
            {
                LeadsTerm = log is { IsLeader: true, BarrierCommitted: true } ? log.Term.Value : null,
                DroppedThrough = state.Events.DroppedThrough,
                Last = state.Events.Last,
                Waiting = state.Events.Count - first,
                WaitingSinceUnixMs = first < state.Events.Count ? state.Events[first].AtUnixMs : 0,
                CanMark = state.FeatureLevel >= FeatureLevels.Archive,
                Marked = KnownRowOf(state),
                MarkedThrough = marked,
            };
        },
        cancellation);

    /// <inheritdoc/>
    public Task<KnownRow?> ReadArchivedRowAsync(CancellationToken cancellation) => OnLoopAsync((node, state, _) => KnownRowOf(state), cancellation);

    /// <inheritdoc/>
    public Task<IReadOnlyList<FenceOperationDocument>> ReadUntoldOperationsAsync(EventPosition from, EventPosition through, CancellationToken cancellation) =>
        OnLoopAsync<IReadOnlyList<FenceOperationDocument>>(
            (node, state, _) =>
            {
                HashSet<ulong> told = [];
                for (int at = 0; at < state.Events.Count && state.Events[at].Index <= through.Index; at++)
                {
                    told.Add(state.Events[at].FenceClosed?.Operation ?? 0);
                }

                return
                [
                    .. state.Operations
                        .Where(operation => operation.Phase == FencePhase.Closed
                            && operation.ClosedIndex.Value <= through.Index
                            // Those that ended before the ledger noted when belong to the time before any archive.
                            && (operation.ClosedIndex.Value > from.Index || (operation.ClosedIndex.Value == 0 && from == EventPosition.Start))
                            && !told.Contains(operation.Id.Value))
                        .Select(operation => OperationProjection.Of(operation, state)),
                ];
            },
            cancellation);

    private static KnownRow? KnownRowOf(ClusterState state) => state.Archive is { } mark ? new KnownRow(mark.Archive, (long)mark.Row, mark.Hash.Memory) : null;
}
