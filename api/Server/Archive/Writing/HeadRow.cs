using Cluster.Api.Archive.Reading;
using Cluster.Api.Archive.Records;
using Cluster.Membership;
using Npgsql;
using NpgsqlTypes;

namespace Cluster.Api.Archive.Writing;

/// <summary>The one row of <c>archive</c>. Whoever has taken it in a transaction is the only writer until that ends.</summary>
internal static class HeadRow
{
    private const string Columns = "id, last_row, last_hash, last_index, last_ordinal, last_part, whole_after, last_month, anchor_row, anchor_hash, cluster";

    /// <summary>
    /// Makes this leader the writer, unless one of a later term was: the database itself refuses whoever was deposed and has not noticed.
    /// </summary>
    /// <exception cref="ArchiveException">Another one writes, or the archive is not this cluster's.</exception>
    public static async Task<(ArchiveHead Head, DateOnly Month)> TakeAsync(NpgsqlConnection connection, ArchiveOptions options, ulong term, CancellationToken cancellation)
    {
        await using var command = new NpgsqlCommand($"update archive set writer_term = $1, writer = $2 where writer_term <= $1 returning {Columns}", connection);
        command.Parameters.Add(new NpgsqlParameter<long> { TypedValue = (long)term });
        command.Parameters.Add(new NpgsqlParameter<string> { TypedValue = options.Node });
        await using (NpgsqlDataReader reader = await command.ExecuteReaderAsync(cancellation).ConfigureAwait(false))
        {
            if (await reader.ReadAsync(cancellation).ConfigureAwait(false))
            {
                string cluster = reader.GetString(10);
                return cluster == options.Cluster
                    ? (Read(reader), reader.GetFieldValue<DateOnly>(7))
                    : throw new ArchiveException(
                        ArchiveFault.Unusable,
                        $"the schema {options.Schema} holds the history of cluster {cluster}, not of {options.Cluster}; give each cluster an archive.schema of its own");
            }
        }

        throw await RefusalAsync(connection, options, term, cancellation).ConfigureAwait(false);
    }

    /// <summary>Where the archive stands and where its check begins; null before anything was archived.</summary>
    public static async Task<(ArchiveHead Head, ChainPlace Anchor)?> FindAsync(NpgsqlConnection connection, CancellationToken cancellation)
    {
        await using var command = new NpgsqlCommand($"select {Columns} from archive", connection);
        await using NpgsqlDataReader reader = await command.ExecuteReaderAsync(cancellation).ConfigureAwait(false);
        return await reader.ReadAsync(cancellation).ConfigureAwait(false) ? (Read(reader), new ChainPlace(reader.GetInt64(8), reader.GetFieldValue<byte[]>(9))) : null;
    }

    /// <summary>Makes the row of a new archive; does nothing where there is one.</summary>
    public static async Task MakeAsync(NpgsqlConnection connection, string cluster, CancellationToken cancellation)
    {
        var id = Guid.NewGuid();
        byte[] first = ChainHash.First(id);
        await using var command = new NpgsqlCommand("insert into archive (id, cluster, last_hash, anchor_hash) values ($1, $2, $3, $3) on conflict do nothing", connection);
        command.Parameters.Add(new NpgsqlParameter<Guid> { TypedValue = id });
        command.Parameters.Add(new NpgsqlParameter<string> { TypedValue = cluster });
        command.Parameters.Add(new NpgsqlParameter<byte[]> { TypedValue = first });
        await command.ExecuteNonQueryAsync(cancellation).ConfigureAwait(false);
    }

    /// <summary>Says how far it got, in the transaction that wrote the rows.</summary>
    public static async Task AdvanceAsync(NpgsqlConnection connection, ArchiveHead head, DateOnly month, CancellationToken cancellation)
    {
        await using var command = new NpgsqlCommand(
            "update archive set last_row = $1, last_hash = $2, last_index = $3, last_ordinal = $4, last_part = $5, whole_after = $6, last_month = $7", connection);
        command.Parameters.Add(new NpgsqlParameter<long> { TypedValue = head.Row });
        command.Parameters.Add(new NpgsqlParameter { Value = head.Hash.ToArray(), NpgsqlDbType = NpgsqlDbType.Bytea });
        command.Parameters.Add(new NpgsqlParameter<long> { TypedValue = (long)head.Last.Event.Index });
        command.Parameters.Add(new NpgsqlParameter<long> { TypedValue = head.Last.Event.Ordinal });
        command.Parameters.Add(new NpgsqlParameter<int> { TypedValue = head.Last.Part });
        command.Parameters.Add(new NpgsqlParameter<long> { TypedValue = (long)head.WholeAfter });
        command.Parameters.Add(new NpgsqlParameter<DateOnly> { TypedValue = month });
        await command.ExecuteNonQueryAsync(cancellation).ConfigureAwait(false);
    }

    private static ArchiveHead Read(NpgsqlDataReader row) => new(
        row.GetGuid(0),
        row.GetInt64(1),
        row.GetFieldValue<byte[]>(2),
        new HistoryPosition(new EventPosition((ulong)row.GetInt64(3), (uint)row.GetInt64(4)), row.GetInt32(5)),
        (ulong)row.GetInt64(6));

    private static async Task<ArchiveException> RefusalAsync(NpgsqlConnection connection, ArchiveOptions options, ulong term, CancellationToken cancellation)
    {
        await using var command = new NpgsqlCommand("select writer, writer_term from archive", connection);
        await using NpgsqlDataReader reader = await command.ExecuteReaderAsync(cancellation).ConfigureAwait(false);
        return await reader.ReadAsync(cancellation).ConfigureAwait(false)
            ? new ArchiveException(
                ArchiveFault.Deposed,
                $"{reader.GetString(0)} archives as leader of term {reader.GetInt64(1)}, so {options.Node} with term {term} may no longer write. If this cluster was recreated, "
                + $"the schema {options.Schema} holds the previous cluster's history: set another archive.schema")
            : new ArchiveException(ArchiveFault.Unusable, $"the table archive of the schema {options.Schema} is empty: its row was deleted. Restore it from a backup, or set another archive.schema");
    }
}
