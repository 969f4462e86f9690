using System.Globalization;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>What may be said of devices, topologies and paths. What parameters mean is the agents' business.</summary>
internal static class DeviceRules
{
    public const int MaxDevices = 1024;
    public const int MaxPathsInAReport = 4096;
    public const int MaxNotesInAReport = 512;
    public const int LowestLevel = 1;
    public const int HighestLevel = 9;
    private const int MaxEntries = 1024;
    private const int MaxDevicesOfALevel = 16;
    private const int MaxParameters = 128;
    private const int MaxTargets = 4096;
    private const int MaxBytes = 64 * 1024;
    private const int MaxValue = 4096;
    private const int MaxWord = 128;
    private const int MaxPattern = 256;
    private const int MaxDetail = 1024;
    private const int MaxIdentities = 16;
    private const uint MaxDelayMs = 10 * 60 * 1000;
    private const uint MaxTimeoutMs = 60 * 60 * 1000;
    private const uint MaxTries = 20;
    private const uint MaxConcurrency = 1000;
    private const uint LeastProbeMs = 1000;
    private const uint MostProbeMs = 24 * 60 * 60 * 1000;

    /// <summary>What is wrong with a device; null when nothing is.</summary>
    public static string? Fault(FenceDeviceConfig device, uint level) =>
        !NodeRules.IsName(device.Name) ? $"a device's name has {NodeRules.NameRule}"
        : device.CalculateSize() > MaxBytes ? $"it takes {device.CalculateSize()} bytes; keep it within {MaxBytes}"
        : !IsText(device.Agent, MaxWord) || device.Agent.Contains(' ', StringComparison.Ordinal) ? "name its agent, e.g. ipmi"
        : FaultOfParameters(device) ?? FaultOfPlugs(device) ?? FaultOfDelays(device) ?? FaultOfNumbers(device) ?? FaultOfTargets(device.Targets, mayBeListed: true, level);

    /// <summary>What is wrong with the entries of a topology; null when nothing is.</summary>
    public static string? Fault(IReadOnlyList<TopologyLevel> entries, FenceTopology topology, uint level)
    {
        if (entries.Count > MaxEntries)
        {
            return $"it has {entries.Count} entries; keep at most {MaxEntries}";
        }

        for (int i = 0; i < entries.Count; i++)
        {
            if (Fault(entries[i], topology, level) is { } fault)
            {
                return $"entry {i + 1}: {fault}";
            }
        }

        return null;
    }

    /// <summary>What is wrong with one path of a report; null when nothing is.</summary>
    public static string? Fault(PathState path) =>
        path.Failure.Length > MaxWord || path.Detail.Length > MaxDetail || path.SeenIdentity.Length > MaxDetail
            ? $"the report on {path.Device} and {path.Target} is too long; keep the detail within {MaxDetail} characters"
        : !Enum.IsDefined(path.Verdict) ? $"this release does not support the verdict {path.Verdict:D}"
        : null;

    /// <summary>What is wrong with what a machine says of itself; null when nothing is.</summary>
    public static string? Fault(IReadOnlyList<string> identities) =>
        identities.Count > MaxIdentities || identities.Any(identity => !IsText(identity, MaxWord))
            ? $"its machine's identities are invalid; give at most {MaxIdentities}, each of 1 to {MaxWord} characters"
            : null;

    private static string? Fault(TopologyLevel entry, FenceTopology topology, uint level)
    {
        if (entry.Level is < LowestLevel or > HighestLevel)
        {
            return $"levels go from {LowestLevel} to {HighestLevel}, not {entry.Level}";
        }

        if (entry.Devices.Count is 0 or > MaxDevicesOfALevel)
        {
            return $"it names {entry.Devices.Count} devices; name 1 to {MaxDevicesOfALevel}";
        }

        SortedSet<string> seen = new(StringComparer.Ordinal);
        foreach (string device in entry.Devices)
        {
            if (topology.FindDevice(device) is null)
            {
                return $"there is no device {device}; configure it first";
            }

            if (!seen.Add(device))
            {
                return $"it names {device} twice; name it once";
            }
        }

        return FaultOfTargets(entry.Targets, mayBeListed: false, level);
    }

    private static string? FaultOfParameters(FenceDeviceConfig device)
    {
        if (device.Parameters.Count > MaxParameters)
        {
            return $"it has {device.Parameters.Count} parameters; keep at most {MaxParameters}";
        }

        SortedSet<string> seen = new(StringComparer.Ordinal);
        foreach (DeviceParameter parameter in device.Parameters)
        {
            if (!NodeRules.IsName(parameter.Name) || !seen.Add(parameter.Name))
            {
                return $"the parameter '{parameter.Name}' is invalid; a parameter's name has {NodeRules.NameRule} and appears once";
            }

            if (parameter.Value.Length > 0 && !IsText(parameter.Value, MaxValue))
            {
                // The value itself is not repeated: somebody may have written a secret where a reference belongs.
                return $"the value of parameter {parameter.Name} is invalid; it must be one line of at most {MaxValue} characters";
            }
        }

        return null;
    }

