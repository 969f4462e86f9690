using static Cluster.Fencing.FenceDeviceFinding;

namespace Cluster.Fencing;

/// <summary>Checks devices against what their plug-ins declare, before any agent is made.</summary>
internal sealed class FenceDeviceChecker(FenceAgentRegistry registry)
{
    private static readonly TimeSpan s_longestTimeout = TimeSpan.FromHours(1);
    private readonly HashSet<string> _names = new(StringComparer.Ordinal);

    /// <summary>Everything that is wrong with one device, given the ones seen before; empty when nothing is.</summary>
    public List<FenceDeviceFinding> Check(FenceDevice device)
    {
        List<FenceDeviceFinding> complaints = CheckStructure(device, needsTargets: true);
        if (!string.IsNullOrWhiteSpace(device.Name) && !_names.Add(device.Name))
        {
            complaints.Add(new(
                FenceFindingKind.Name,
                device.Name,
                $"Fence device '{device.Name}' is configured twice. Give each device a name of its own."));
        }

        if (registry.Find(device) is { } factory)
        {
            complaints.AddRange(FenceParameterRules.Check(device, factory.Parameters, factory.AcceptsOtherParameters).Causes);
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
    public static List<FenceDeviceFinding> CheckStructure(FenceDevice device, bool needsTargets)
    {
        var errors = new List<FenceDeviceFinding>();
        if (string.IsNullOrWhiteSpace(device.Name))
        {
            errors.Add(new(
                FenceFindingKind.Name,
                device.Name,
                $"A fence device of agent '{device.Agent}' has no name. Give each device a name of its own."));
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
            errors.Add(OfSetting(device, "its delay is out of range. Write a time from 0 to 1 hour."));
        }

        CheckTargets(device, needsTargets, errors);
        return errors;
    }

    /// <summary>Why a device with a sound structure gives no evidence, whatever its agent; null if it may.</summary>
    public static string? Refusal(FenceDevice device) => FencePlugRules.Complaint(device, "the map of plugs (--plug)", device.Plugs);

    private static void CheckTargets(FenceDevice device, bool needsTargets, List<FenceDeviceFinding> errors)
    {
        var named = device.Targets.Count > 0 || device.TargetPattern.Length > 0 || device.TargetLabels.Count > 0 || device.TargetsListedByDevice;
        if ((needsTargets && !named) || device.Targets.Any(string.IsNullOrWhiteSpace))
        {
            errors.Add(OfSetting(device, "targets are missing or blank. Name the nodes that it can fence."));
        }

        foreach (var twice in device.Targets.GroupBy(target => target, StringComparer.Ordinal).Where(group => group.Count() > 1))
        {
            errors.Add(OfSetting(device, $"target '{twice.Key}' is named twice. Name it once."));
        }

        foreach (var (target, plugs) in device.Plugs.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            if (plugs.Count == 0 || plugs.Any(string.IsNullOrWhiteSpace))
            {
                errors.Add(OfSetting(device, $"the plugs of target '{target}' are missing or blank. Write its plug on the device."));
            }
        }

        try
        {
            _ = new TargetMatcher(device);
        }
        catch (FenceConfigurationException error)
        {
            errors.Add(OfError(device, error));
        }
    }

    private static void Within(FenceDevice device, List<FenceDeviceFinding> errors, string what, int value, int least, int most, string whatToDo)
    {
        if (value < least || value > most)
        {
            errors.Add(OfSetting(device, $"{what} is {value}. {whatToDo}"));
        }
    }

    private static void Timeout(FenceDevice device, List<FenceDeviceFinding> errors, string what, TimeSpan? value)
    {
        if (value is { } given && (given <= TimeSpan.Zero || given > s_longestTimeout))
        {
            errors.Add(OfSetting(device, $"{what} is {given.TotalSeconds:0.###} s. Write a time above 0 and of at most 1 hour."));
        }
    }
}
