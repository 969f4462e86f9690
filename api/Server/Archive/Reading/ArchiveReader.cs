using System.Text;
using Cluster.Api.Archive.Records;
using Cluster.Api.Archive.Schema;
using Cluster.Api.Archive.Writing;
using Npgsql;

namespace Cluster.Api.Archive.Reading;

/// <summary>Answers questions from the archive, on any node.</summary>
public sealed class ArchiveReader(ArchiveDatabase database)
{
    /// <summary>What <paramref name="query"/> asks for.</summary>
    /// <exception cref="ArchiveException">The archive can't be read, or not in time.</exception>
    public Task<ArchiveAnswer> ReadAsync(HistoryQuery query, CancellationToken cancellation) => database.ReadAsync(
        async (connection, token) =>
        {
            await ArchiveSchema.CheckAsync(connection, database.Options.Schema, token).ConfigureAwait(false);
            (ArchiveHead head, _) = await HeadRow.FindAsync(connection, token).ConfigureAwait(false)
                ?? throw new ArchiveException(ArchiveFault.Unavailable, "nothing was archived yet");
            return new ArchiveAnswer(
                head.Last,
                await OldestAsync(connection, token).ConfigureAwait(false),
                await EntriesAsync(connection, query, token).ConfigureAwait(false));
        },
        cancellation);

    private static async Task<long?> OldestAsync(NpgsqlConnection connection, CancellationToken cancellation)
    {
        await using var command = new NpgsqlCommand("select at from history order by row_number limit 1", connection);
        return await command.ExecuteScalarAsync(cancellation).ConfigureAwait(false) is DateTime at ? RowReader.UnixMs(at) : null;
    }

    private static async Task<IReadOnlyList<(HistoryPosition Position, string Document)>> EntriesAsync(
        NpgsqlConnection connection, HistoryQuery query, CancellationToken cancellation)
    {
        await using NpgsqlCommand command = connection.CreateCommand();
        var text = new StringBuilder("select log_index, ordinal, part, document from history where listed");
        foreach ((string condition, NpgsqlParameter[] values) in Conditions(Repertoire.Of(connection).Fit(query)))
        {
            // "?" stands for the next parameter.
            string[] pieces = condition.Split('?');
            text.Append(" and ").Append(pieces[0]);
            foreach ((string piece, NpgsqlParameter value) in pieces[1..].Zip(values))
            {
                command.Parameters.Add(value);
                text.Append('$').Append(command.Parameters.Count).Append(piece);
            }
        }

        command.Parameters.Add(new NpgsqlParameter<int> { TypedValue = query.Limit });
        command.CommandText = text.Append(" order by log_index desc, ordinal desc, part desc limit $").Append(command.Parameters.Count).ToString();
        await using NpgsqlDataReader reader = await command.ExecuteReaderAsync(cancellation).ConfigureAwait(false);
        var found = new List<(HistoryPosition Position, string Document)>();
        while (await reader.ReadAsync(cancellation).ConfigureAwait(false))
        {
            found.Add((RowReader.Position(reader, 0), reader.GetString(3)));
        }

        return found;
    }

    /// <summary>The same as <see cref="HistoryQuery.Takes"/>.</summary>
    private static IEnumerable<(string Condition, NpgsqlParameter[] Values)> Conditions(HistoryQuery query)
    {
        if (query.Before is { } before)
        {
            yield return ("(log_index, ordinal, part) < (?, ?, ?)", [Of((long)before.Event.Index), Of((long)before.Event.Ordinal), Of(before.Part)]);
        }

        if (query.From is { } from)
        {
            yield return ("at >= ?", [Of(from)]);
        }

        if (query.To is { } to)
        {
            yield return ("at <= ?", [Of(to)]);
        }

        if (query.Node is { } node)
        {
            yield return ("nodes @> ?", [Of(new[] { node })]);
        }

        if (query.Operation is { } operation)
        {
            yield return ("operation = ?", [Of(operation)]);
        }

        if (query.Evidence is { } evidence)
        {
            yield return ("evidence = ?", [Of(evidence)]);
        }

        if (query.Who is { } who)
        {
            yield return ("exists (select 1 from unnest(who) as each where strpos(lower(each), lower(?)) > 0)", [Of(who)]);
        }

        if (query.Text is { } part)
        {
            yield return ("strpos(lower(words), lower(?)) > 0", [Of(part)]);
        }

        if (query.Family is { } family)
        {
            yield return ("(starts_with(kind, ?) or kind = any (?))", [Of($"{family}-"), Of(query.KindsOfFamily.ToArray())]);
        }
    }

    private static NpgsqlParameter<T> Of<T>(T value) => new() { TypedValue = value };
}
