using Cluster.Api.Archive.Records;
using Npgsql;
using NpgsqlTypes;

namespace Cluster.Api.Archive.Writing;

/// <summary>Writes rows by binary COPY, each chained to the one before.</summary>
internal static class RowCopy
{
    private const string Statement =
        "copy history (month, row_number, log_index, ordinal, part, at, kind, nodes, who, operation, evidence, listed, words, document, hash) from stdin (format binary)";

    /// <returns>Where the archive stands after them, once the transaction is committed.</returns>
    public static async Task<ArchiveHead> AppendAsync(
        NpgsqlConnection connection, ArchiveHead head, DateOnly month, IReadOnlyList<HistoryRecord> records, CancellationToken cancellation)
    {
        long row = head.Row;
        byte[] hash = head.Hash.ToArray();
        Repertoire repertoire = Repertoire.Of(connection);
        await using (NpgsqlBinaryImporter copy = await connection.BeginBinaryImportAsync(Statement, cancellation).ConfigureAwait(false))
        {
            foreach (HistoryRecord record in records.Select(repertoire.Fit))
            {
                row++;
                hash = ChainHash.Next(hash, row, record);
                await WriteAsync(copy, month, row, hash, record, cancellation).ConfigureAwait(false);
            }

            await copy.CompleteAsync(cancellation).ConfigureAwait(false);
        }

        return head with { Row = row, Hash = hash, Last = records[^1].Position };
    }

    private static async Task WriteAsync(NpgsqlBinaryImporter copy, DateOnly month, long row, byte[] hash, HistoryRecord record, CancellationToken cancellation)
    {
        await copy.StartRowAsync(cancellation).ConfigureAwait(false);
        await copy.WriteAsync(month, NpgsqlDbType.Date, cancellation).ConfigureAwait(false);
        await copy.WriteAsync(row, NpgsqlDbType.Bigint, cancellation).ConfigureAwait(false);
        await copy.WriteAsync((long)record.Position.Event.Index, NpgsqlDbType.Bigint, cancellation).ConfigureAwait(false);
        await copy.WriteAsync((long)record.Position.Event.Ordinal, NpgsqlDbType.Bigint, cancellation).ConfigureAwait(false);
        await copy.WriteAsync(record.Position.Part, NpgsqlDbType.Integer, cancellation).ConfigureAwait(false);
        await copy.WriteAsync(DateTime.UnixEpoch.AddMilliseconds(record.AtUnixMs), NpgsqlDbType.TimestampTz, cancellation).ConfigureAwait(false);
        await copy.WriteAsync(record.Kind, NpgsqlDbType.Text, cancellation).ConfigureAwait(false);
        await copy.WriteAsync(record.Facts.Nodes.ToArray(), NpgsqlDbType.Array | NpgsqlDbType.Text, cancellation).ConfigureAwait(false);
        await copy.WriteAsync(record.Facts.Who.ToArray(), NpgsqlDbType.Array | NpgsqlDbType.Text, cancellation).ConfigureAwait(false);
        if (record.Facts.Operation is { } operation)
        {
            await copy.WriteAsync(operation, NpgsqlDbType.Bigint, cancellation).ConfigureAwait(false);
        }
        else
        {
            await copy.WriteNullAsync(cancellation).ConfigureAwait(false);
        }

        if (record.Facts.Evidence is { } evidence)
        {
            await copy.WriteAsync(evidence, NpgsqlDbType.Text, cancellation).ConfigureAwait(false);
        }
        else
        {
            await copy.WriteNullAsync(cancellation).ConfigureAwait(false);
        }

        await copy.WriteAsync(record.IsListed, NpgsqlDbType.Boolean, cancellation).ConfigureAwait(false);
        await copy.WriteAsync(record.Facts.Words, NpgsqlDbType.Text, cancellation).ConfigureAwait(false);
        await copy.WriteAsync(record.Document, NpgsqlDbType.Text, cancellation).ConfigureAwait(false);
        await copy.WriteAsync(hash, NpgsqlDbType.Bytea, cancellation).ConfigureAwait(false);
    }
}
