using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>One attempt of a fence operation.</summary>
public sealed record FenceAttemptDocument
{
    /// <summary>Its number in the operation, from 1.</summary>
    public required uint Number { get; init; }

    /// <summary>The node that runs the agents.</summary>
    public required string Executor { get; init; }

    /// <summary>The fencing level.</summary>
    public required int Level { get; init; }

    /// <summary>The action ordered.</summary>
    public required FenceAttemptAction Action { get; init; }

    /// <summary>All devices that were ordered to act; empty for a level from the executor's configuration file.</summary>
    public IReadOnlyList<string> Devices { get; init; } = [];

    /// <summary>The executor's delay before the action, in milliseconds, as the leader chose it.</summary>
    public long DelayMs { get; init; }

    /// <summary>Its state.</summary>
    public required FenceAttemptState State { get; init; }

    /// <summary>What it observed.</summary>
    public required Evidence Evidence { get; init; }

    /// <summary>
    /// A stable failure code: <c>unreachable</c>, <c>authentication</c>, <c>privilege</c>, <c>still-on</c>, <c>timed-out</c>,
    /// <c>configuration</c>, <c>device</c>, <c>wrong-target</c>, <c>needs-human</c>, <c>plug-in-fault</c> (the plug-in itself
    /// failed), <c>unbound</c>, <c>not-enforced</c> (a shared disk has no reservation)
    /// or <c>unknown</c> (no node was left to report); absent if it did not fail.
    /// </summary>
    public string? Failure { get; init; }

    /// <summary>A human-readable sentence; absent while it runs.</summary>
    public string? Detail { get; init; }

    /// <summary>The devices used; absent while it runs.</summary>
    public string? Device { get; init; }

    /// <summary>When it was started (UTC).</summary>
    public required DateTime StartedAt { get; init; }

    /// <summary>How long it took, in milliseconds, as the executor measured; absent while it runs.</summary>
    public long? TookMs { get; init; }
}

/// <summary>The action of a fence attempt.</summary>
[JsonConverter(typeof(KebabCaseConverter<FenceAttemptAction>))]
public enum FenceAttemptAction
{
    /// <summary>Switch off, and observe that it is off.</summary>
    Off,

    /// <summary>Switch on.</summary>
    On,
}

/// <summary>The state of a fence attempt.</summary>
[JsonConverter(typeof(KebabCaseConverter<FenceAttemptState>))]
public enum FenceAttemptState
{
    /// <summary>Under way.</summary>
    Running,

    /// <summary>It had its effect, and that was observed.</summary>
    Succeeded,

    /// <summary>It failed, or its outcome is not known.</summary>
    Failed,
}
