using System.Globalization;
using Cluster.Api.Archive.Records;
using Cluster.Api.Archive.Schema;
using Cluster.Api.Archive.Writing;
using Npgsql;

namespace Cluster.Api.Archive.Reading;

/// <summary>
/// Goes along the chain and finds the first row that was changed, removed or put in. A chain that was cut at its end, or written anew as a whole, is good in itself: that
/// shows by a row that the cluster remembers, or by the note that the leader left before the cluster forgot that row.
/// </summary>
public sealed class ChainChecker(ArchiveDatabase database)
{
    /// <summary>The note of a break that somebody has looked into. By its hash it stands for all rows before it, so for no later change of them.</summary>
    public ChainPlace? Accepted { get; init; }

    /// <summary>Checks some rows.</summary>
    /// <param name="from">Where a check before ended; null from the beginning.</param>
    /// <param name="limit">How many rows at most.</param>
    /// <param name="known">What the cluster remembers; null for nothing.</param>
    /// <param name="cancellation">Gives up.</param>
    /// <exception cref="ArchiveException">The archive can't be read, or not in time.</exception>
    public Task<ChainFindings> CheckAsync(ChainPlace? from, int limit, KnownRow? known, CancellationToken cancellation) => database.ReadAsync(
        async (connection, token) =>
        {
            await ArchiveSchema.CheckAsync(connection, database.Options.Schema, token).ConfigureAwait(false);
            (ArchiveHead head, ChainPlace anchor) = await HeadRow.FindAsync(connection, token).ConfigureAwait(false)
                ?? throw new ArchiveException(ArchiveFault.Unavailable, "nothing was archived yet");
            if (from is null && await BeginningAsync(connection, head, anchor, known, token).ConfigureAwait(false) is { } wrong)
            {
                return new ChainFindings(anchor.Row + 1, head.Row, anchor, true, wrong);
            }

            // Rows that retention has dropped since the check before need no check any more.
            ChainPlace start = from is null || from.Row < anchor.Row ? anchor : from;
            (ChainPlace place, int rows, BadRow? bad) = await WalkAsync(connection, start, limit, known?.Archive == $"{head.Archive}" ? known : null, token).ConfigureAwait(false);
            bool isOver = bad is not null || rows < limit;
            if (isOver)
            {
                bad ??= Ending(place, head, known) ?? await BreakAsync(connection, token).ConfigureAwait(false);
            }

            return new ChainFindings(anchor.Row + 1, head.Row, place, isOver, bad);
        },
        cancellation);

    /// <summary>
    /// Whether the hashes lead from a row that is known to where the archive stands; then the latter vouches for all that the former did. They are all computed: that the known row
    /// still shows its hash proves nothing, for it may be given the forged one afterwards.
    /// </summary>
    /// <exception cref="ArchiveException">The archive can't be read, or not in time.</exception>
    internal async Task<bool> FollowsAsync(KnownRow known, ArchiveHead head, int rowsAtOnce, CancellationToken cancellation)
    {
        if (known.Archive != $"{head.Archive}")
        {
            return false;
        }

        var place = new ChainPlace(known.Row, known.Hash);
        while (place.Row < head.Row)
        {
            int limit = (int)Math.Min(rowsAtOnce, head.Row - place.Row);
            (place, int rows, _) = await database.ReadAsync((connection, token) => WalkAsync(connection, place, limit, null, token), cancellation).ConfigureAwait(false);
            if (rows < limit)
            {
                return false;
            }
        }

        return place.Hash.Span.SequenceEqual(head.Hash.Span);
    }

    /// <summary>The newest note of a break, unless it is accepted.</summary>
    private async Task<BadRow?> BreakAsync(NpgsqlConnection connection, CancellationToken cancellation)
    {
        await using var command = new NpgsqlCommand("select row_number, hash, at from history where kind = 'history-broken' order by row_number desc limit 1", connection);
        await using NpgsqlDataReader reader = await command.ExecuteReaderAsync(cancellation).ConfigureAwait(false);
        if (!await reader.ReadAsync(cancellation).ConfigureAwait(false))
        {
            return null;
        }

        var note = new ChainPlace(reader.GetInt64(0), reader.GetFieldValue<byte[]>(1));
        return $"{note}" == $"{Accepted}" ? null : new BadRow(
            note.Row,
            null,
            string.Create(CultureInfo.InvariantCulture, $"records that at {reader.GetDateTime(2):u} the earlier rows did not match the cluster's checkpoint: ")
            + $"they were modified, or the archive was replaced or restored from a backup. Once you know the cause, verify with --accept {note}");
    }

