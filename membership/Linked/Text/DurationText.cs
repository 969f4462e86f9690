using System.Globalization;

namespace Cluster;

/// <summary>
/// The syntax of durations in every option, key and parameter: <c>50ms</c>, <c>1.5 s</c>, <c>2min</c>, <c>1m30s</c>.
/// </summary>
[Microsoft.CodeAnalysis.Embedded]
internal static class DurationText
{
    /// <summary>The syntax with units as a regular expression, for JSON schemas.</summary>
    public const string Pattern = @"^(([0-9][0-9_]*(\.[0-9_]*)?|\.[0-9][0-9_]*)([eE][-+]?[0-9]+)? ?"
        + "(ms|msec|s|sec|seconds?|m|min|minutes?|h|hr|hours?|d|days?) ?)+$";

    /// <summary>For error messages.</summary>
    public const string Examples = "500ms, 20s or 1m30s";

    private const double MaxTicks = (double)uint.MaxValue * TimeSpan.TicksPerDay;

    public static TimeSpan Millisecond => TimeSpan.FromMilliseconds(1);

    public static TimeSpan Second => TimeSpan.FromSeconds(1);

    /// <summary>Reads a duration, which the caller must bound: it may be as long as <see cref="TimeSpan.MaxValue"/>.</summary>
    /// <param name="text">What the user wrote.</param>
    /// <param name="unit">
    /// The unit of a bare number. Null refuses one: corosync means milliseconds by it, and Pacemaker seconds.
    /// </param>
    /// <returns>Null if the text is no duration, is negative, or is more than 2^32 - 1 days.</returns>
    public static TimeSpan? Parse(ReadOnlySpan<char> text, TimeSpan? unit = null)
    {
        text = text.Trim();
        double ticks = unit is { } bare && Number(text) is >= 0 and var count ? count * bare.Ticks : SumOfParts(text);

        // Zero often disables something, so nothing is rounded down to it. The conversion to long saturates.
        return ticks <= MaxTicks ? TimeSpan.FromTicks((long)(ticks < 1 ? Math.Ceiling(ticks) : Math.Round(ticks))) : null;
    }

    /// <summary>The same within bounds, which are in <paramref name="unit"/> and included.</summary>
    public static TimeSpan? Parse(ReadOnlySpan<char> text, TimeSpan unit, double min, double max) =>
        Parse(text, unit) is { } value && value / unit >= min && value / unit <= max ? value : null;

    /// <summary>What such bounds ask for, to follow "must be" or "write".</summary>
    public static string Rule(TimeSpan unit, double min, double max) => string.Create(
        CultureInfo.InvariantCulture, $"a duration from {min} to {max} {NameOf(unit)}, as a number or with units ({Examples})");

    public static string NameOf(TimeSpan unit) => unit.Ticks switch
    {
        TimeSpan.TicksPerMillisecond => "milliseconds",
        TimeSpan.TicksPerSecond => "seconds",
        TimeSpan.TicksPerMinute => "minutes",
        TimeSpan.TicksPerDay => "days",
        _ => $"times {unit}",
    };

    // NaN stands for text that can't be read, here and below.
    private static double SumOfParts(ReadOnlySpan<char> text)
    {
        double ticks = 0;
        do
        {
            // No unit begins with the 'e' of an exponent.
            ReadOnlySpan<char> count = Take(ref text, "0123456789_.eE+-");
            ReadOnlySpan<char> unit = Take(ref text, "abcdefghijklmnopqrstuvwxyz");
            ticks += count is ['+' or '-', ..] ? double.NaN : Number(count) * TicksOf(unit);
        }
        while (!text.IsEmpty && !double.IsNaN(ticks));

        return ticks;
    }

    /// <summary>Removes the leading characters that are allowed, and one space after them.</summary>
    private static ReadOnlySpan<char> Take(scoped ref ReadOnlySpan<char> text, string allowed)
    {
        ReadOnlySpan<char> rest = text.TrimStart(allowed);
        ReadOnlySpan<char> taken = text[..^rest.Length];
        text = rest is [' ', ..] ? rest[1..] : rest;
        return taken;
    }

    private static double Number(ReadOnlySpan<char> text)
    {
        string digits = text is ['_', ..] ? "" : text.ToString().Replace("_", "", StringComparison.Ordinal);
        return double.TryParse(digits, NumberStyles.Float, CultureInfo.InvariantCulture, out double value) ? value : double.NaN;
    }

    private static double TicksOf(ReadOnlySpan<char> unit) => unit switch
    {
        "ms" or "msec" => TimeSpan.TicksPerMillisecond,
        "s" or "sec" or "second" or "seconds" => TimeSpan.TicksPerSecond,
        "m" or "min" or "minute" or "minutes" => TimeSpan.TicksPerMinute,
        "h" or "hr" or "hour" or "hours" => TimeSpan.TicksPerHour,
        "d" or "day" or "days" => TimeSpan.TicksPerDay,
        _ => double.NaN,
    };
}
