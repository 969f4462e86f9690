using System.Globalization;
using Cluster.Api.Cli.Http;

namespace Cluster.Api.Cli.History;

/// <summary>Reads <c>--since</c> and <c>--until</c>: how long ago, or a time (UTC unless it says otherwise).</summary>
internal static class SinceText
{
    private static readonly string[] Formats =
        ["yyyy-MM-dd", "yyyy-MM-dd HH:mm", "yyyy-MM-dd HH:mm:ss", "yyyy-MM-ddTHH:mmK", "yyyy-MM-ddTHH:mm:ssK", "yyyy-MM-ddTHH:mm:ss.FFFFFFFK", "HH:mm"];

    /// <exception cref="CliException">It can't be read.</exception>
    public static DateTime Parse(string text, string option, DateTime now)
    {
        if (DurationText.Parse(text) is { } ago)
        {
            // Longer ago than time reaches back is since ever.
            return ago > now - DateTime.MinValue ? DateTime.MinValue : now - ago;
        }

        return DateTime.TryParseExact(
            text, Formats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal, out DateTime time)
            ? time
            : throw new CliException(
                ExitCode.Usage, $"{option}: '{text}' is neither a duration nor a time. Write how long ago (90s, 30m, 2h, 7d) or a time in UTC (2026-05-01, '2026-05-01 14:30').");
    }
}
