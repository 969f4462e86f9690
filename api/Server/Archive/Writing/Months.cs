using System.Globalization;
using Npgsql;

namespace Cluster.Api.Archive.Writing;

/// <summary>The monthly partitions of <c>history</c>.</summary>
internal static class Months
{
    /// <summary>How many months beyond the present one have their partition.</summary>
    public const int Ahead = 2;

    private const int DropWithinMs = 1000;
    private const string Prefix = "history_";
    private const string Format = "yyyy_MM";

    public static DateOnly Of(DateOnly day) => new(day.Year, day.Month, 1);

    /// <summary>What day it is by both clocks.</summary>
    public static async Task<TwoClocks> PresentAsync(NpgsqlConnection connection, ArchiveOptions options, CancellationToken cancellation) => new(
        options.Today?.Invoke() ?? await TodayAsync(connection, cancellation).ConfigureAwait(false),
        options.OwnToday?.Invoke() ?? DateOnly.FromDateTime(DateTime.UtcNow));

    private static async Task<DateOnly> TodayAsync(NpgsqlConnection connection, CancellationToken cancellation)
    {
        await using var command = new NpgsqlCommand("select (now() at time zone 'utc')::date", connection);
        await using NpgsqlDataReader reader = await command.ExecuteReaderAsync(cancellation).ConfigureAwait(false);
        await reader.ReadAsync(cancellation).ConfigureAwait(false);
        return reader.GetFieldValue<DateOnly>(0);
    }

    /// <summary>The months that have a partition, in order.</summary>
    public static async Task<IReadOnlyList<DateOnly>> ListAsync(NpgsqlConnection connection, CancellationToken cancellation)
    {
        await using var command = new NpgsqlCommand("select relname from pg_inherits join pg_class on pg_class.oid = inhrelid where inhparent = 'history'::regclass order by relname", connection);
        await using NpgsqlDataReader reader = await command.ExecuteReaderAsync(cancellation).ConfigureAwait(false);
        var months = new List<DateOnly>();
        while (await reader.ReadAsync(cancellation).ConfigureAwait(false))
        {
            if (DateOnly.TryParseExact(reader.GetString(0).Replace(Prefix, "", StringComparison.Ordinal), Format, CultureInfo.InvariantCulture, DateTimeStyles.None, out DateOnly month))
            {
                months.Add(month);
            }
        }

        return months;
    }

    /// <summary>Makes the partition of a month that has none. Apart, and then attached: <c>create table ... partition of</c> would wait for all readers.</summary>
    public static async Task MakeAsync(NpgsqlConnection connection, DateOnly month, CancellationToken cancellation)
    {
        await using var command = new NpgsqlCommand(
            string.Create(
                CultureInfo.InvariantCulture,
                $"""
                create table {TableOf(month)} (like history);
                alter table history attach partition {TableOf(month)} for values from ('{month:yyyy-MM-dd}') to ('{month.AddMonths(1):yyyy-MM-dd}')
                """),
            connection);
        await command.ExecuteNonQueryAsync(cancellation).ConfigureAwait(false);
    }

    /// <summary>Needs <c>history</c> for itself, and all new readers wait behind it: so it gives up long before they do.</summary>
    public static async Task DropAsync(NpgsqlConnection connection, DateOnly month, CancellationToken cancellation)
    {
        await using var command = new NpgsqlCommand($"set local lock_timeout = {DropWithinMs}; drop table {TableOf(month)}", connection);
        await command.ExecuteNonQueryAsync(cancellation).ConfigureAwait(false);
    }

    public static string TableOf(DateOnly month) => Prefix + month.ToString(Format, CultureInfo.InvariantCulture);
}
