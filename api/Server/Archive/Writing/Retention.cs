using Cluster.Api.Archive.Records;
using Npgsql;

namespace Cluster.Api.Archive.Writing;

/// <summary>Deletes months that are older than what is kept. The chain goes on from the last row that was deleted, and says so in a row of its own.</summary>
internal static class Retention
{
    /// <param name="connection">In a transaction that has taken the archive.</param>
    /// <param name="options">Whose it is.</param>
    /// <param name="head">Where the archive stands.</param>
    /// <param name="month">Where new rows go.</param>
    /// <param name="old">The months to drop, in order.</param>
    /// <param name="remembered">The row that the cluster remembers; null for none.</param>
    /// <param name="cancellation">Gives up.</param>
    public static async Task<ArchiveHead> ApplyAsync(
        NpgsqlConnection connection, ArchiveOptions options, ArchiveHead head, DateOnly month, IReadOnlyList<DateOnly> old, long? remembered, CancellationToken cancellation)
    {
        if (old.Count == 0)
        {
            return head;
        }

        (long Row, byte[] Hash)? anchor = await LastOfAsync(connection, old[^1], cancellation).ConfigureAwait(false);
        if (anchor?.Row > remembered)
        {
            // The next mark is checked by the rows after the last one. So these stay until it is made, and a claim to have dropped them is never true.
            return head;
        }

        foreach (DateOnly each in old)
        {
            await Months.DropAsync(connection, each, cancellation).ConfigureAwait(false);
        }

        if (anchor is not var (row, hash))
        {
            return head;
        }

        await using var command = new NpgsqlCommand("update archive set anchor_row = $1, anchor_hash = $2", connection);
        command.Parameters.Add(new NpgsqlParameter<long> { TypedValue = row });
        command.Parameters.Add(new NpgsqlParameter<byte[]> { TypedValue = hash });
        await command.ExecuteNonQueryAsync(cancellation).ConfigureAwait(false);
        HistoryRecord note = HistoryNotes.Dropped(options.Cluster, head.Last, row, hash, DateTime.UtcNow);
        ArchiveHead next = await RowCopy.AppendAsync(connection, head, month, [note], cancellation).ConfigureAwait(false);
        await HeadRow.AdvanceAsync(connection, next, month, cancellation).ConfigureAwait(false);
        return next;
    }

    /// <summary>The newest row up to the end of a month; null when there is none.</summary>
    private static async Task<(long Row, byte[] Hash)?> LastOfAsync(NpgsqlConnection connection, DateOnly month, CancellationToken cancellation)
    {
        await using var command = new NpgsqlCommand("select row_number, hash from history where month <= $1 order by row_number desc limit 1", connection);
        command.Parameters.Add(new NpgsqlParameter<DateOnly> { TypedValue = month });
        await using NpgsqlDataReader reader = await command.ExecuteReaderAsync(cancellation).ConfigureAwait(false);
        return await reader.ReadAsync(cancellation).ConfigureAwait(false) ? (reader.GetInt64(0), reader.GetFieldValue<byte[]>(1)) : null;
    }
}
