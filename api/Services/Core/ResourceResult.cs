namespace Cluster.Api.Supervision;

/// <summary>The end of a <see cref="ResourceOrder"/>.</summary>
/// <param name="Outcome">How it ended.</param>
/// <param name="Detail">The reason for an operator, in one line and without secrets.</param>
/// <param name="WasCalled">False if the program could not be run, which says nothing of the resource's health.</param>
public sealed record ResourceResult(ResourceOutcome Outcome, string Detail = "", bool WasCalled = true)
{
    /// <summary>What the kernel still has of a resource that a probe has not found; null if nothing.</summary>
    public string? Leftover { get; init; }

    /// <summary>Whether the agent says that the resource runs, but is more likely to fail.</summary>
    public bool IsDegraded { get; init; }

    /// <summary>Whether a unit has passed its check although systemd has restarted it since the last, or is doing so.</summary>
    public bool IsUnsteady { get; init; }

    /// <summary>Whether the node lacks the resource's unit, disk or secret, so that it is stopped and could not start.</summary>
    public bool IsMissing { get; init; }
}

public enum ResourceOutcome
{
    /// <summary>A start or stop has succeeded, or a check has found the resource running.</summary>
    Success,

    /// <summary>A check has found it cleanly stopped.</summary>
    NotRunning,
    Failed,

    /// <summary>The agent is missing, or refuses its parameters or this node.</summary>
    Unusable,
    TimedOut,
}
