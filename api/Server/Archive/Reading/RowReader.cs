using Cluster.Api.Archive.Records;
using Cluster.Membership;
using Npgsql;

namespace Cluster.Api.Archive.Reading;

/// <summary>Rows of <c>history</c> as records.</summary>
internal static class RowReader
{
    public const string Columns = "row_number, log_index, ordinal, part, at, kind, nodes, who, operation, evidence, listed, words, document, hash";

    public static (long Row, byte[] Hash, HistoryRecord Record) Read(NpgsqlDataReader row) => (
        row.GetInt64(0),
        row.GetFieldValue<byte[]>(13),
        new HistoryRecord
        {
            Position = Position(row, 1),
            AtUnixMs = UnixMs(row.GetDateTime(4)),
            Kind = row.GetString(5),
            Facts = new HistoryFacts(
                row.GetFieldValue<string[]>(6),
                row.GetFieldValue<string[]>(7),
                row.IsDBNull(8) ? null : row.GetInt64(8),
                row.IsDBNull(9) ? null : row.GetString(9),
                row.GetString(11)),
            IsListed = row.GetBoolean(10),
            Document = row.GetString(12),
        });

    /// <summary>Index, ordinal and part from column <paramref name="first"/> on.</summary>
    public static HistoryPosition Position(NpgsqlDataReader row, int first) =>
        new(new EventPosition((ulong)row.GetInt64(first), (uint)row.GetInt64(first + 1)), row.GetInt32(first + 2));

    public static long UnixMs(DateTime time) => new DateTimeOffset(time, TimeSpan.Zero).ToUnixTimeMilliseconds();
}
