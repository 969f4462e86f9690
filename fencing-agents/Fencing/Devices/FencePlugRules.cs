namespace Cluster.Fencing;

/// <summary>
/// The rules for any map from targets to what they are called at a device: plugs, keys, systems, machine names.
/// </summary>
public static class FencePlugRules
{
    private static readonly char[] s_entryMarks = [':', '='];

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

        foreach (var (target, list) in entries)
        {
            // In n1:1,n2:2 the comma separates plugs, not entries. A plug such as 2:7 has a colon of its own.
            var entry = list.Skip(1).FirstOrDefault(plug => plug.IndexOfAny(s_entryMarks) is > 0 and var mark
                && (device.Targets.Contains(plug[..mark])
                    || (list[0].IndexOfAny(s_entryMarks) < 0 && !char.IsAsciiDigit(plug[0]))));
            if (entry is not null)
            {
                return $"{where} has '{entry}' among the plugs of {target}: a comma separates the supplies of one target. "
                    + "Write each target by itself, as in hostMap=n1:1;n2:2 or --plug n1=1 --plug n2=2.";
            }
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
