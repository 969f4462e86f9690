using Cluster.Fencing;
using Cluster.Fencing.Driver;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Fencing;

/// <summary>Finds two devices that would switch the same machine or outlet for different targets.</summary>
internal static class DeviceOverlap
{
    /// <summary>A complaint for each enabled device of the cluster that the given one overlaps with.</summary>
    public static async Task<List<string>> FindAsync(
        FenceDevice device, FenceAgentDescription about, FencingView view, FenceEngine engine, CancellationToken cancellation)
    {
        device = engine.Registry.WrittenOut(device);
        var errors = new List<string>();
        foreach (KnownDevice known in view.Devices)
        {
            FenceDevice other = Device(known.Config, engine);
            if (!SharedTargets.AreComparable(device, other))
            {
                continue;
            }

            FenceAgentDescription? described = about.SwitchedByTarget is null
                ? null
                : await DescribeAsync(known.Config, engine, cancellation).ConfigureAwait(false);
            errors.AddRange(SharedTargets.Between(device, about, other, described)
                .Take(1).Select(targets => SharedTargets.Complaint(device, other, targets)));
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
}
