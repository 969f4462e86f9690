using System.Globalization;

namespace Cluster.Membership;

/// <summary>
/// Which of two nodes that lose each other has the other one switched off first, while the other waits: the one that counts more, so that what matters most goes on. Shared by the two
/// themselves, by the plan that foretells them, and by the quorum calculator. Pure.
/// </summary>
/// <remarks>
/// Only what changes rarely may decide here: of two that are cut off from each other in the moment of a change, one may know of it and the other not, and then both have the first turn, or
/// neither has. Hence labels, and not what runs where.
/// </remarks>
public static class FirstTurn
{
    /// <summary>How much a node counts: the number in its label; 0 where there is none.</summary>
    /// <param name="labels">The node's labels.</param>
    /// <param name="label">The label's name; empty: all count alike.</param>
    public static uint PriorityOf(IReadOnlyDictionary<string, string> labels, string label) =>
        label.Length > 0 && labels.TryGetValue(label, out string? text) && uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out uint priority) ? priority : 0;

    /// <summary>Whether a node has the first turn against another.</summary>
    public static bool IsOf(NodeRecord node, NodeRecord other, QuorumPolicy policy)
    {
        uint own = PriorityOf(node.Labels, policy.TwoNodePriority);
        uint others = PriorityOf(other.Labels, policy.TwoNodePriority);
        return own != others ? own > others
            : policy.TwoNodeFavoured == node.Id || (policy.TwoNodeFavoured != other.Id && node.Id < other.Id);
    }
}
