using System.Globalization;

namespace Cluster.Benchmarks;

/// <summary>Reads the values of options that several benchmarks have.</summary>
internal static class OptionValues
{
    /// <exception cref="FormatException">It is no whole number, or too small.</exception>
    public static int Number(string name, string text, int least) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int value) && value >= least
            ? value
            : throw new FormatException(string.Create(CultureInfo.InvariantCulture, $"{name} {text}: write a number, at least {least}"));

    /// <summary>The value of <c>--only</c>: parts of a benchmark, with commas between them.</summary>
    /// <exception cref="FormatException">One of them is not known.</exception>
    public static IReadOnlyList<string> Parts(string text, string[] known) =>
    [
        .. text.Split(',').Select(name =>
            known.Contains(name) ? name : throw new FormatException($"--only {name}: choose from {string.Join(", ", known)}")),
    ];
}
