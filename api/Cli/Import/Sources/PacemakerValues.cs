using System.Globalization;
using System.Text.RegularExpressions;

namespace Cluster.Api.Cli.Import.Sources;

/// <summary>Pacemaker's spellings of truth values, numbers and durations. Each gives null for what is none.</summary>
internal static partial class PacemakerValues
{
    public const int Infinity = 1_000_000;

    public static bool? Boolean(string? text) => text?.Trim().ToUpperInvariant() switch
    {
        "TRUE" or "ON" or "YES" or "Y" or "1" => true,
        "FALSE" or "OFF" or "NO" or "N" or "0" => false,
        _ => null,
    };

    public static int? Integer(string? text) => int.TryParse(text, CultureInfo.InvariantCulture, out int number) ? number : null;

    public static int? Score(string? text) => text?.ToUpperInvariant() switch
    {
        "INFINITY" or "+INFINITY" => Infinity,
        "-INFINITY" => -Infinity,
        _ => Integer(text) is { } score ? Math.Clamp(score, -Infinity, Infinity) : null,
    };

    /// <summary>Seconds, a number with a unit, or an ISO 8601 period. As in Pacemaker, a fraction is ignored.</summary>
    public static TimeSpan? Duration(string? text)
    {
        string trimmed = text?.Trim() ?? "";
        if (WithUnit().Match(trimmed) is { Success: true } plain)
        {
            return Milliseconds(Number(plain, "n") * plain.Groups["unit"].Value.ToUpperInvariant() switch
            {
                ['M', 'S', ..] => 1,
                ['U', ..] => 0.001,
                ['M', ..] => 60_000,
                ['H', ..] => 3_600_000,
                _ => 1000,
            });
        }

        if (Period().Match(trimmed) is not { Success: true } period)
        {
            return null;
        }

        double hours = (Number(period, "w") * 168) + (Number(period, "d") * 24) + Number(period, "h");
        return Milliseconds(((hours * 3600) + (Number(period, "m") * 60) + Number(period, "s")) * 1000);
    }

    private static TimeSpan Milliseconds(double count) => TimeSpan.FromMilliseconds((long)Math.Min(count, uint.MaxValue));

    private static double Number(Match match, string group) =>
        match.Groups[group].Success ? double.Parse(match.Groups[group].Value, CultureInfo.InvariantCulture) : 0;

    [GeneratedRegex(
        @"^\+?(?<n>[0-9]{1,18})(\.[0-9]*)?\s*(?<unit>[mu]?s(ecs?)?|seconds?|m(ins?|inutes?)?|h(rs?|ours?)?)?$",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex WithUnit();

    [GeneratedRegex(
        "^P(?=T?[0-9])((?<w>[0-9]{1,9})W)?((?<d>[0-9]{1,9})D)?"
            + "(T((?<h>[0-9]{1,9})H)?((?<m>[0-9]{1,9})M)?((?<s>[0-9]{1,9})S)?)?$",
        RegexOptions.ExplicitCapture)]
    private static partial Regex Period();
}
