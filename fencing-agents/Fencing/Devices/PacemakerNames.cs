namespace Cluster.Fencing;

/// <summary>Answers the names that agents and their parameters have in Pacemaker with those that they have here.</summary>
internal static class PacemakerNames
{
    private const string Prefix = "pcmk_";

    /// <summary>What to write for an agent's name in Pacemaker; null if it is none.</summary>
    public static string? ForAgent(string agent)
    {
        string? builtIn = agent switch
        {
            "fence_ipmilan" or "fence_ipmilanplus" or "fence_idrac" or "fence_imm" or "external/ipmi" => "ipmi",
            "fence_redfish" => "redfish",
            "fence_sbd" or "external/sbd" => "poison-pill",
            "fence_watchdog" => "watchdog",
            _ => null,
        };
        string? program = agent.StartsWith("fence_", StringComparison.Ordinal) ? $"exec:{agent}"
            : agent.StartsWith("external/", StringComparison.Ordinal) ? $"stonith:{agent}"
            : null;
        return program is null ? null
            : builtIn is null ? $"Write {program} to run that program."
            : $"Write {program} to run that program, or use the built-in agent {builtIn}.";
    }

    /// <summary>What to write for one of Pacemaker's own parameters, which no agent reads; null if it is none.</summary>
    public static string? ForOwnParameter(string name) => !name.StartsWith(Prefix, StringComparison.Ordinal)
        ? null
        : name[Prefix.Length..] switch
        {
            "host_list" => "Name the nodes as the device's targets (--targets n1,n2).",
            "host_map" => "Give each node its plug (--plug n1=1), or with exec write the parameter hostMap.",
            "host_check" => "Name the nodes with --targets, or use --list-from-device for dynamic-list.",
            "host_argument" => "Remove it: an agent gets the target's plug (--plug), or else its name.",
            "delay_base" => "Use --delay, or --delay-of for one node.",
            "delay_max" => "Use --delay-max.",
            "action_limit" => "Use --concurrency.",
            "off_timeout" or "reboot_timeout" => "Use --off-timeout.",
            "on_timeout" => "Use --on-timeout.",
            "monitor_timeout" or "status_timeout" or "list_timeout" => "Use --status-timeout.",
            "reboot_action" => "Use the setting fencing.onDown, which is reboot or off.",
            var rest when rest.EndsWith("_retries", StringComparison.Ordinal) => "Use --tries.",
            _ => "Remove it: it has no counterpart here.",
        };

    /// <summary>The built-in agents' name for a parameter of the <c>fence_*</c> programs; null if it is none.</summary>
    public static string? ForAgentParameter(string name) => name switch
    {
        "ip" or "ipaddr" => "address",
        "ipport" => "port",
        "login" or "username" or "userid" => "user",
        "passwd" => "password",
        "cipher" => "cipherSuite",
        "privlvl" => "privilege",
        _ => null,
    };
}
