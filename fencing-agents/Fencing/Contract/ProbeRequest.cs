namespace Cluster.Fencing;

/// <summary>A question about one path to one target, without effect on it.</summary>
/// <param name="Target">The node's name.</param>
/// <param name="Deadline">How long it may take.</param>
public sealed record ProbeRequest(string Target, TimeSpan Deadline)
{
    /// <summary>What the target is called at the device; see <see cref="FenceRequest.Plugs"/>.</summary>
    public IReadOnlyList<string> Plugs { get; init; } = [];

    /// <summary>What the target says of itself (its system's UUID, its serial numbers), in any spelling; empty when it is not known.</summary>
    public IReadOnlyList<string> KnownIdentities { get; init; } = [];

    /// <summary>What is known of a target that stops itself; null when nothing is. Agents that observe what they do need none of it.</summary>
    public SelfFencing? SelfFencing { get; init; }

    /// <summary>How long an attempt to switch the target off may take at this device; null when it is not known. What needs longer could not be used.</summary>
    public TimeSpan? OffWithin { get; init; }
}