    private static string? FaultOfPlugs(FenceDeviceConfig device)
    {
        if (device.Plugs.Count > MaxTargets)
        {
            return $"it maps the plugs of {device.Plugs.Count} targets; keep at most {MaxTargets}";
        }

        SortedSet<string> seen = new(StringComparer.Ordinal);
        foreach (PlugMap map in device.Plugs)
        {
            if (!NodeRules.IsName(map.Target) || !seen.Add(map.Target))
            {
                return $"plugs are mapped for '{map.Target}', which is invalid or repeated; name each target once";
            }

            if (map.Plugs.Count == 0 || map.Plugs.Any(plug => !IsText(plug, MaxWord)))
            {
                return $"the plugs of {map.Target} are invalid; name at least one, each of 1 to {MaxWord} characters";
            }
        }

        return null;
    }

    private static string? FaultOfDelays(FenceDeviceConfig device)
    {
        if (device.TargetDelays.Count > MaxTargets)
        {
            return $"it delays {device.TargetDelays.Count} targets; keep at most {MaxTargets}";
        }

        SortedSet<string> seen = new(StringComparer.Ordinal);
        foreach (TargetDelay delay in device.TargetDelays)
        {
            if (!NodeRules.IsName(delay.Target) || !seen.Add(delay.Target))
            {
                return $"a delay is given for '{delay.Target}', which is invalid or repeated; name each target once";
            }

            if (delay.DelayMs > MaxDelayMs)
            {
                return $"the delay of {delay.Target} is {delay.DelayMs} ms; a delay is at most {MaxDelayMs} ms";
            }
        }

        return null;
    }

    private static string? FaultOfNumbers(FenceDeviceConfig device) =>
        device.Level is < 0 or > HighestLevel ? $"levels go from {LowestLevel} to {HighestLevel}, not {device.Level}"
        : device.DelayBaseMs > MaxDelayMs || device.DelayMaxMs > MaxDelayMs ? $"a delay is at most {MaxDelayMs} ms"
        : device.DelayMaxMs != 0 && device.DelayMaxMs < device.DelayBaseMs ? $"its maximum delay {device.DelayMaxMs} ms is less than its base {device.DelayBaseMs} ms"
        : FaultOfTimeout("off", device.HasOffTimeoutMs, device.OffTimeoutMs)
            ?? FaultOfTimeout("on", device.HasOnTimeoutMs, device.OnTimeoutMs)
            ?? FaultOfTimeout("status", device.HasStatusTimeoutMs, device.StatusTimeoutMs)
        ?? (device.Tries > MaxTries ? $"an action is tried at most {MaxTries} times"
        : device.Concurrency > MaxConcurrency ? $"at most {MaxConcurrency} actions run at once"
        : device.ProbeEveryMs is not 0 and (< LeastProbeMs or > MostProbeMs) ? $"the probe interval must be {LeastProbeMs} to {MostProbeMs} ms"
        : null);

    private static string? FaultOfTimeout(string action, bool isGiven, uint timeoutMs) =>
        isGiven && timeoutMs is 0 or > MaxTimeoutMs ? string.Create(CultureInfo.InvariantCulture, $"its timeout for {action} must be 1 to {MaxTimeoutMs} ms, not {timeoutMs}") : null;

    private static string? FaultOfTargets(TargetSelector? targets, bool mayBeListed, uint level)
    {
        if (targets is null || (targets.Names.Count == 0 && targets.Pattern.Length == 0 && targets.Labels.Count == 0 && !targets.ListedByDevice))
        {
            return "it names no targets; give names, a pattern or labels";
        }

        if (targets.ListedByDevice && !mayBeListed)
        {
            return "a topology names targets by name, pattern or labels; only a device can use its own list";
        }

        if (targets.Names.Count > MaxTargets || targets.Names.FirstOrDefault(name => !NodeRules.IsName(name)) is not null)
        {
            return $"it names an invalid target, or more than {MaxTargets}; a name has {NodeRules.NameRule}";
        }

        return NodeRules.Fault(targets.Labels, level) ?? (targets.Pattern.Length > 0 ? FaultOfPattern(targets.Pattern) : null);
    }

    private static string? FaultOfPattern(string pattern)
    {
        if (!IsText(pattern, MaxPattern))
        {
            return $"its pattern has more than {MaxPattern} characters, or a line break";
        }

        try
        {
            TargetMatcher.Compile(pattern);
            return null;
        }
        catch (ArgumentException)
        {
            // What the framework says of it differs from release to release, and all nodes must answer in the same words.
            return $"the pattern '{pattern}' is not a regular expression";
        }
        catch (NotSupportedException)
        {
            return $"the pattern '{pattern}' can't be matched in linear time; use no back references, look-arounds or atomic groups";
        }
    }

    private static bool IsText(string text, int most) => text.Length is > 0 && text.Length <= most && !text.Any(char.IsControl);
}
