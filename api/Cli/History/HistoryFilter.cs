using System.Globalization;

namespace Cluster.Api.Cli.History;

/// <summary>What of the history is asked for; null means all. The daemon does the filtering.</summary>
internal sealed record HistoryFilter
{
    public static IReadOnlyList<string> Kinds { get; } =
        ["node", "fence", "group", "settings", "service", "token", "action", "history"];

    public string? Node { get; init; }

    public string? Operation { get; init; }

    public string? Evidence { get; init; }

    public string? Who { get; init; }

    public string? Text { get; init; }

    public string? Kind { get; init; }

    public DateTime? Since { get; init; }

    public DateTime? Until { get; init; }

    /// <summary>As parameters of a query, each with a leading <c>&amp;</c>.</summary>
    public string Query => string.Concat(
        new (string Name, string? Value)[]
        {
            ("node", Node), ("operation", Operation), ("evidence", Evidence), ("who", Who), ("text", Text), ("kind", Kind), ("from", Time(Since)), ("to", Time(Until)),
        }.Where(each => each.Value is not null).Select(each => $"&{each.Name}={Uri.EscapeDataString(each.Value!)}"));

    private static string? Time(DateTime? time) => time?.ToString("yyyy-MM-ddTHH:mm:ss.fffZ", CultureInfo.InvariantCulture);
}
