using Cluster.Api.Archive;
using Cluster.Api.Archive.Reading;
using Cluster.Api.Archive.Records;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Http;
using Cluster.Membership;

namespace Cluster.Api.Server.History;

/// <summary>
/// The history of the cluster, from the archive where there is one that answers, else from what the cluster itself retains. What is too new for the archive is put in front of it.
/// </summary>
/// <param name="cluster">The node's cluster.</param>
/// <param name="archive">The archive; null for none.</param>
internal sealed class HistoryBook(ICluster cluster, ArchiveDatabase? archive)
{
    private readonly ReplicatedHistory _replicated = new(cluster);

    /// <exception cref="ProblemException">Only the archive could tell what is asked, and it does not answer (503).</exception>
    public async Task<HistoryPage> ReadAsync(HistoryQuery query, CancellationToken cancellation)
    {
        if (archive is null)
        {
            return await ReplicatedAsync(query, null, cancellation).ConfigureAwait(false);
        }

        try
        {
            ArchiveAnswer answer = await new ArchiveReader(archive).ReadAsync(query, cancellation).ConfigureAwait(false);
            return await TogetherAsync(query, answer, cancellation).ConfigureAwait(false);
        }
        catch (ArchiveException error)
        {
            return await ReplicatedAsync(query, error.Message, cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Checks part of the archive's chain.</summary>
    /// <exception cref="ProblemException">There is no archive (409), or it does not answer (503).</exception>
    public async Task<HistoryCheckDocument> CheckAsync(ChainPlace? from, int limit, ChainPlace? accepted, CancellationToken cancellation)
    {
        if (archive is null)
        {
            throw Problems.NoArchive();
        }

        KnownRow? known = await cluster.ReadArchivedRowAsync(cancellation).ConfigureAwait(false);
        try
        {
            ChainFindings found = await new ChainChecker(archive) { Accepted = accepted }.CheckAsync(from, limit, known, cancellation).ConfigureAwait(false);
            return new HistoryCheckDocument(
                found.FirstRow,
                found.LastRow,
                found.Place.Row,
                found.IsOver ? null : found.Place.ToString(),
                found.Bad is { } bad ? new HistoryFaultDocument(bad.Row, bad.Position?.ToString(), bad.Detail) : null);
        }
        catch (ArchiveException error)
        {
            throw Problems.ArchiveUnreachable("Verification was requested", error.Message);
        }
    }

    private async Task<HistoryPage> TogetherAsync(HistoryQuery query, ArchiveAnswer answer, CancellationToken cancellation)
    {
        (IReadOnlyList<HistoryRecord> newer, HistoryPosition? next) = await _replicated.ReadAsync(query, answer.Through, cancellation).ConfigureAwait(false);
        IEnumerable<(HistoryPosition Position, string Document)> entries = newer.Select(record => (record.Position, record.Document));
        (HistoryPosition Position, string Document)[] page = [.. (next is null ? entries.Concat(answer.Entries) : entries).Take(query.Limit)];
        return new HistoryPage(
            HistorySource.Archive,
            answer.OldestUnixMs is { } oldest ? DocumentMap.Time(oldest) : null,
            [.. page.Select(entry => HistoryRecord.Read(entry.Document))],
            (next ?? (page.Length == query.Limit ? page[^1].Position : null))?.ToString());
    }

    private async Task<HistoryPage> ReplicatedAsync(HistoryQuery query, string? trouble, CancellationToken cancellation)
    {
        EventSlice oldest = await cluster.ReadEventsAsync(EventPosition.Start, 1, cancellation).ConfigureAwait(false);
        if (trouble is not null && query.Before is { } before && before.Event <= oldest.DroppedThrough)
        {
            // An empty page would look like the beginning of the history.
            throw Problems.ArchiveUnreachable($"Entries before {before} exist only in the archive", trouble);
        }

        (IReadOnlyList<HistoryRecord> entries, HistoryPosition? next) = await _replicated.ReadAsync(query, null, cancellation).ConfigureAwait(false);
        return new HistoryPage(
            HistorySource.Cluster,
            oldest.Events.Count > 0 ? DocumentMap.Time(oldest.Events[0].AtUnixMs) : null,
            [.. entries.Select(record => HistoryRecord.Read(record.Document))],
            next?.ToString())
        {
            ArchiveTrouble = trouble,
        };
    }
}
