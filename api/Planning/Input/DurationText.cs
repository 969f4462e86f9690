using System.Text.RegularExpressions;

namespace Cluster.Api.Planning.Input;

/// <summary>
/// Reads durations of up to 30 days, such as <c>50ms</c>, <c>1.5 s</c>, <c>2min</c> and <c>1m30s</c>. A number without a unit is
/// refused: corosync means milliseconds by it, and Pacemaker seconds.
/// </summary>
public static partial class DurationText
{
    private const double MaxMilliseconds = 30 * 86_400_000.0;
    private const int MaxLength = 64;

    public static bool TryParse(string text, out TimeSpan duration)
    {
        duration = default;
        if (text.Length > MaxLength || Parts().Match(text) is not { Success: true } parts)
        {
            return false;
        }

        double total = 0;
        foreach ((Capture count, Capture unit) in parts.Groups["count"].Captures.Zip(parts.Groups["unit"].Captures))
        {
            total += (ScalarText.Number(count.Value) ?? double.NaN) * Milliseconds(unit.Value);
        }

        return TryMake(total, out duration);
    }

    /// <summary>The same for a key that ends in <c>Ms</c>, where a bare number is milliseconds.</summary>
    public static bool TryParseMilliseconds(string text, out TimeSpan duration) =>
        ScalarText.Number(text) is { } milliseconds ? TryMake(milliseconds, out duration) : TryParse(text, out duration);

    private static bool TryMake(double milliseconds, out TimeSpan duration)
    {
        bool isValid = milliseconds is >= 0 and <= MaxMilliseconds;
        duration = isValid ? TimeSpan.FromMilliseconds(milliseconds) : default;
        return isValid;
    }

    private static double Milliseconds(string unit) => unit switch
    {
        "ms" or "msec" => 1,
        "s" or "sec" or "second" or "seconds" => 1000,
        "m" or "min" or "minute" or "minutes" => 60_000,
        "h" or "hr" or "hour" or "hours" => 3_600_000,
        "d" or "day" or "days" => 86_400_000,
        _ => double.NaN,
    };

    [GeneratedRegex(@"\A(?:(?<count>(?>[0-9_.]+(?:[eE][-+]?[0-9]+)?)) ?(?<unit>(?>[a-z]+)) ?)+\z")]
    private static partial Regex Parts();
}
