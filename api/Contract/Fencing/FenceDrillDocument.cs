using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>One fencing drill.</summary>
public sealed record FenceDrillDocument
{
    /// <summary>The log index that opened it.</summary>
    public required ulong Id { get; init; }

    /// <summary>Where it can be followed, on any node.</summary>
    public required string Url { get; init; }

    /// <summary>The node that is fenced.</summary>
    public required string Node { get; init; }

    /// <summary>The level that is to be proven.</summary>
    public required int Level { get; init; }

    /// <summary>The devices of that level.</summary>
    public required IReadOnlyList<string> Devices { get; init; }

    /// <summary>Who asked.</summary>
    public required string Requester { get; init; }

    /// <summary>Whether it runs, has passed or has failed.</summary>
    public required FenceDrillState State { get; init; }

    /// <summary>The present phase; after a failure, the phase that failed.</summary>
    public required FenceDrillPhase Phase { get; init; }

    /// <summary>The id of its fence operation; absent until the node is drained.</summary>
    public ulong? Operation { get; init; }

    /// <summary>What the level observed.</summary>
    public required Evidence Evidence { get; init; }

    /// <summary>Why it failed; absent otherwise.</summary>
    public string? Cause { get; init; }

    /// <summary>What to do about the failure; absent otherwise.</summary>
    public string? Remedy { get; init; }

    /// <summary>What has happened so far, in order.</summary>
    public required IReadOnlyList<FenceDrillStep> Steps { get; init; }
}

/// <summary>One step of a drill.</summary>
/// <param name="At">When (UTC).</param>
/// <param name="Text">What happened.</param>
public sealed record FenceDrillStep(DateTime At, string Text);

/// <summary>Whether a drill runs, has passed or has failed.</summary>
[JsonConverter(typeof(KebabCaseConverter<FenceDrillState>))]
public enum FenceDrillState
{
    /// <summary>It has not ended.</summary>
    Running,

    /// <summary>The level is proven.</summary>
    Passed,

    /// <summary>The level is not proven.</summary>
    Failed,
}

/// <summary>The phases of a drill, in order.</summary>
[JsonConverter(typeof(KebabCaseConverter<FenceDrillPhase>))]
public enum FenceDrillPhase
{
    /// <summary>Lock managers leave the node.</summary>
    Draining,

    /// <summary>The node is fenced through the chosen level.</summary>
    Fencing,

    /// <summary>The leader checks that every other node still answers.</summary>
    Checking,

    /// <summary>The node is to rejoin from a new boot.</summary>
    Rejoining,
}

/// <summary>One fencing level of a node, and when a drill last proved it.</summary>
/// <param name="Level">Its number.</param>
/// <param name="Devices">Its devices.</param>
/// <param name="ProvenAt">When (UTC); absent if never, or if its devices have changed or were disproved since.</param>
public sealed record FenceLevelProofDocument(int Level, IReadOnlyList<string> Devices, DateTime? ProvenAt);
