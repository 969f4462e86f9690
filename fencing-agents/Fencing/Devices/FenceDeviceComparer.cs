namespace Cluster.Fencing;

/// <summary>Compares devices by what they say: records compare lists by identity.</summary>
internal static class FenceDeviceComparer
{
    private static readonly string[] s_none = [];
    private static readonly Dictionary<string, string> s_nothing = [];
    private static readonly Dictionary<string, IReadOnlyList<string>> s_noPlugs = [];

    public static bool AreAlike(FenceDevice one, FenceDevice other) =>
        one.Targets.SequenceEqual(other.Targets, StringComparer.Ordinal)
        && AreAlike(one.Parameters, other.Parameters)
        && AreAlike(one.TargetLabels, other.TargetLabels)
        && one.Plugs.Count == other.Plugs.Count
        && one.Plugs.All(pair => other.Plugs.TryGetValue(pair.Key, out var plugs) && pair.Value.SequenceEqual(plugs, StringComparer.Ordinal))
        && Bare(one) == Bare(other);

    private static bool AreAlike(IReadOnlyDictionary<string, string> one, IReadOnlyDictionary<string, string> other) =>
        one.Count == other.Count && one.All(pair => other.TryGetValue(pair.Key, out var value) && value == pair.Value);

    private static FenceDevice Bare(FenceDevice device) =>
        device with { Targets = s_none, Parameters = s_nothing, TargetLabels = s_nothing, Plugs = s_noPlugs };
}
