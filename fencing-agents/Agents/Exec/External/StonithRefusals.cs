using Cluster.Linux;

namespace Cluster.Fencing.Exec.External;

/// <summary>Finds the devices of cluster-glue plug-ins that could not fence, or would fence the wrong machine.</summary>
internal static class StonithRefusals
{
    /// <summary>What is wrong with a device and what to do; null if nothing is.</summary>
    public static string? Of(FenceDevice device, StonithOptions options)
    {
        var instead = options.PluginKind switch
        {
            "kdumpcheck" => "exec:fence_kdump",
            "ssh" or "hetzner" => "an agent that switches the node's power",
            "drac5" when CallsUndefinedOff(options.Executable) => "exec:fence_drac5",
            _ => null,
        };
        if (instead is not null)
        {
            return $"Fence device '{device.Name}': {options.PluginName} can't switch a node off. Use {instead}.";
        }

        if (NameProblem(options) is { } problem)
        {
            return $"Fence device '{device.Name}': {options.PluginName} {problem}";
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

    // Plug-ins for one machine ignore the host that they are given, but list as many as they are told to.
    private static string? NameProblem(StonithOptions options) => options.PluginKind switch
    {
        "ipmi" or "ibmrsa" or "nut" or "drac5" => SeveralMachines(options, "hostname"),
        "ibmrsa-telnet" or "dracmc-telnet" => SeveralMachines(options, "nodename"),
        "hmchttp" => SeveralMachines(options, "hostlist"),
        "riloe" => SeveralMachines(options, "hostlist") ?? SeveralMachines(options, "RI_HOST"),
        "vmware" when options.Setting("host_map").Length == 0 =>
            "would take any machine that has the host's name in its path. Set its parameter 'host_map'.",
        _ => null,
    };

    // A name with and without its domain is one machine.
    private static string? SeveralMachines(StonithOptions options, string parameter)
    {
        var names = options.Setting(parameter).Split([' ', '\t', '\n', ','], StringSplitOptions.RemoveEmptyEntries);
        var shortest = names.MinBy(name => name.Length);
        return Array.Find(names, name => !$"{name}.".StartsWith($"{shortest}.", StringComparison.OrdinalIgnoreCase)) is { } other
            ? $"switches the same machine for '{shortest}' and '{other}'. "
                + $"Name one host in '{parameter}', and add a device for each machine."
            : null;
    }

    // In cluster-glue 1.0.12. A corrected copy is accepted.
    private static bool CallsUndefinedOff(string script) => BestEffort.Read(() =>
    {
        var text = BoundedFile.ReadText(script, new FileLimit("a plug-in's script", 1024 * 1024));
        return text.Contains("drac_poweroff", StringComparison.Ordinal)
            && !text.Contains("drac_poweroff(", StringComparison.Ordinal);
    });
}
