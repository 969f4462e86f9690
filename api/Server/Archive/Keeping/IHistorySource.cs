using Cluster.Api.Archive.Records;
using Cluster.Api.Archive.Writing;
using Cluster.Membership;

namespace Cluster.Api.Archive.Keeping;

/// <summary>The node whose cluster is archived. Every call ends within a few seconds or by its token.</summary>
public interface IHistorySource
{
    /// <summary>What this node is, and which events after a position it holds.</summary>
    /// <param name="after">What is archived already; null while that is not known: then what the cluster remembers counts.</param>
    /// <param name="cancellation">Gives up.</param>
    Task<SourceStanding> StandAsync(EventPosition? after, CancellationToken cancellation);

    /// <summary>
    /// Events after a position as records, in order, and after each that closed a fence operation that operation, or a note that it is forgotten. As many as make a batch: few if they are large, and none if the first ones are gone.
    /// </summary>
    Task<IReadOnlyList<HistoryRecord>> ReadAsync(EventPosition after, ulong wholeAfter, int limit, CancellationToken cancellation);

    /// <summary>Operations of the ledger that ended between two positions, whose events are gone: as records after <paramref name="through"/>.</summary>
    Task<IReadOnlyList<HistoryRecord>> ReadLostOperationsAsync(EventPosition from, EventPosition through, CancellationToken cancellation);

    /// <summary>Ends when there is an event after a position, or when it is time to look again.</summary>
    Task WaitAsync(EventPosition after, TimeSpan longest, CancellationToken cancellation);

    /// <summary>Has the cluster remember how far it is archived. What becomes of it shows in <see cref="StandAsync"/>.</summary>
    Task MarkAsync(ArchiveHead head, CancellationToken cancellation);
}
