using System.Globalization;
using Cluster.Api.Archive.Records;
using Npgsql;

namespace Cluster.Api.Archive;

/// <summary>
/// The characters that a database can store. It refuses a whole statement for one that its encoding lacks, so such a character is
/// stored and sought as <c>\uXXXX</c>. Documents are JSON in ASCII already.
/// </summary>
/// <param name="Last">Every character up to this one can be stored.</param>
internal readonly record struct Repertoire(char Last)
{
    public static Repertoire Of(NpgsqlConnection connection) =>
        new(connection.PostgresParameters.GetValueOrDefault("server_encoding", "UTF8") switch
        {
            "UTF8" or "SQL_ASCII" => char.MaxValue,
            "LATIN1" => '\u00FF',
            _ => '\u007F',
        });

    public HistoryRecord Fit(HistoryRecord record) => record with
    {
        Facts = record.Facts with
        {
            Nodes = [.. record.Facts.Nodes.Select(Fit)],
            Who = [.. record.Facts.Who.Select(Fit)],
            Words = Fit(record.Facts.Words),
        },
    };

    public HistoryQuery Fit(HistoryQuery query) => query with
    {
        Node = query.Node is null ? null : Fit(query.Node),
        Who = query.Who is null ? null : Fit(query.Who),
        Text = query.Text is null ? null : Fit(query.Text),
    };

    private string Fit(string text) =>
        text.AsSpan().ContainsAnyExceptInRange('\0', Last) ? string.Concat(text.Select(Fit)) : text;

    private string Fit(char letter) =>
        letter <= Last ? letter.ToString() : string.Create(CultureInfo.InvariantCulture, $"\\u{(int)letter:X4}");
}
