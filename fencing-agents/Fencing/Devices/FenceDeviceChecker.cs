namespace Cluster.Fencing;

/// <summary>Checks devices against what their plug-ins declare, before any agent is made.</summary>
internal sealed class FenceDeviceChecker(FenceAgentRegistry registry)
{
    private static readonly TimeSpan s_longestTimeout = TimeSpan.FromHours(1);
    private readonly HashSet<string> _names = new(StringComparer.Ordinal);

    /// <summary>Everything that is wrong with one device, given the ones seen before; empty when nothing is.</summary>
    public List<string> Check(FenceDevice device)
    {
        List<string> complaints = [.. CheckStructure(device, needsTargets: true).Errors];
        if (!string.IsNullOrWhiteSpace(device.Name) && !_names.Add(device.Name))
        {
            complaints.Add($"Fence device '{device.Name}' is configured twice. Give each device a name of its own.");
        }

        if (registry.Find(device) is { } factory)
        {
            complaints.AddRange(FenceParameterRules.Check(device, factory.Parameters, factory.AcceptsOtherParameters).Errors);
        }
        else
        {
            complaints.Add(registry.Unknown(device));
        }

        return complaints;
    }

    /// <summary>What can be said of a device without knowing its agent.</summary>
    /// <param name="device">The device.</param>
    /// <param name="needsTargets">Whether it must name targets in one way or another.</param>
    public static FenceDeviceFindings CheckStructure(FenceDevice device, bool needsTargets)
    {
        var errors = new List<string>();
        if (string.IsNullOrWhiteSpace(device.Name))
        {
            errors.Add($"A fence device of agent '{device.Agent}' has no name. Give each device a name of its own.");
        }

        Within(device, errors, "level", device.Level, 1, 9, "Levels go from 1 to 9.");
        Within(device, errors, "tries", device.Tries, 1, FenceDevice.MostTries, $"Write a number from 1 to {FenceDevice.MostTries}.");
        Within(device, errors, "concurrency", device.Concurrency, 1, FenceDevice.MostAtOnce, $"Write a number from 1 to {FenceDevice.MostAtOnce}.");
        Timeout(device, errors, "offTimeout", device.OffTimeout);
        Timeout(device, errors, "onTimeout", device.OnTimeout);
        Timeout(device, errors, "statusTimeout", device.StatusTimeout);
        Timeout(device, errors, "probeEvery", device.ProbeEvery);
        if (device.DelayBase < TimeSpan.Zero || device.DelayMax < TimeSpan.Zero || device.DelayBase > s_longestTimeout || device.DelayMax > s_longestTimeout)
        {
            errors.Add($"Fence device '{device.Name}': its delay is out of range. Write a time from 0 to 1 hour.");
        }

        CheckTargets(device, needsTargets, errors);
        return new FenceDeviceFindings(errors, []);
    }

    /// <summary>Why a device with a sound structure gives no evidence, whatever its agent; null if it may.</summary>
    public static string? Refusal(FenceDevice device) => FencePlugRules.Complaint(device, "the map of plugs (--plug)", device.Plugs);

    /// <summary>What a secret source says knows no device; what a plug-in says names it already.</summary>
    public static string NamingDevice(FenceDevice device, string message) =>
        message.Contains($"'{device.Name}'", StringComparison.Ordinal) ? message : $"Fence device '{device.Name}': {message}";

    private static void CheckTargets(FenceDevice device, bool needsTargets, List<string> errors)
    {
        var named = device.Targets.Count > 0 || device.TargetPattern.Length > 0 || device.TargetLabels.Count > 0 || device.TargetsListedByDevice;
        if ((needsTargets && !named) || device.Targets.Any(string.IsNullOrWhiteSpace))
        {
            errors.Add($"Fence device '{device.Name}': targets are missing or blank. Name the nodes that it can fence.");
        }

        foreach (var twice in device.Targets.GroupBy(target => target, StringComparer.Ordinal).Where(group => group.Count() > 1))
        {
            errors.Add($"Fence device '{device.Name}': target '{twice.Key}' is named twice. Name it once.");
        }

        foreach (var (target, plugs) in device.Plugs.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            if (plugs.Count == 0 || plugs.Any(string.IsNullOrWhiteSpace))
            {
                errors.Add($"Fence device '{device.Name}': the plugs of target '{target}' are missing or blank. Write its plug on the device.");
            }
        }

        try
        {
            _ = new TargetMatcher(device);
        }
        catch (FenceConfigurationException error)
        {
            errors.Add(error.Message);
        }
    }

    private static void Within(FenceDevice device, List<string> errors, string what, int value, int least, int most, string whatToDo)
    {
        if (value < least || value > most)
        {
            errors.Add($"Fence device '{device.Name}': {what} is {value}. {whatToDo}");
        }
    }

    private static void Timeout(FenceDevice device, List<string> errors, string what, TimeSpan? value)
    {
        if (value is { } given && (given <= TimeSpan.Zero || given > s_longestTimeout))
        {
            errors.Add($"Fence device '{device.Name}': {what} is {given.TotalSeconds:0.###} s. Write a time above 0 and of at most 1 hour.");
        }
    }
}
