namespace Cluster.Fencing;

/// <summary>What a plug-in, or one program that a plug-in runs, says of itself.</summary>
/// <param name="Agent">The word that the configuration uses for it; for a program of a family <c>exec:fence_ipmilan</c>.</param>
/// <param name="Summary">One sentence.</param>
/// <param name="Kind">By what means it stops its targets.</param>
/// <param name="Actions">What it can be asked for.</param>
/// <param name="Parameters">What a device sets, in the order in which people should read it.</param>
public sealed record FenceAgentDescription(
    string Agent,
    string Summary,
    FenceAgentKind Kind,
    IReadOnlyList<FenceAction> Actions,
    IReadOnlyList<FenceParameter> Parameters)
{
    /// <summary>Whether it can name the targets that its device knows (<see cref="IFenceAgent.ListAsync"/>).</summary>
    public bool CanList { get; init; }

    /// <summary>Whether a joining node must be let in again by <see cref="FenceAction.On"/> before it may hold anything (<c>automatic</c> in fence-agents' metadata).</summary>
    public bool UnfencesAtJoin { get; init; }

    /// <summary>Whether <see cref="FenceAction.On"/> must be run by the target itself (<c>on_target</c> in fence-agents' metadata).</summary>
    public bool OnRunsOnTarget { get; init; }

    /// <summary>
    /// Whether the device can report "off" before an <see cref="FenceAction.Off"/> has done all its work. If such an action
    /// is interrupted, for example because its executor dies, a later attempt does not accept a target that already reads off.
    /// </summary>
    public bool OffMustFinish { get; init; }

    /// <summary>
    /// What follows when the described device reads off before an order; <see cref="AlreadyOff.Wait"/> by default. An agent
    /// that reports a paused or suspended machine as off must set <see cref="AlreadyOff.Confirm"/>.
    /// </summary>
    public AlreadyOff AlreadyOff { get; init; }

    /// <summary>How long <see cref="FenceAction.Off"/> takes at the described device; null if the agent does not know.</summary>
    public FenceActionTime? OffTime { get; init; }

    /// <summary>How long <see cref="FenceAction.On"/> takes at the described device; null if the agent does not know.</summary>
    public FenceActionTime? OnTime { get; init; }

    /// <summary>
    /// For each target that the described device names or maps, one key for each thing that it switches. Two devices of one agent
    /// with an equal key switch the same thing. Keys are only compared, never shown. Null if the agent does not know.
    /// </summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>>? SwitchedByTarget { get; init; }

    /// <summary>Whether it only waits for a sign from a crashed target, and so can't fence one that hangs or is cut off.</summary>
    public bool IsPassive { get; init; }

    /// <summary>Whether a device may set parameters that are not listed.</summary>
    public bool AcceptsOtherParameters { get; init; }

    /// <summary>Whether it obeys <see cref="FenceRequest.MayOrder"/>.</summary>
    internal bool AsksBeforeOrder { get; init; }
}
