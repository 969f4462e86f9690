using System.Globalization;
using System.Text.RegularExpressions;

namespace Cluster.Api.Planning.Input;

/// <summary>Reads booleans and numbers in the spellings of YAML 1.1 and 1.2, in a file and on the command line alike.</summary>
public static partial class ScalarText
{
    private const double MaxMilliseconds = 30 * TimeSpan.MillisecondsPerDay;

    /// <summary><c>true</c>, <c>yes</c>, <c>on</c>, <c>y</c> and their opposites, in any case; null for other text.</summary>
    public static bool? Boolean(string text) => text.ToLowerInvariant() switch
    {
        "true" or "yes" or "on" or "y" => true,
        "false" or "no" or "off" or "n" => false,
        _ => null,
    };

    /// <summary>
    /// <c>1.5</c>, <c>1e3</c>, <c>1_000</c>, <c>0x1F</c>, <c>0o17</c>, <c>0b11</c>; null for other text, and for what is not
    /// finite. <c>010</c> is ten, as in YAML 1.2.
    /// </summary>
    public static double? Number(string text)
    {
        if (Numeral().Match(text) is not { Success: true } match)
        {
            return null;
        }

        string digits = match.Groups["digits"].Value.Replace("_", "", StringComparison.Ordinal);
        double value = match.Groups["radix"].Value switch
        {
            "x" => InRadix(digits, 16),
            "o" => InRadix(digits, 8),
            "b" => InRadix(digits, 2),
            _ => double.Parse(digits, NumberStyles.Float, CultureInfo.InvariantCulture),
        };
        return !double.IsFinite(value) ? null : text[0] == '-' ? -value : value;
    }

    /// <summary>A <see cref="Number"/> without a fraction, within bounds; null for other text.</summary>
    public static long? Whole(string text, long min, long max) =>
        Number(text) is { } value && double.IsInteger(value) && value >= min && value <= max ? (long)value : null;

    /// <summary>A duration with units, of at most 30 days; null for other text.</summary>
    public static TimeSpan? Duration(string text) =>
        text == "0" ? TimeSpan.Zero
        : DurationText.Parse(text) is { TotalMilliseconds: <= MaxMilliseconds } duration ? duration : null;

    /// <summary>The same for a key that ends in <c>Ms</c>, where a <see cref="Number"/> is milliseconds.</summary>
    public static TimeSpan? Milliseconds(string text) =>
        Number(text) is >= 0 and <= MaxMilliseconds and double count ? TimeSpan.FromMilliseconds(count) : Duration(text);

    /// <summary>Whether two spellings are one word: <c>ask-operator</c>, <c>ask_operator</c>, <c>AskOperator</c>.</summary>
    public static bool IsSameWord(string one, string other) => Bare(one).Equals(Bare(other), StringComparison.OrdinalIgnoreCase);

    private static string Bare(string word) =>
        word.Replace("-", "", StringComparison.Ordinal).Replace("_", "", StringComparison.Ordinal);

    private static double InRadix(string digits, int radix) => digits.Aggregate(
        0.0, (sum, digit) => (sum * radix) + (digit <= '9' ? digit - '0' : char.ToLowerInvariant(digit) - 'a' + 10));

    [GeneratedRegex(
        @"\A[-+]?(?:0(?<radix>x)(?<digits>[0-9A-Fa-f][0-9A-Fa-f_]*)|0(?<radix>o)(?<digits>[0-7][0-7_]*)"
        + @"|0(?<radix>b)(?<digits>[01][01_]*)|(?<digits>(?>[0-9][0-9_]*(?:\.[0-9_]*)?|\.[0-9][0-9_]*)(?:[eE][-+]?[0-9]+)?))\z")]
    private static partial Regex Numeral();
}
