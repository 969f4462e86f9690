using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>What one node's supervisor reports of a service.</summary>
public sealed record ServiceCondition
{
    /// <summary>The state of the service on that node.</summary>
    public required ServicePhase Phase { get; init; }

    /// <summary>The revision of the resources that it has checked.</summary>
    public required ulong Revision { get; init; }

    /// <summary>The round of the node's last claim, or a later revision that it has held; 0 if there is none.</summary>
    public ulong HeldRound { get; init; }

    /// <summary>The round in which the node last gave up on the service; 0 if it never has.</summary>
    public ulong FailedRound { get; init; }

    /// <summary>True from a start until every resource has passed a check; absent otherwise.</summary>
    public bool? Unchecked { get; init; }

    /// <summary>The recent restarts on that node.</summary>
    public int Restarts { get; init; }

    /// <summary>The last failure, while it matters.</summary>
    public string? Problem { get; init; }

    /// <summary>True while an agent reports its running resource as degraded; absent otherwise.</summary>
    public bool? Degraded { get; init; }

    /// <summary>True while a node that had given up tries the service again; absent otherwise.</summary>
    public bool? Retrying { get; init; }

    /// <summary>True once the holder leaves the service alone; absent otherwise.</summary>
    public bool? Unmanaged { get; init; }

    /// <summary>The last restart for which the holder has stopped the service.</summary>
    public ulong? Restarted { get; init; }

    /// <summary>The names of the conditions that the node does not meet; absent if it meets all.</summary>
    public string? Unmet { get; init; }

    /// <summary>True while the interface of an address has no carrier; absent otherwise.</summary>
    public bool? NoCarrier { get; init; }

    /// <summary>True for 30 s after a carrier or a pinged host has returned; absent otherwise.</summary>
    public bool? Settling { get; init; }

    /// <summary>True once a supervisor that holds another service stops for good; absent otherwise.</summary>
    public bool? Leaving { get; init; }

    /// <summary>The log index since which the holder lacks a condition or a carrier.</summary>
    public ulong? UnmetSince { get; init; }

    /// <summary>The holder's <c>unmetSince</c>, if this node has passed all checks since it read that.</summary>
    public ulong? Offer { get; init; }

    /// <summary>The log index at which the holder last asked the other nodes to look for a copy.</summary>
    public ulong? Asks { get; init; }

    /// <summary>The last <c>asks</c> that this node has answered. Absent if its supervisor answers none.</summary>
    public ulong? Looked { get; init; }

    /// <summary>The <c>asks</c> whose answer takes a while; absent otherwise.</summary>
    public ulong? Looking { get; init; }

    /// <summary>True while the node leaves a copy alone; absent otherwise. Such a report outlasts a leave.</summary>
    public bool? Spared { get; init; }

    /// <summary>True while the holder has found nothing running, and may give way to a copy; absent otherwise.</summary>
    public bool? Empty { get; init; }

    /// <summary>The revision whose removed resources do not run on the node, or 0. Absent below feature level 14.</summary>
    public ulong? Cleared { get; init; }

    /// <summary>The last revision whose added resources have run well on the node.</summary>
    public ulong? Proven { get; init; }

    /// <summary>True while it runs, but an added resource does not or a removed one may; absent otherwise.</summary>
    public bool? Incomplete { get; init; }

    /// <summary>The resource whose program, unit or secret a standby lacks; absent if there is none.</summary>
    public string? Unusable { get; init; }
}

/// <summary>The state of a service on one node.</summary>
[JsonConverter(typeof(KebabCaseConverter<ServicePhase>))]
public enum ServicePhase
{
    /// <summary>No resource runs.</summary>
    Stopped,

    /// <summary>A resource may run although the node does not hold the service. The node adopts or stops it.</summary>
    Found,

    /// <summary>The node holds the service, and not all resources run yet.</summary>
    Starting,

    /// <summary>All resources run.</summary>
    Running,

    /// <summary>The node is stopping it.</summary>
    Stopping,

    /// <summary>A stop has failed.</summary>
    Blocked,
}
