namespace Cluster.Fencing.Exec.External;

/// <summary>Finds the devices of cluster-glue plug-ins that could not fence, or would fence the wrong machine.</summary>
internal static class StonithRefusals
{
    /// <summary>What is wrong with a device and what to do; null if nothing is.</summary>
    public static string? Of(FenceDevice device, StonithOptions options)
    {
        var instead = Path.GetFileName(options.Executable) switch
        {
            "kdumpcheck" => "exec:fence_kdump",
            "ssh" or "hetzner" => "an agent that switches the node's power",
            _ => null,
        };
        if (instead is not null)
        {
            return $"Fence device '{device.Name}': {options.PluginName} can't switch a node off. Use {instead}.";
        }

        var hosts = options.Hosts.ToDictionary(
            entry => entry.Key, IReadOnlyList<string> (entry) => entry.Value.Split(','), StringComparer.Ordinal);
        foreach (var (target, plugs) in device.Plugs)
        {
            if (!hosts.TryAdd(target, plugs) && !hosts[target].SequenceEqual(plugs))
            {
                return $"Fence device '{device.Name}': parameter 'hostMap' and --plug name different hosts for "
                    + $"{target}. Use one of them.";
            }
        }

        return FencePlugRules.Complaint(device, options.Hosts.Count > 0 ? "parameter 'hostMap'" : "--plug", hosts);
    }
}
