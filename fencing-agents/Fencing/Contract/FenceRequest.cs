namespace Cluster.Fencing;

/// <summary>One action on one target.</summary>
/// <param name="Target">The node's name.</param>
/// <param name="Action">What to do.</param>
/// <param name="Deadline">How long the action may take in all, retries included.</param>
public sealed record FenceRequest(string Target, FenceAction Action, TimeSpan Deadline)
{
    /// <summary>What the target is called at the device: one name for each of its supplies. Empty: as the agent's own parameters say, else by the node's name.</summary>
    public IReadOnlyList<string> Plugs { get; init; } = [];

    /// <summary>What is known of a target that stops itself; null when nothing is. Agents that observe what they do need none of it.</summary>
    public SelfFencing? SelfFencing { get; init; }

    /// <summary>What is known of the target's machine. Where the device says that it is another one's, nothing is read or switched (<see cref="FenceFailure.WrongTarget"/>).</summary>
    public KnownMachine Machine { get; init; } = KnownMachine.None;

    /// <summary>Whether a reading of "off" is to find out <see cref="FenceResult.CannotResume"/>, if the agent can.</summary>
    internal bool ChecksResume { get; init; }

    /// <summary>Whether the target is known to have stopped, so that an agent's delay against a fence race is useless.</summary>
    internal bool SkipsDelay { get; init; }

    /// <summary>
    /// An agent that <see cref="FenceAgentDescription.AsksBeforeOrder"/> calls this just before each order to switch off, and
    /// leaves the order out unless the answer is true. Null: every order may go out.
    /// </summary>
    internal Func<Task<bool>>? MayOrder { get; init; }

    /// <summary>The committed fence operation that the action belongs to; 0 if there is none.</summary>
    internal ulong Operation { get; init; }
}
