using Cluster.Api.Contract;
using Cluster.Fencing;

namespace Cluster.Api.Server.Http;

/// <summary>What can be said of the numbers and texts of a device before its agent is asked.</summary>
internal static class DeviceSpecRules
{
    private const int LongestText = 4096;
    private const long LongestMs = 60 * 60 * 1000;

    /// <exception cref="ProblemException">Something is out of bounds.</exception>
    public static FenceDeviceSpec Checked(FenceDeviceSpec given)
    {
        FenceDeviceSpec spec = Whole(given);
        RequestBody.Required(spec.Agent, "device.agent", 256, "Specify the fence agent; GET /v1/fencing/agents lists them.");
        if (spec.Targets is null)
        {
            throw Problems.InvalidBody("'device.targets' is missing. List the nodes that it can fence, e.g. {\"names\":[\"n2\"]}.");
        }

        Within(spec.Level, "level", 1, 9);
        Within(spec.Tries, "tries", 1, FenceDevice.MostTries);
        Within(spec.Concurrency, "concurrency", 1, FenceDevice.MostAtOnce);
        Within(spec.DelayBaseMs, "delayBaseMs", 0, LongestMs);
        Within(spec.DelayMaxMs, "delayMaxMs", 0, LongestMs);
        foreach ((string target, long delay) in spec.TargetDelaysMs)
        {
            Within(delay, $"targetDelaysMs.{Problems.Shown(target)}", 0, LongestMs);
        }

        Within(spec.OffTimeoutMs, "offTimeoutMs", 1, LongestMs);
        Within(spec.OnTimeoutMs, "onTimeoutMs", 1, LongestMs);
        Within(spec.StatusTimeoutMs, "statusTimeoutMs", 1, LongestMs);
        Within(spec.ProbeEveryMs, "probeEveryMs", 1000, 24 * LongestMs);
        foreach ((string name, string value) in spec.Parameters)
        {
            // The value itself is not repeated: somebody may have written a secret where a reference belongs.
            if (value is null || value.Length > LongestText || value.Any(char.IsControl))
            {
                throw Problems.InvalidBody($"'device.parameters.{Problems.Shown(name)}' is null, longer than {LongestText} characters, or contains control characters. Use plain text on one line.");
            }
        }

        if (spec.Plugs.Any(pair => pair.Value is null || pair.Value.Any(plug => plug is null)) || spec.Targets.Names.Any(name => name is null)
            || spec.Targets.Labels.Values.Any(value => value is null))
        {
            throw Problems.InvalidBody("'device.plugs' or 'device.targets' contains null. Use strings.");
        }

        return spec;
    }

    /// <summary>Lists that a body leaves out are read as null, whatever their declaration says: they are empty.</summary>
    public static FenceTargetsDocument Whole(FenceTargetsDocument targets) => targets with
    {
        Names = targets.Names ?? [],
        Labels = targets.Labels ?? new Dictionary<string, string>(),
    };

    private static FenceDeviceSpec Whole(FenceDeviceSpec spec) => spec with
    {
        Parameters = spec.Parameters ?? new Dictionary<string, string>(),
        Plugs = spec.Plugs ?? new Dictionary<string, IReadOnlyList<string>>(),
        TargetDelaysMs = spec.TargetDelaysMs ?? new Dictionary<string, long>(),
        Targets = spec.Targets is null ? null : Whole(spec.Targets),
    };

    private static void Within(long? value, string name, long least, long most)
    {
        if (value is { } given && (given < least || given > most))
        {
            throw Problems.InvalidBody($"'device.{name}' is {given}. Write a whole number from {least} to {most}, or leave it out.");
        }
    }
}
