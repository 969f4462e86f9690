namespace Cluster.Api.Contract;

/// <summary>The exact plan for fencing a node now, as the answering node sees the cluster. Nothing is changed.</summary>
public sealed record FencePlanDocument
{
    /// <summary>The node.</summary>
    public required string Node { get; init; }

    /// <summary>What the operation would do.</summary>
    public required FenceKind Kind { get; init; }

    /// <summary>Whether anything would be tried at all.</summary>
    public required bool Possible { get; init; }

    /// <summary>Why nothing would be tried, or what the operation would wait for first; empty if there is no obstacle.</summary>
    public required IReadOnlyList<string> Obstacles { get; init; }

    /// <summary>The attempts of one round, in order; each runs only if the previous one failed. After the last, the round restarts after a pause.</summary>
    public required IReadOnlyList<FencePlanStep> Steps { get; init; }

    /// <summary>For each step, what follows if it succeeds: powering on through the same devices; empty if nothing follows.</summary>
    public required IReadOnlyList<FencePlanStep> Then { get; init; }

    /// <summary>If the node is the leader: leadership moves to one of these before it is fenced. Empty if another node is the leader.</summary>
    public IReadOnlyList<string> NextLeaders { get; init; } = [];

    /// <summary>In two-node mode, the fence race: what the peer does automatically once it loses contact with the node; absent otherwise.</summary>
    public FenceStandoffPlan? Standoff { get; init; }

    /// <summary>
    /// The maximum wait before the first attempt's delay, in milliseconds: the node's lease must expire first, and if it is the
    /// leader, another must be elected.
    /// </summary>
    public long WaitBeforeMs { get; init; }

    /// <summary>
    /// The silence, in milliseconds, after which the cluster would fence the node without an order and without proof that it has
    /// stopped: the tolerance, or the lease if that is longer. Absent if it is not up, is in maintenance, or is to be powered on.
    /// </summary>
    public long? AutomaticAfterMs { get; init; }

    /// <summary>The maximum duration of one round, until the node is proven stopped or every level has failed, in milliseconds.</summary>
    public required long WorstCaseMs { get; init; }

    /// <summary>The pause before the second round, in milliseconds.</summary>
    public required long PauseMs { get; init; }

    /// <summary>Whether the node could be fenced, according to the probes.</summary>
    public required FenceReadiness Readiness { get; init; }

    /// <summary>The problem that the probes found; absent if there is none.</summary>
    public string? Because { get; init; }
}

/// <summary>One attempt of a plan.</summary>
/// <param name="Action">What would be ordered.</param>
/// <param name="Level">The fencing level.</param>
/// <param name="Devices">Used in parallel; all must succeed. For a level from the daemons' configuration files: the answering node's devices.</param>
/// <param name="Executor">The member that would run the agents; absent when no member could.</param>
/// <param name="DelayMinMs">The minimum delay before the action.</param>
/// <param name="DelayMaxMs">The maximum delay; the leader picks a random value between the two.</param>
/// <param name="DeadlineMs">How long the devices may take, tries included.</param>
/// <param name="Sound">Whether the executor found all paths healthy; absent if it has not probed them.</param>
public sealed record FencePlanStep(
    FenceAttemptAction Action,
    int Level,
    IReadOnlyList<string> Devices,
    string? Executor,
    long DelayMinMs,
    long DelayMaxMs,
    long DeadlineMs,
    bool? Sound)
{
    /// <summary>Who runs the agents instead if the new leader is not the first of the next leaders.</summary>
    public IReadOnlyList<string> OtherExecutors { get; init; } = [];
}

/// <summary>
/// The fence race of two nodes: what one does automatically when it loses contact with its peer, because the link is cut, the
/// peer hangs, or the peer was just powered off and no majority is left to record that. With proof that the peer is stopped, it
/// continues alone.
/// </summary>
/// <param name="By">The node that does it.</param>
/// <param name="FirstTurn">Whether it has the first turn; else it waits for the other side's.</param>
/// <param name="SilenceMs">How long the peer must be silent first, in milliseconds.</param>
/// <param name="TurnDelayMs">How long it then waits for the other side's turn.</param>
/// <param name="Steps">Its attempts, in order.</param>
/// <param name="WorstCaseMs">The maximum time from the last contact until the peer is proven stopped or every level has failed.</param>
public sealed record FenceStandoffPlan(string By, bool FirstTurn, long SilenceMs, long TurnDelayMs, IReadOnlyList<FencePlanStep> Steps, long WorstCaseMs);
