using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>Whether a node could be fenced now.</summary>
/// <param name="Node">Its name.</param>
/// <param name="Readiness">In one word.</param>
/// <param name="Because">In a sentence; absent when it is ready.</param>
/// <param name="Paths">What each member found when it last probed each way, by device and member; of devices in daemons' own files only what the answering node found.</param>
public sealed record FenceReadinessDocument(string Node, FenceReadiness Readiness, string? Because, IReadOnlyList<FencePathDocument> Paths)
{
    /// <summary>Its fencing levels, and when a drill last proved each; absent from a daemon that knows no drills.</summary>
    public IReadOnlyList<FenceLevelProofDocument>? Levels { get; init; }

    /// <summary>Its newest drill; absent if it has had none.</summary>
    public FenceDrillDocument? LastDrill { get; init; }
}

/// <summary>Whether a node could be fenced now.</summary>
[JsonConverter(typeof(KebabCaseConverter<FenceReadiness>))]
public enum FenceReadiness
{
    /// <summary>Nobody has probed it yet, or it is never fenced.</summary>
    Unknown,

    /// <summary>The first level works from two members, or from the only other one.</summary>
    Ready,

    /// <summary>It could be fenced, but not by the first level, or by one member only.</summary>
    Degraded,

    /// <summary>It could not be fenced.</summary>
    NotReady,
}

/// <summary>What a member found when it probed a way to a node.</summary>
public sealed record FencePathDocument
{
    /// <summary>The node that would be fenced.</summary>
    public required string Node { get; init; }

    /// <summary>The device.</summary>
    public required string Device { get; init; }

    /// <summary>The member that probed.</summary>
    public required string From { get; init; }

    /// <summary>Whether it would work.</summary>
    public required bool Sound { get; init; }

    /// <summary>A stable word for what is wrong, as in a fence attempt; absent when nothing is.</summary>
    public string? Failure { get; init; }

    /// <summary>One sentence; absent when there is nothing to say.</summary>
    public string? Detail { get; init; }

    /// <summary>What the device says it belongs to; absent when it does not say.</summary>
    public string? SeenIdentity { get; init; }

    /// <summary>When it was found (UTC).</summary>
    public DateTime? At { get; init; }

    /// <summary>Whether the power state read was on; absent when it was not read, or not by the answering node.</summary>
    public bool? PoweredOn { get; init; }

    /// <summary>How long the probe took, in milliseconds; absent when it was not the answering node's.</summary>
    public long? TookMs { get; init; }
}

/// <summary>Whether the nodes could be fenced now.</summary>
/// <param name="Nodes">All of them, by number.</param>
public sealed record FenceReadinessList(IReadOnlyList<FenceReadinessDocument> Nodes);

/// <summary>What the answering node found when it probed a device just now.</summary>
/// <param name="Device">Its name.</param>
/// <param name="Paths">One for each target that was asked about; empty when an action or a probe was at the device at that moment.</param>
public sealed record FenceProbeDocument(string Device, IReadOnlyList<FencePathDocument> Paths);

/// <summary>The targets that a device says it has.</summary>
/// <param name="Device">Its name.</param>
/// <param name="Targets">In the device's order.</param>
public sealed record FenceTargetListDocument(string Device, IReadOnlyList<FenceListedTarget> Targets);

/// <summary>A target as its device knows it.</summary>
/// <param name="Plug">What it is called at the device.</param>
/// <param name="Alias">Another name that the device knows it by; absent for none.</param>
/// <param name="Node">The node that it is taken for; absent for none.</param>
/// <param name="PoweredOn">Whether it is on; absent when the device does not say.</param>
public sealed record FenceListedTarget(string Plug, string? Alias, string? Node, bool? PoweredOn);
