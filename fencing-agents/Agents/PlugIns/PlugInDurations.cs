using System.Globalization;

namespace Cluster.Fencing.PlugIns;

/// <summary>
/// Plug-ins read their own parameters, and were promised one number with <c>ms</c>, <c>s</c>, <c>m</c> or no unit. Any other
/// duration is handed to them as seconds.
/// </summary>
internal static class PlugInDurations
{
    public static FenceDevice Simplify(FenceDevice device, IReadOnlyList<FenceParameter> declared) => device with
    {
        Parameters = device.Parameters.ToDictionary(
            pair => pair.Key,
            pair => declared.Any(each => each.Name == pair.Key && each.Type == FenceParameterType.Duration)
                ? Simplify(pair.Value)
                : pair.Value),
    };

    private static string Simplify(string text) =>
        text.AsSpan().TrimStart("0123456789.") is not ("" or "ms" or "s" or "m")
        && DurationText.Parse(text, DurationText.Second) is { } time
            ? time.TotalSeconds.ToString("0.#######", CultureInfo.InvariantCulture)
            : text;
}
