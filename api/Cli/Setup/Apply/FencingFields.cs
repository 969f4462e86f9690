using System.Globalization;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Setup;

/// <summary>Devices and topologies as flat fields, spelled as in the fencing file. Equal fields mean equal behaviour.</summary>
internal static class FencingFields
{
    public static SortedDictionary<string, string> Of(FenceDeviceSpec device)
    {
        FenceTargetsDocument targets = device.Targets!;
        (string Key, string? Value)[] all =
        [
            ("agent", device.Agent),
            ("targets", targets.Names.Count > 0 ? YamlText.List(targets.Names.Order(StringComparer.Ordinal)) : null),
            ("targetPattern", targets.Pattern),
            .. targets.Labels.Select(pair => ($"targetLabels.{pair.Key}", (string?)pair.Value)),
            ("listFromDevice", targets.ListedByDevice ? "true" : null),
            .. device.Parameters.Select(pair => ($"parameters.{pair.Key}", (string?)pair.Value)),
            .. device.Plugs.Select(pair => ($"plugs.{pair.Key}", (string?)YamlText.List(pair.Value))),
            ("level", Number(device.Level ?? 1)),
            ("delay", device.DelayBaseMs is 0 ? null : Time(device.DelayBaseMs)),
            ("delayMax", device.DelayMaxMs is 0 ? null : Time(device.DelayMaxMs)),
            .. device.TargetDelaysMs.Select(pair => ($"delayOf.{pair.Key}", Time(pair.Value))),
            ("offTimeout", Time(device.OffTimeoutMs)),
            ("onTimeout", Time(device.OnTimeoutMs)),
            ("statusTimeout", Time(device.StatusTimeoutMs)),
            ("tries", Number(device.Tries)),
            ("concurrency", Number(device.Concurrency)),
            ("probeEvery", Time(device.ProbeEveryMs)),
            ("disabled", device.Disabled ? "true" : null),
        ];
        return new(
            all.Where(each => each.Value is not null).ToDictionary(each => each.Key, each => each.Value!),
            StringComparer.Ordinal);
    }

    public static SortedDictionary<string, string> Of(IReadOnlyList<FenceTopologyEntry> topology) => new(
        (from entry in topology
         from selector in Selectors(entry.Targets!)
         group entry by $"{selector} level {entry.Level}").ToDictionary(
            level => level.Key, level => YamlText.List(level.SelectMany(entry => entry.Devices).Distinct())),
        StringComparer.Ordinal);

    /// <summary>Each name, the pattern and the labels, spelled as <c>clusterctl topology</c> takes them.</summary>
    public static IEnumerable<string> Selectors(FenceTargetsDocument targets)
    {
        IEnumerable<string> labels = targets.Labels.Select(pair => $"{pair.Key}={pair.Value}").Order(StringComparer.Ordinal);
        string?[] others =
        [
            targets.Pattern is { Length: > 0 } pattern ? $"/{pattern}/" : null,
            targets.Labels.Count > 0 ? $"label:{string.Join(',', labels)}" : null,
        ];
        return targets.Names.Concat(others.OfType<string>());
    }

    public static bool AreEqual(FenceDeviceSpec one, FenceDeviceSpec other) => AreEqual(Of(one), Of(other));

    public static bool AreEqual(IReadOnlyDictionary<string, string> one, IReadOnlyDictionary<string, string> other) =>
        one.Count == other.Count && one.All(pair => other.GetValueOrDefault(pair.Key) == pair.Value);

    public static string? Number(long? number) => number?.ToString(CultureInfo.InvariantCulture);

    public static string? Time(long? milliseconds) =>
        milliseconds is not { } time ? null : time % 1000 == 0 ? $"{time / 1000}s" : $"{time}ms";
}
