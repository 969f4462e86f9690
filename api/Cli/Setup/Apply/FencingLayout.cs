using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Setup;

/// <summary>
/// All that decides the nodes' fencing levels, now or as a file wants it. It follows the rules of the replicated state
/// (<see cref="Cluster.Membership.FenceTopology"/>), which can't be asked about a configuration that it does not have yet.
/// </summary>
/// <param name="Devices">The devices, by name.</param>
/// <param name="Topology">The topology's entries.</param>
/// <param name="Labels">Every node of the cluster, with its labels.</param>
/// <param name="Listed">For a device that lists its own targets, the nodes that it is known to list.</param>
internal sealed record FencingLayout(
    IReadOnlyDictionary<string, FenceDeviceSpec> Devices,
    IReadOnlyList<FenceTopologyEntry> Topology,
    IReadOnlyDictionary<string, IReadOnlyDictionary<string, string>> Labels,
    IReadOnlyDictionary<string, IReadOnlyList<string>> Listed)
{
    public const int MaxDevices = 1024;
    public const int MaxEntries = 1024;
    public const int MaxDevicesOfALevel = 16;

    private static readonly ConcurrentDictionary<string, Regex> s_patterns = new(StringComparer.Ordinal);

    /// <summary>How closely targets select a node. Of a topology's entries, only the closest kind counts.</summary>
    private enum Match
    {
        None,
        ByLabels,
        ByPattern,
        ByName,
    }

    public IEnumerable<string> Nodes => Labels.Keys;

    public bool SelectsByLabels =>
        Devices.Values.Any(device => device.Targets!.Labels.Count > 0) || Topology.Any(entry => entry.Targets!.Labels.Count > 0);

    /// <exception cref="ArgumentException">It is not a regular expression.</exception>
    /// <exception cref="NotSupportedException">It needs backtracking.</exception>
    public static Regex Compile(string pattern) => s_patterns.GetOrAdd(
        pattern, text => new Regex($@"\A(?:{text})\z", RegexOptions.NonBacktracking | RegexOptions.CultureInvariant));

    public bool IsInTopology(string node) => Topology.Any(entry => MatchOf(entry.Targets!, node) != Match.None);

    /// <summary>
    /// The level that a device has for a node by its own targets; 0 if they don't select it, or there is no device.
    /// </summary>
    public int OwnLevel(string device, string node)
    {
        bool selects = Devices.TryGetValue(device, out FenceDeviceSpec? spec)
            && (MatchOf(spec.Targets!, node) != Match.None
                || (spec.Targets!.ListedByDevice && Listed.GetValueOrDefault(device, []).Contains(node)));
        return selects ? spec!.Level ?? 1 : 0;
    }

    /// <summary>A node's levels in ascending order, including those that a disabled device makes unusable.</summary>
    public FenceLevelDocument[] LevelsOf(string node)
    {
        Match closest = Topology.Select(entry => MatchOf(entry.Targets!, node)).DefaultIfEmpty().Max();
        IEnumerable<(int Level, string Device)> members = closest == Match.None
            ? Devices.Keys.Order(StringComparer.Ordinal).Select(device => (OwnLevel(device, node), device))
            : Topology.Where(entry => MatchOf(entry.Targets!, node) == closest)
                .SelectMany(entry => entry.Devices.Select(device => (entry.Level ?? 0, device)));
        return
        [
            .. members.Where(each => each.Level > 0).GroupBy(each => each.Level, each => each.Device).OrderBy(level => level.Key)
                .Select(level => new FenceLevelDocument(level.Key, [.. level.Distinct()])),
        ];
    }

    private Match MatchOf(FenceTargetsDocument targets, string node) =>
        targets.Names.Contains(node) ? Match.ByName
        : targets.Pattern is { Length: > 0 } pattern && Compile(pattern).IsMatch(node) ? Match.ByPattern
        : targets.Labels.Count > 0 && !targets.Labels.Except(Labels[node]).Any() ? Match.ByLabels
        : Match.None;
}
