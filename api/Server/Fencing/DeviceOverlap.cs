using Cluster.Fencing;
using Cluster.Fencing.Driver;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Fencing;

/// <summary>Finds two devices that would switch the same machine or outlet for different targets.</summary>
internal static class DeviceOverlap
{
    /// <summary>An error for each enabled device of the cluster that the given one overlaps with.</summary>
    public static async Task<List<string>> FindAsync(
        FenceDevice device, FenceAgentDescription about, FencingView view, FenceEngine engine, CancellationToken cancellation)
    {
        device = engine.Registry.WrittenOut(device);
        ILookup<string, string> own =
            Switched(device, about).ToLookup(item => item.Key, item => item.Target, StringComparer.Ordinal);
        var errors = new List<string>();
        foreach (KnownDevice known in device.Disabled || own.Count == 0 ? [] : view.Devices)
        {
            FenceDevice other = Device(known.Config, engine);
            if (other.Name == device.Name || other.Disabled || other.Agent != device.Agent)
            {
                continue;
            }

            FenceAgentDescription? described = about.SwitchedByTarget is null
                ? null
                : await DescribeAsync(known.Config, engine, cancellation).ConfigureAwait(false);
            errors.AddRange(Switched(other, described)
                .SelectMany(item => own[item.Key].Where(target => target != item.Target).Select(target =>
                    $"Fence device '{device.Name}': it would switch the same machine or plug for {target} as "
                    + $"device '{other.Name}' does for {item.Target}. "
                    + $"Correct its address or plug, or first change or disable '{other.Name}'."))
                .Take(1));
        }

        return errors;
    }

    /// <summary>What its agent says of a stored device; null if the agent refuses it or can't be asked.</summary>
    public static async Task<FenceAgentDescription?> DescribeAsync(
        FenceDeviceConfig config, FenceEngine engine, CancellationToken cancellation)
    {
        FenceDevice device = Device(config, engine);
        try
        {
            return engine.Registry.Find(device) is { } factory
                ? await factory.DescribeAsync(device, cancellation).ConfigureAwait(false)
                : null;
        }
        catch (FenceConfigurationException)
        {
            return null;
        }
    }

    private static FenceDevice Device(FenceDeviceConfig config, FenceEngine engine) =>
        engine.Registry.WrittenOut(ReplicatedDevice.Of(config, 0, 1));

    // If the agent does not say what it switches, equal parameters with an equal plug are the same thing.
    private static IEnumerable<(string Target, string Key)> Switched(FenceDevice device, FenceAgentDescription? about)
    {
        if (about?.SwitchedByTarget is { } switched)
        {
            return switched.SelectMany(entry => entry.Value.Select(key => (entry.Key, key)));
        }

        string parameters =
            string.Join('\n', device.Parameters.Select(pair => $"{pair.Key}={pair.Value}").Order(StringComparer.Ordinal));
        return device.Plugs.SelectMany(
            entry => entry.Value.Select(plug => (entry.Key, $"{parameters}\n{FencePlugRules.Canonical(plug)}")));
    }
}
