namespace Cluster.Membership;

/// <summary>
/// What one of two voters does by itself when it hears nothing more of the other, be it that the link is cut, or that the other was switched off by an operation whose end needs both to
/// record it: it has the other one switched off by an intent of its own, and with the proof it goes on alone.
/// </summary>
/// <param name="By">The one that does it.</param>
/// <param name="HasFirstTurn">Whether it has the first turn; else the other side has.</param>
/// <param name="Silence">How long it hears nothing before: the other's lease is over, and so is the tolerance.</param>
/// <param name="TurnDelay">How long it waits after that for the other side's turn.</param>
/// <param name="Steps">Its attempts, in order: each follows only if the one before failed.</param>
/// <param name="WorstCase">The longest from the last sign of life of the other until it is proven stopped or every level has failed.</param>
public sealed record StandoffPlan(
    NodeRecord By, bool HasFirstTurn, TimeSpan Silence, TimeSpan TurnDelay, IReadOnlyList<FencePlanStep> Steps, TimeSpan WorstCase);
