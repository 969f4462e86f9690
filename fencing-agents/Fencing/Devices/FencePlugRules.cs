namespace Cluster.Fencing;

/// <summary>The rules for any map from targets to what they are called at a device: plugs, keys, systems, machine names.</summary>
public static class FencePlugRules
{
    /// <summary>
    /// Checks that each entry names a target of the device, and that no plug stands for two targets or twice for one. A target
    /// without an entry goes by its own name. Plugs are compared without case, and numbers without leading zeros.
    /// </summary>
    /// <param name="device">The device. Labels and the device's own list may select any node, so they excuse every entry.</param>
    /// <param name="source">Where the map was written, for the message: <c>parameter 'hostMap'</c>.</param>
    /// <param name="plugs">The map.</param>
    /// <returns>What is wrong and what to do, with the device's name; null if nothing is.</returns>
    /// <exception cref="FenceConfigurationException">The device's target pattern is invalid.</exception>
    public static string? Complaint(FenceDevice device, string source, IReadOnlyDictionary<string, IReadOnlyList<string>> plugs)
    {
        ArgumentNullException.ThrowIfNull(device);
        ArgumentNullException.ThrowIfNull(plugs);
        var matcher = new TargetMatcher(device);
        var entries = plugs.OrderBy(entry => entry.Key, StringComparer.Ordinal).ToArray();
        var where = $"Fence device '{device.Name}': {source}";
        var namesAll = device.TargetLabels.Count == 0 && !device.TargetsListedByDevice;
        if (namesAll && Array.Find(entries, entry => !matcher.Names(entry.Key)).Key is { } stray)
        {
            return $"{where} has an entry for '{stray}', which is not among the device's targets. "
                + "Correct the name, add it to the targets, or remove the entry.";
        }

        var owners = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var target in device.Targets.Where(target => !plugs.ContainsKey(target)))
        {
            owners.TryAdd(Canonical(target), target);
        }

        foreach (var (target, plug) in entries.SelectMany(entry => entry.Value.Select(plug => (entry.Key, plug))))
        {
            if (!owners.TryAdd(Canonical(plug), target))
            {
                var owner = owners[Canonical(plug)];
                return owner == target
                    ? $"{where} names '{plug}' twice for {target}, so a supply may be missing. Name each supply once."
                    : $"{where} makes '{plug}' stand for both {owner} and {target}, so fencing one would stop the other. "
                        + "Give each target its own.";
            }
        }

        return null;
    }

    /// <summary>The spelling by which two plugs are compared.</summary>
    public static string Canonical(string plug)
    {
        ArgumentNullException.ThrowIfNull(plug);
        var text = plug.Trim().ToUpperInvariant();
        return text.All(char.IsAsciiDigit) ? text.TrimStart('0').PadLeft(1, '0')
            : Guid.TryParse(text, out var uuid) ? uuid.ToString()
            : text;
    }
}