    /// <summary>Nothing before the first row says whether it is the first: the chain itself must vouch for what retention has dropped.</summary>
    private static async Task<BadRow?> BeginningAsync(NpgsqlConnection connection, ArchiveHead head, ChainPlace anchor, KnownRow? known, CancellationToken cancellation)
    {
        if (known is not null && known.Archive != $"{head.Archive}")
        {
            return new BadRow(anchor.Row + 1, null, $"belongs to another archive ({head.Archive}) than the one that the cluster last wrote ({known.Archive})");
        }

        if (await EarlyAsync(connection, anchor, cancellation).ConfigureAwait(false) is { } early)
        {
            return early;
        }

        if (anchor.Row == 0)
        {
            return anchor.Hash.Span.SequenceEqual(ChainHash.First(head.Archive)) ? null : new BadRow(1, null, "does not match the start of this archive's hash chain");
        }

        await using var command = new NpgsqlCommand("select document from history where kind = 'history-dropped' and row_number > $1 order by row_number desc limit 1", connection);
        command.Parameters.Add(new NpgsqlParameter<long> { TypedValue = anchor.Row });
        string? said = await command.ExecuteScalarAsync(cancellation).ConfigureAwait(false) as string;
        return said is not null && HistoryRecord.Read(said).Data is Contract.HistoryDroppedData dropped && dropped.Row == anchor.Row && dropped.Hash == Convert.ToHexStringLower(anchor.Hash.Span)
            ? Forgotten(anchor, known)
            : new BadRow(anchor.Row, null, "is missing, and no row records that retention dropped it");
    }

    /// <summary>What stands before the beginning is in no chain: anything could be written there.</summary>
    private static async Task<BadRow?> EarlyAsync(NpgsqlConnection connection, ChainPlace anchor, CancellationToken cancellation)
    {
        await using var command = new NpgsqlCommand("select row_number, log_index, ordinal, part from history where row_number <= $1 order by row_number limit 1", connection);
        command.Parameters.Add(new NpgsqlParameter<long> { TypedValue = anchor.Row });
        await using NpgsqlDataReader reader = await command.ExecuteReaderAsync(cancellation).ConfigureAwait(false);
        return await reader.ReadAsync(cancellation).ConfigureAwait(false)
            ? new BadRow(reader.GetInt64(0), RowReader.Position(reader, 1), $"does not belong there: the chain begins with row {anchor.Row + 1}")
            : null;
    }

    /// <summary>Retention drops nothing that is newer than the row that the cluster remembers.</summary>
    private static BadRow? Forgotten(ChainPlace anchor, KnownRow? known) =>
        known is null || known.Row > anchor.Row || (known.Row == anchor.Row && known.Hash.Span.SequenceEqual(anchor.Hash.Span))
            ? null
            : new BadRow(known.Row, null, "is missing, and no remaining row is the cluster's checkpoint");

    private static async Task<(ChainPlace Place, int Rows, BadRow? Bad)> WalkAsync(
        NpgsqlConnection connection, ChainPlace place, int limit, KnownRow? known, CancellationToken cancellation)
    {
        await using var command = new NpgsqlCommand($"select {RowReader.Columns} from history where row_number > $1 order by row_number limit $2", connection);
        command.Parameters.Add(new NpgsqlParameter<long> { TypedValue = place.Row });

        // One more than asked for: the last one may be there twice, and the next check begins after its number.
        command.Parameters.Add(new NpgsqlParameter<int> { TypedValue = limit + 1 });
        await using NpgsqlDataReader reader = await command.ExecuteReaderAsync(cancellation).ConfigureAwait(false);
        int rows = 0;
        for (; await reader.ReadAsync(cancellation).ConfigureAwait(false); rows++)
        {
            (long row, byte[] hash, HistoryRecord record) = RowReader.Read(reader);
            if (rows == limit && row > place.Row)
            {
                break;
            }

            string? wrong = row > place.Row + 1 ? "is missing"
                : row <= place.Row ? "is duplicated"
                : !hash.AsSpan().SequenceEqual(ChainHash.Next(place.Hash.Span, row, record)) ? "was modified"
                : known?.Row == row && !known.Hash.Span.SequenceEqual(hash) ? "does not match the cluster's checkpoint: it or an earlier row was modified, and the hash chain was recomputed"
                : null;
            if (wrong is not null)
            {
                return (place, rows, new BadRow(Math.Min(row, place.Row + 1), row == place.Row + 1 ? record.Position : null, wrong));
            }

            place = new ChainPlace(row, hash);
        }

        return (place, rows, null);
    }

    private static BadRow? Ending(ChainPlace place, ArchiveHead head, KnownRow? known) =>
        known?.Row > place.Row ? new BadRow(place.Row + 1, null, $"is missing: the cluster's checkpoint is at row {known.Row}")
        : place.Row < head.Row ? new BadRow(place.Row + 1, null, $"is missing: the archive had reached row {head.Row}")
        : place.Row > head.Row || !place.Hash.Span.SequenceEqual(head.Hash.Span) ? new BadRow(Math.Min(head.Row + 1, place.Row), null, "was inserted: the archive never reached it")
        : null;
}
