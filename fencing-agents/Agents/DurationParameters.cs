namespace Cluster.Fencing;

/// <summary>Reads the built-in agents' parameters that are durations.</summary>
internal static class DurationParameters
{
    /// <summary>A duration between two bounds. These, the fallback and a bare number are in <paramref name="unit"/>.</summary>
    /// <exception cref="FenceConfigurationException">It is no duration or out of bounds.</exception>
    public static TimeSpan Duration(this FenceParameterReader read, string name, TimeSpan unit, int fallback, int min, int max) =>
        read.Optional(name, "") is { Length: > 0 } text
            ? DurationText.Parse(text, unit, min, max)
                ?? throw read.Wrong(name, $"is '{text}'. Write {DurationText.Rule(unit, min, max)}.")
            : fallback * unit;
}
