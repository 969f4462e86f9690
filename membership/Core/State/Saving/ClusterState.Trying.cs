using Cluster.Consensus;
using Cluster.Membership.Protocol;
using Google.Protobuf;

namespace Cluster.Membership;

/// <content>Trying a command on a copy, so that the state's own rules say what would become of it.</content>
public sealed partial class ClusterState
{
    /// <summary>Takes down the state as it is now. It takes as long as a snapshot of the log does.</summary>
    public StateImage TakeImage() => new(
        [.. Nodes.Select(node => new ConfiguredNode(node.Id, node.Name) { Addresses = node.ConfiguredAddresses })],
        Save(),
        AppliedIndex,
        Configuration,
        _context.Mutations,
        _context.UnderstoodLevel)
    {
        Engine = Engine,
    };

    /// <summary>
    /// Applies a command as if it were the next entry of the log. Only for a state of one's own, which came from a <see cref="StateImage"/>: one that follows the log would
    /// not be that of the other nodes any more.
    /// </summary>
    /// <param name="command">The command; it is not changed.</param>
    /// <param name="atUnixMs">When it is asked for.</param>
    /// <exception cref="InvalidOperationException">This state follows the log.</exception>
    public CommandOutcome Try(Command command, long atUnixMs)
    {
        Invariant.Check(IsCopy, "commands are tried on a copy of the state only");
        Command tried = command.Clone();
        tried.AtUnixMs = atUnixMs;
        tried.Request = 0;
        tried.RequiredLevel = Math.Max(tried.RequiredLevel, FeatureLevels.NeededBy(tried));
        return Apply(new LogEntry(AppliedIndex.Next, Term.Zero, EntryKind.Command, tried.ToByteArray()), [])!.Value.Outcome;
    }

    /// <summary>True of a state that was made of an image and follows no log.</summary>
    internal bool IsCopy { get; init; }
}
