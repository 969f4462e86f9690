namespace Cluster.Fencing.Exec;

/// <summary>
/// Finds the devices whose "off" would prove nothing. Such a device is refused when it is added. One that is already configured
/// still loads, and fails its probes and actions with the same words.
/// </summary>
internal static class ExecRefusals
{
    /// <summary>What is wrong with a device and what to do; null if nothing is.</summary>
    /// <param name="profile">The device and its agent.</param>
    /// <param name="prefix">What the configuration has before the names of this agent's parameters.</param>
    public static string? Of(AgentProfile profile, string prefix = "") =>
        (OfAgent(profile, prefix) ?? OfSelection(profile, prefix)) is { } reason
            ? $"Fence device '{profile.Options.Device}': {reason}"
            : OfPlugs(profile, prefix);

    /// <summary>The refusal of an agent by the catalog's reason.</summary>
    public static string ProvesNothing(string agent, string why) => $"{agent} can't prove that a node is stopped: it {why}.";

    private static string? OfAgent(AgentProfile profile, string prefix)
    {
        var (options, traits) = (profile.Options, profile.Traits);
        var agent = options.AgentName;
        if (traits.Refusal is { } why)
        {
            return ProvesNothing(agent, why);
        }

        if (options.DeclaredKind is { } declared && declared != profile.Kind)
        {
            return $"parameter '{prefix}agentKind' contradicts what {agent} is known to do as it is configured. Remove it.";
        }

        if (options.IsObserver && profile.Kind != FenceAgentKind.Power)
        {
            return $"{agent} does not read a machine's power, so it can't be 'verify.agent'. Name an agent that does.";
        }

        if (profile.Switches && !profile.Metadata.CanObserve)
        {
            return $"{agent} has no action 'status', so nothing could show that a node is stopped. Use another agent.";
        }

        if (!options.IsObserver && !profile.Metadata.Offers("off"))
        {
            return $"{agent} has no action 'off'. Use another agent.";
        }

        if (profile.TakesMissingForOff && !options.AllowMissingAsOff)
        {
            return $"{agent} reports a target that its device does not know as off, so its 'off' proves nothing. "
                + "Set 'allowMissingAsOff' to have it checked against the device's list, or use another agent.";
        }

        return traits.HostParameters is [var host, var automatic, ..] && profile.Metadata.Find(host) is not null
            && Array.TrueForAll(traits.HostParameters, name => profile.Settings[name] is null)
            ? $"{agent} must know the hypervisor that runs the machine. Set parameter '{host}' or '{automatic}'."
            : null;
    }

    private static string? OfSelection(AgentProfile profile, string prefix)
    {
        var (options, device) = (profile.Options, profile.Options.Source);
        var isOpen = device.TargetPattern.Length > 0 || device.TargetLabels.Count > 0 || device.TargetsListedByDevice;
        var plugs = profile.PlugsByTarget();
        if (profile.IsOneMachine)
        {
            var cause = profile.Selector is { } name
                ? $"parameter '{prefix}{name}' selects one machine"
                : $"{options.AgentName} drives one machine";
            var remedy = profile.Selector is null ? "" : ", or remove the parameter and map each target with --plug";
            if (isOpen || device.Targets.Count > 1)
            {
                return $"{cause}, which would stand for more than one target. "
                    + $"Configure a device for each, with its one target given by name{remedy}.";
            }

            if (plugs.Values.Any(list => list.Count > 1))
            {
                return $"{cause}, so a target's second plug would not be switched. Configure a device for each supply{remedy}.";
            }
        }

        if (options.Plug is { } plug)
        {
            if (isOpen)
            {
                return $"parameter '{prefix}plug' would stand for every node that the pattern or the labels select. "
                    + "Map each with --plug.";
            }

            if (device.Targets.Count > 0 && !plugs.Values.Any(list => list.SequenceEqual(profile.Split([plug]))))
            {
                return $"parameter '{prefix}plug' is not used, because every target has other plugs. "
                    + "Remove it, or add it to those plugs.";
            }
        }

        if (options.Plugs.FirstOrDefault(entry => !plugs[entry.Key].SequenceEqual(profile.Split(entry.Value))).Key is { } twice)
        {
            return $"parameter '{prefix}hostMap' and --plug name different plugs for {twice}. "
                + "Name all of its plugs in one of them.";
        }

        return plugs.FirstOrDefault(entry => entry.Value.Any(string.IsNullOrWhiteSpace)).Key is { } blank
            ? $"the list of plugs for {blank} has an empty entry. Write it as in 3,4."
            : null;
    }

    private static string? OfPlugs(AgentProfile profile, string prefix)
    {
        var options = profile.Options;
        var source = options.Plugs.Count > 0 ? $"parameter '{prefix}hostMap'"
            : options.Plug is not null ? $"parameter '{prefix}plug'" : "--plug";
        return FencePlugRules.Complaint(options.Source, source, profile.PlugsByTarget());
    }
}
