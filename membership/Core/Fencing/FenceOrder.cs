using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>A committed attempt that names this node: the shell runs the agent and reports through
/// <see cref="ClusterNode.AttemptFinished"/>.</summary>
/// <param name="Operation">The operation; 0 in two-node mode, where the intent stands in this node's own log until it is committed afterwards.</param>
/// <param name="Attempt">The attempt's number in it; without an operation, the number of the intent.</param>
/// <param name="Target">The target's name.</param>
/// <param name="Level">Which fencing level to use.</param>
/// <param name="Action">Off (and observe) or on.</param>
/// <param name="Deadline">How long it may take.</param>
public sealed record FenceOrder(
    OperationId Operation,
    uint Attempt,
    string Target,
    int Level,
    AttemptAction Action,
    TimeSpan Deadline)
{
    /// <summary>The replicated devices to use, all of them; empty: those of the level in this daemon's own configuration.</summary>
    public IReadOnlyList<string> Devices { get; init; } = [];

    /// <summary>What is known of the life that is to be stopped; null when nothing is (switching on).</summary>
    public TargetGuard? Guard { get; init; }

    /// <summary>What this level's devices showed while the target was suspect; null if nothing.</summary>
    public StopSign? Sign { get; init; }

    /// <summary>
    /// The target may give the same order against this node once <see cref="Deadline"/> has passed. So a device that is reached
    /// too late to act by then must not get the order (L9).
    /// </summary>
    public bool IsInTurn { get; init; }
}
