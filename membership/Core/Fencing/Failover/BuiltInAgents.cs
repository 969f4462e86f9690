namespace Cluster.Membership;

/// <summary>
/// What the core knows of the built-in fence agents. A stored device has only its agent's name to show it, so each agent needs a
/// row here. The agent of a plug-in counts as one that switches power.
/// </summary>
public static class BuiltInAgents
{
    /// <summary>Null for the agent of a plug-in.</summary>
    /// <param name="agent">As in a device's configuration, such as <c>ipmi</c> or <c>exec:fence_scsi</c>.</param>
    public static BuiltInAgent? Find(string? agent) => agent?.Split(':')[0] switch
    {
        "ipmi" or "redfish" or "stonith" => new(FenceMeans.None),
        "exec" or "webhook" or "kubernetes" => new(FenceMeans.None, MayCutOff: true),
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
public readonly record struct BuiltInAgent(FenceMeans Means, bool MayCutOff = false, bool GetsNoRequests = false);
