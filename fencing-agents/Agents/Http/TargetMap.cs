using System.Text.RegularExpressions;

namespace Cluster.Fencing.Http;

/// <summary>
/// Ensures that one system, node or plug never stands for several targets of a device. A target is selected by its plugs,
/// else by the device's selecting parameter, else by its own name.
/// </summary>
/// <param name="device">The device.</param>
/// <param name="thing">What the device switches, for messages: system, node or plug.</param>
/// <param name="selectors">The agent's parameters that select one such thing, in order of precedence.</param>
internal sealed class TargetMap(FenceDevice device, string thing, params string[] selectors)
{
    private readonly string? _selector =
        Array.Find(selectors, name => !string.IsNullOrWhiteSpace(device.Parameters.GetValueOrDefault(name)));

    private readonly string? _stray =
        device.Plugs.Keys.Order(StringComparer.Ordinal).FirstOrDefault(name => !MayName(device, name));

    /// <summary>Whether the device has, or can come to have, more than one target.</summary>
    public bool IsShared => IsOpen || device.Targets.Count > 1;

    /// <summary>Whether a service's only thing, whatever it is called, can be no other node's than this target's.</summary>
    public bool IsAlone(string target) => !IsShared && !device.SharesService && Names(target);

    /// <summary>The targets that the device names one by one and gives no plug.</summary>
    public IEnumerable<string> Unmapped => device.Targets.Where(target => device.PlugsOf(target).Count == 0);

    private bool IsOpen => device.TargetPattern.Length > 0 || device.TargetLabels.Count > 0 || device.TargetsListedByDevice;

    private bool IsSelectorShared => _selector is not null && (IsOpen || Unmapped.Count() > 1);

    /// <summary>Checks the whole device, as it is added or changed.</summary>
    /// <exception cref="FenceConfigurationException">Something stands for several targets, or a plug is for none.</exception>
    public void Check()
    {
        if (_stray is not null)
        {
            throw Stray();
        }

        if (IsSelectorShared)
        {
            throw SharedSelector();
        }

        foreach (var target in device.Targets.Union(device.Plugs.Keys, StringComparer.Ordinal))
        {
            Check(target, device.PlugsOf(target));
        }
    }

    /// <summary>Checks one target before an action. A stored device keeps working for the targets that it tells apart.</summary>
    /// <exception cref="FenceConfigurationException">What selects the target may be another target's.</exception>
    public void Check(string target, IReadOnlyList<string> plugs)
    {
        // A stray entry may be a misspelling of this target.
        if (plugs.Count == 0 && _stray is not null)
        {
            throw Stray();
        }

        if (plugs.Count == 0 && IsSelectorShared)
        {
            throw SharedSelector();
        }

        CheckOwn(target, plugs);
    }

    /// <summary>
    /// The part of the check that unfencing needs too: it must not open what is another node's. It is evidence of nothing, and
    /// without it the nodes of a stored device could join no lock space, so the device's other mistakes do not stop it.
    /// </summary>
    /// <exception cref="FenceConfigurationException">What selects the target is another target's.</exception>
    public void CheckOwn(string target, IReadOnlyList<string> plugs)
    {
        // The topology may use a device for targets that it does not name.
        if (plugs.Count == 0 && _selector is not null && !Names(target))
        {
            throw SharedSelector();
        }

        foreach (var name in plugs.Count > 0 ? plugs : [DefaultOf(target)])
        {
            RequireOwn(target, name);
        }
    }

    /// <summary>Checks that no other target is selected by <paramref name="name"/>.</summary>
    /// <exception cref="FenceConfigurationException">One is.</exception>
    public void RequireOwn(string target, string name)
    {
        var key = Key(name);
        var others = device.Plugs.Where(entry => entry.Value.Any(plug => Key(plug) == key)).Select(entry => entry.Key)
            .Concat(Unmapped.Where(other => Key(DefaultOf(other)) == key));
        if (others.Where(other => other != target).Order(StringComparer.Ordinal).FirstOrDefault() is { } found)
        {
            throw Shared(name, target, found);
        }
    }

    /// <summary>For each named target, one key for each thing that the device switches for it.</summary>
    /// <param name="service">Tells the service from every other.</param>
    public IReadOnlyDictionary<string, IReadOnlyList<string>> SwitchedByTarget(string service) =>
        device.Targets.Union(device.Plugs.Keys, StringComparer.Ordinal).ToDictionary(
            target => target,
            IReadOnlyList<string> (target) =>
            [
                .. device.PlugsOf(target)
                    .DefaultIfEmpty(DefaultOf(target))
                    .Select(name => $"{service.Trim().TrimEnd('/').ToUpperInvariant()}\n{Key(name)}"),
            ],
            StringComparer.Ordinal);

    /// <summary>The error for a thing that two targets select.</summary>
    public FenceConfigurationException Shared(string name, string target, string other) => new(
        $"Fence device '{device.Name}': {thing} '{name}' stands for both {target} and {other}, so fencing one would stop "
        + $"the other. Give each target a {thing} of its own in the device's plugs.");

    private bool Names(string target) => device.Targets.Contains(target, StringComparer.Ordinal);

    private string DefaultOf(string target) => _selector is null ? target : device.Parameters[_selector];

    private FenceConfigurationException Stray() => new(
        $"Fence device '{device.Name}': it has a plug for '{_stray}', which is not one of its targets. "
        + "Correct the name, add it to the targets, or remove the plug.");

    private FenceConfigurationException SharedSelector() => new(
        $"Fence device '{device.Name}': parameter '{_selector}' selects one {thing}, but the device can have several targets. "
        + "Remove it and give each target a plug, or add one device for each target and name that target.");

    // Spellings that a device may take for one and the same: case, leading zeros, a resource's path for its id.
    private static string Key(string name)
    {
        var bare = name.Trim();
        if (bare.StartsWith('/'))
        {
            bare = bare.StartsWith("/redfish/", StringComparison.OrdinalIgnoreCase)
                ? Uri.UnescapeDataString(bare.Split('?')[0].TrimEnd('/').Split('/')[^1])
                : bare.TrimEnd('/');
        }

        return bare.All(char.IsAsciiDigit) ? bare.TrimStart('0') : bare.ToUpperInvariant();
    }

    // Labels and the device's own list can select a node of any name.
    private static bool MayName(FenceDevice device, string name)
    {
        if (device.Targets.Contains(name, StringComparer.Ordinal) || device.TargetLabels.Count > 0
            || device.TargetsListedByDevice)
        {
            return true;
        }

        try
        {
            return device.TargetPattern.Length > 0
                && Regex.IsMatch(name, $@"\A(?:{device.TargetPattern})\z", RegexOptions.NonBacktracking);
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            // The engine reports the invalid pattern.
            return true;
        }
    }
}
