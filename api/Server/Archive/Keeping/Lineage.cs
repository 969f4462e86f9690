using Cluster.Api.Archive.Records;
using Cluster.Api.Archive.Writing;
using Cluster.Membership;
using Npgsql;

namespace Cluster.Api.Archive.Keeping;

/// <summary>
/// Whether an archive tells of this cluster's past. A cluster that was made anew, or restored to an earlier state, counts its log from there: what it did since would be taken for archived.
/// </summary>
internal static class Lineage
{
    /// <exception cref="ArchiveException">It tells of another past.</exception>
    public static async Task CheckAsync(ArchiveDatabase database, ArchiveHead head, IHistorySource source, SourceStanding standing, CancellationToken cancellation)
    {
        EventPosition last = head.Last.Event;
        if (last > standing.Last)
        {
            throw Another(database, $"reaches {last}, but the cluster is only at {standing.Last}");
        }

        if (last <= standing.DroppedThrough || await FindAsync(database, last, cancellation).ConfigureAwait(false) is not var (atUnixMs, kind))
        {
            return;
        }

        IReadOnlyList<HistoryRecord> same = await source.ReadAsync(new EventPosition(last.Index, last.Ordinal - 1), head.WholeAfter, 1, cancellation).ConfigureAwait(false);
        if (same.Count > 0 && (same[0].Position != new HistoryPosition(last, 0) || same[0].AtUnixMs != atUnixMs || same[0].Kind != kind))
        {
            throw Another(database, $"holds {kind} at {last}, where the cluster has {same[0].Kind} at {same[0].Position}");
        }
    }

    private static ArchiveException Another(ArchiveDatabase database, string difference) => new(
        ArchiveFault.Unusable,
        $"the archive in schema {database.Options.Schema} {difference}: it holds a different history, e.g. because the cluster was recreated or restored. Keep it, and set a new archive.schema");

    /// <summary>Time and kind of an archived event; null where something else stands there.</summary>
    private static Task<(long AtUnixMs, string Kind)?> FindAsync(ArchiveDatabase database, EventPosition position, CancellationToken cancellation) =>
        database.ReadAsync<(long AtUnixMs, string Kind)?>(
            async (connection, token) =>
            {
                await using var command = new NpgsqlCommand(
                    "select at, kind from history where log_index = $1 and ordinal = $2 and part = 0 and kind <> 'history-gap'", connection);
                command.Parameters.Add(new NpgsqlParameter<long> { TypedValue = (long)position.Index });
                command.Parameters.Add(new NpgsqlParameter<long> { TypedValue = position.Ordinal });
                await using NpgsqlDataReader reader = await command.ExecuteReaderAsync(token).ConfigureAwait(false);
                return await reader.ReadAsync(token).ConfigureAwait(false) ? (Reading.RowReader.UnixMs(reader.GetDateTime(0)), reader.GetString(1)) : null;
            },
            cancellation);
}
