namespace Cluster.Membership;

/// <summary>
/// What the core knows of the built-in fence agents. A stored device has only its agent's name to show it, so each agent needs a
/// row here. The agent of a plug-in counts as one that switches power.
/// </summary>
public static class BuiltInAgents
{
    // The programs for switched outlets, blade enclosures and clouds. Any other may talk to a BMC, or to the host of a guest.
    private static readonly string[] s_withOwnPower =
    [
        "fence_apc", "fence_apc_snmp", "fence_cdu", "fence_cyberpower_ssh", "fence_eaton_snmp", "fence_emerson", "fence_eps",
        "fence_ipdu", "fence_lindypdu", "fence_netio", "fence_raritan", "fence_raritan_px3", "fence_tripplite_snmp", "fence_wti",
        "fence_bladecenter", "fence_hpblade", "fence_ibmblade",
        "fence_aliyun", "fence_aws", "fence_azure_arm", "fence_gce", "fence_ibm_powervs", "fence_ibm_vpc",
    ];

    /// <summary>Null for the agent of a plug-in.</summary>
    /// <param name="agent">As in a device's configuration, such as <c>ipmi</c> or <c>exec:fence_scsi</c>.</param>
    public static BuiltInAgent? Find(string? agent) => agent?.Split(':')[0] switch
    {
        "ipmi" or "redfish" or "stonith" => new(FenceMeans.None),
        "exec" => new(FenceMeans.None, MayCutOff: true, HasOwnPower: s_withOwnPower.Contains(agent.Split(':', '/')[^1])),
        "webhook" or "kubernetes" => new(FenceMeans.None, MayCutOff: true),
        "watchdog" => new(FenceMeans.Watchdog, GetsNoRequests: true),
        "poison-pill" => new(FenceMeans.PoisonPill),
        "manual" => new(FenceMeans.Manual, GetsNoRequests: true),
        _ => null,
    };
}

/// <summary>A row of <see cref="BuiltInAgents"/>.</summary>
/// <param name="Means">What its devices always do, other than switching power.</param>
/// <param name="MayCutOff">One of its devices that unfences is a fabric device, unless it is declared to switch power.</param>
/// <param name="GetsNoRequests">There is no device that probes could overload.</param>
/// <param name="HasOwnPower">Its devices still answer when the machine that they switch has lost its power.</param>
public readonly record struct BuiltInAgent(
    FenceMeans Means, bool MayCutOff = false, bool GetsNoRequests = false, bool HasOwnPower = false);
