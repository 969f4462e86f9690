using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>Whether a node could be fenced now.</summary>
/// <param name="Node">Its name.</param>
/// <param name="Readiness">Its readiness.</param>
/// <param name="Because">Why it is not ready; absent if it is ready.</param>
/// <param name="Paths">Each member's last probe of each path, by device and member. For devices from configuration files, only the answering node's probes, and for that node those of up to three peers.</param>
public sealed record FenceReadinessDocument(string Node, FenceReadiness Readiness, string? Because, IReadOnlyList<FencePathDocument> Paths)
{
    /// <summary>Its fencing levels, and when a drill last proved each; absent from a daemon that knows no drills.</summary>
    public IReadOnlyList<FenceLevelProofDocument>? Levels { get; init; }

    /// <summary>Its newest drill; absent if it has had none.</summary>
    public FenceDrillDocument? LastDrill { get; init; }

    /// <summary>True without quorum or commits: the readiness is unknown, and the paths are the last known ones.</summary>
    public bool Stale { get; init; }
}

/// <summary>Whether a node could be fenced now.</summary>
[JsonConverter(typeof(KebabCaseConverter<FenceReadiness>))]
public enum FenceReadiness
{
    /// <summary>It has no device or was not probed yet, the probes may be outdated, or it is never fenced.</summary>
    Unknown,

    /// <summary>The first level works from two members, or from the only other one.</summary>
    Ready,

    /// <summary>It could be fenced, but not by the first level, or by one member only.</summary>
    Degraded,

    /// <summary>It could not be fenced, or the others would not take over from it.</summary>
    NotReady,
}

/// <summary>The result of one member's probe of a fence path to a node.</summary>
public sealed record FencePathDocument
{
    /// <summary>The node that would be fenced.</summary>
    public required string Node { get; init; }

    /// <summary>The device.</summary>
    public required string Device { get; init; }

    /// <summary>The member that probed.</summary>
    public required string From { get; init; }

    /// <summary>Whether the path is healthy, so that fencing would work.</summary>
    public required bool Sound { get; init; }

    /// <summary>A stable failure code, as in a fence attempt; absent if nothing is wrong.</summary>
    public string? Failure { get; init; }

    /// <summary>A human-readable sentence; absent if there is nothing to report.</summary>
    public string? Detail { get; init; }

    /// <summary>The machine identity that the device reports; absent if it reports none.</summary>
    public string? SeenIdentity { get; init; }

    /// <summary>When it was found (UTC).</summary>
    public DateTime? At { get; init; }

    /// <summary>Whether the power state read was on; absent when it was not read, or not by the answering node.</summary>
    public bool? PoweredOn { get; init; }

    /// <summary>How long the probe took, in milliseconds; absent when it was not the answering node's.</summary>
    public long? TookMs { get; init; }
}

/// <summary>Whether the nodes could be fenced now.</summary>
/// <param name="Nodes">All nodes, ordered by id.</param>
public sealed record FenceReadinessList(IReadOnlyList<FenceReadinessDocument> Nodes);

/// <summary>The result of a probe that the answering node just ran.</summary>
/// <param name="Device">Its name.</param>
/// <param name="Paths">One for each requested target; empty if the device was busy with an action.</param>
public sealed record FenceProbeDocument(string Device, IReadOnlyList<FencePathDocument> Paths);

/// <summary>The targets that a device reports.</summary>
/// <param name="Device">Its name.</param>
/// <param name="Targets">In the device's order.</param>
public sealed record FenceTargetListDocument(string Device, IReadOnlyList<FenceListedTarget> Targets);

/// <summary>A target as its device knows it.</summary>
/// <param name="Plug">Its name at the device.</param>
/// <param name="Alias">Another name that the device knows it by; absent for none.</param>
/// <param name="Node">The node that it maps to; absent if there is none.</param>
/// <param name="PoweredOn">Whether it is powered on; absent if the device does not report that.</param>
public sealed record FenceListedTarget(string Plug, string? Alias, string? Node, bool? PoweredOn);
