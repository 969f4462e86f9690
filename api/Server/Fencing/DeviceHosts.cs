using Cluster.Fencing;
using Cluster.Fencing.Driver;
using Cluster.Transport;

namespace Cluster.Api.Server.Fencing;

/// <summary>Puts the host names of fence devices into the daemon's name cache.</summary>
internal static class DeviceHosts
{
    /// <summary>Has the built-in agents use the cache, and keeps their names fresh until the result is disposed.</summary>
    public static IDisposable Keep(FenceEngine fencing)
    {
        AgentNames.Resolver = NameCache.Shared.ResolveAsync;
        return NameCache.Shared.Keep(() => Enabled(fencing).SelectMany(AgentNames.CachedNamesOf));
    }

    /// <summary>The devices that the cache can't protect.</summary>
    public static string[] Uncached(FenceEngine fencing) =>
        [.. Enabled(fencing).Where(AgentNames.ResolvesByItself).Select(device => device.Name)];

    private static IEnumerable<FenceDevice> Enabled(FenceEngine fencing) =>
        fencing.FileDevices.Devices.Concat(fencing.ClusterDevices.Devices).Where(device => !device.Disabled);
}
