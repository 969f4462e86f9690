using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>What would be done if a node were fenced now.</summary>
/// <param name="Obstacles">Why nothing would be tried, or what it would wait for first, in words; empty when nothing stands in the way.</param>
/// <param name="IsPossible">Whether there is any level to try.</param>
/// <param name="Steps">The attempts of the first round, in order: each follows only if the one before failed.</param>
/// <param name="Then">By the index of the step that succeeded, what follows it; empty when nothing does.</param>
/// <param name="WaitBefore">How long the first attempt waits at most before its delay: the target's lease must be over.</param>
/// <param name="WorstCase">The longest that the round can take until the node is proven stopped or every level has failed.</param>
/// <param name="Pause">The pause before the second round.</param>
public sealed record FencePlan(
    IReadOnlyList<string> Obstacles,
    bool IsPossible,
    IReadOnlyList<FencePlanStep> Steps,
    IReadOnlyList<FencePlanStep> Then,
    TimeSpan WaitBefore,
    TimeSpan WorstCase,
    TimeSpan Pause)
{
    /// <summary>The target leads now, and one of these leads before anything is done to it; empty when another one leads already.</summary>
    public IReadOnlyList<NodeRecord> NextLeaders { get; init; } = [];

    /// <summary>The target is one of two voters of which either goes on alone: what the other does by itself; null otherwise.</summary>
    public StandoffPlan? Standoff { get; init; }
}

/// <summary>One attempt of a plan.</summary>
/// <param name="Action">What would be ordered.</param>
/// <param name="Level">The level, with its devices.</param>
/// <param name="Executor">The member that would carry it out; null when none could.</param>
/// <param name="DelayLeast">The least delay.</param>
/// <param name="DelayMost">The greatest.</param>
/// <param name="Deadline">How long the devices may take.</param>
/// <param name="IsSound">Whether the executor has found all paths sound; null when it can't tell.</param>
public sealed record FencePlanStep(
    AttemptAction Action, FenceLevel Level, NodeRecord? Executor, TimeSpan DelayLeast, TimeSpan DelayMost, TimeSpan Deadline, bool? IsSound)
{
    /// <summary>Who carries it out instead of <see cref="Executor"/> if another than the first of <see cref="FencePlan.NextLeaders"/> leads then.</summary>
    public IReadOnlyList<NodeRecord> OtherExecutors { get; init; } = [];
}
