using System.Collections.ObjectModel;

namespace Cluster.Fencing;

/// <summary>One attempt: one action on one target with every device of one level.</summary>
/// <param name="Target">The node's name.</param>
/// <param name="Level">The level, one of 1 to 9.</param>
/// <param name="Action">What to do.</param>
/// <param name="Deadline">How long it may take in all, waiting for a busy device included; more than zero.</param>
public sealed record FenceAttempt(string Target, int Level, FenceAction Action, TimeSpan Deadline)
{
    /// <summary>The names of the devices that make the level. Empty: those that say so themselves.</summary>
    public IReadOnlyList<string> Devices { get; init; } = [];

    /// <summary>
    /// Whether the target was cut off before and nobody has seen it stopped: it may run still. Then <see cref="FenceAction.On"/> leaves the devices alone that cut it off.
    /// </summary>
    public bool IsAfterCut { get; init; }

    /// <summary>What is known of a target that stops itself; see <see cref="FenceRequest.SelfFencing"/>.</summary>
    public SelfFencing? SelfFencing { get; init; }

    /// <summary>By device, what is known of the target's machine; see <see cref="FenceRequest.Machine"/>.</summary>
    public IReadOnlyDictionary<string, KnownMachine> Machines { get; init; } = ReadOnlyDictionary<string, KnownMachine>.Empty;

    /// <inheritdoc cref="FenceRequest.SkipsDelay"/>
    internal bool SkipsDelay { get; init; }

    /// <inheritdoc cref="FenceRequest.MayOrder"/>
    internal Func<Task<bool>>? MayOrder { get; init; }

    /// <inheritdoc cref="FenceRequest.Operation"/>
    internal ulong Operation { get; init; }

    /// <summary>The passive devices that have already received the notice of the target's crash kernel.</summary>
    internal IReadOnlyList<string> HeardCrash { get; init; } = [];
}
