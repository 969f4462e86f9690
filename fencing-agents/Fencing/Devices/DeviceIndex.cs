using System.Collections.Immutable;

namespace Cluster.Fencing;

/// <summary>Finds devices by name and by target in one list of them. Immutable.</summary>
internal sealed class DeviceIndex(ImmutableList<ConfiguredDevice> devices)
{
    private readonly ILookup<string, ConfiguredDevice> _byName = devices.ToLookup(each => each.Device.Name);
    private readonly int[] _patterns =
        [.. devices.Index().Where(each => each.Item.Device.TargetPattern.Length > 0).Select(each => each.Index)];
    private readonly ILookup<string, int> _byTarget = devices
        .SelectMany((each, at) => each.Device.Targets.Select(target => (Target: target, At: at)))
        .ToLookup(each => each.Target, each => each.At, StringComparer.Ordinal);

    public ImmutableList<ConfiguredDevice> All { get; } = devices;

    public ConfiguredDevice? Named(string name) => _byName[name].FirstOrDefault();

    /// <summary>The enabled devices that name a target, in the order of the list.</summary>
    public IEnumerable<ConfiguredDevice> For(string target) => _byTarget[target].Union(_patterns).Order().Select(at => All[at])
        .Where(each => !each.Device.Disabled && each.Matcher.Names(target));
}
