namespace Cluster.Fencing;

/// <summary>
/// What is known of a target's machine when an action begins. An agent whose device says what it belongs to compares it in the very session in which it acts: whatever was found
/// before, addresses may have been exchanged since.
/// </summary>
/// <param name="Identities">What the target says of itself (its system's UUID, its serial numbers), in any spelling; empty when it did not say.</param>
/// <param name="FoundAs">What the device said when it was last found to be the target's, as the agent itself put it (<see cref="FenceProbe.SeenIdentity"/>); empty when it was not.</param>
/// <param name="Others">The other nodes that have said what they are: a device that is one of theirs is not the target's.</param>
public sealed record KnownMachine(IReadOnlyList<string> Identities, string FoundAs, IReadOnlyList<FenceNode> Others)
{
    /// <summary>Nothing is known.</summary>
    public static KnownMachine None { get; } = new([], "", []);

    /// <summary>Whether nothing is known that a device's word could be compared with.</summary>
    public bool IsUnknown => Identities.Count == 0 && FoundAs.Length == 0 && Others.Count == 0;
}
