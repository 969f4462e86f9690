namespace Cluster.Fencing;

/// <summary>
/// Finds devices of different nodes that have one address. That is right for an enclosure, and wrong for a device that was copied
/// with its address. Only the service can tell which it is, so the agent is made to look for the target's own name there.
/// </summary>
internal static class SharedServices
{
    /// <summary>The devices, written out and with <see cref="FenceDevice.SharesService"/> set.</summary>
    public static IEnumerable<FenceDevice> Mark(IEnumerable<FenceDevice> devices, FenceAgentRegistry registry)
    {
        FenceDevice[] all = [.. devices.Select(registry.WrittenOut)];
        var byService = all.Where(device => !device.Disabled).ToLookup(ServiceOf);
        return all.Select(device => device with
        {
            SharesService = OnlyTarget(device) is { } target && ServiceOf(device) is { } service
                && byService[service].Any(other => OnlyTarget(other) != target),
        });

        string? ServiceOf(FenceDevice device) =>
            registry.Find(device) is IServiceAddressing factory ? $"{device.Agent} {factory.ServiceOf(device)}" : null;
    }

    private static string? OnlyTarget(FenceDevice device) =>
        device is { Targets: [var only], TargetPattern: "", TargetLabels.Count: 0, TargetsListedByDevice: false } ? only : null;
}
