namespace Cluster.Fencing.Exec;

/// <summary>The plugs that a device lists for a target come with the request, and go before those that its parameters name.</summary>
internal static class ListedPlugs
{
    /// <summary>Refuses parameters that would be passed over: a supply that they name and the list does not would stay on, and the other one's being off would pass for proof.</summary>
    /// <exception cref="FenceConfigurationException">The device lists its targets, and has one of them.</exception>
    public static void Exclude(FenceDevice device, FenceParameterReader read, params string[] parameters)
    {
        if (device.TargetsListedByDevice && Array.Find(parameters, name => read.Optional(name, "").Length > 0) is { } name)
        {
            throw read.Wrong(name, "would be ignored for the targets that the device lists itself. Remove it, and give their plugs with the device (--plug n1=3,4), which takes precedence over the list.");
        }
    }
}
