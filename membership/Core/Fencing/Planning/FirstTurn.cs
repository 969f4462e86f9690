using System.Globalization;

namespace Cluster.Membership;

/// <summary>
/// Which of two nodes that lose each other has the other one switched off first, while the other waits: the one that counts more, so that what matters most goes on. Shared by the two
/// themselves, by the plan that foretells them, and by the quorum calculator. Pure.
/// </summary>
public static class FirstTurn
{
    /// <summary>How much a node counts: the number in its label; 0 where there is none.</summary>
    /// <param name="labels">The node's labels.</param>
    /// <param name="label">The label's name; empty: all count alike.</param>
    public static uint PriorityOf(IReadOnlyDictionary<string, string> labels, string label) =>
        label.Length > 0 && labels.TryGetValue(label, out string? text) && uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out uint priority) ? priority : 0;

    /// <summary>
    /// Whether a node has the first turn against another by the settings alone. Up to release 0.9.0 each node decides that by
    /// itself, so it rests only on what changes rarely.
    /// </summary>
    public static bool IsOf(NodeRecord node, NodeRecord other, QuorumPolicy policy) =>
        Chosen(node, other, policy) ?? node.Id < other.Id;

    /// <summary>Whether a node has the first turn in a schedule: by the operator's choice, or else by the services.</summary>
    public static bool IsOf(NodeRecord node, NodeRecord other, ClusterState state) =>
        Chosen(node, other, state) ?? Greater(ServicesOf(node, state), ServicesOf(other, state)) ?? node.Id < other.Id;

    /// <summary>
    /// Whether the operator has put a node before the other or behind it; null if neither. As in Pacemaker, a delay on the device
    /// that fences a node protects that node.
    /// </summary>
    internal static bool? Chosen(NodeRecord node, NodeRecord other, ClusterState state) =>
        Chosen(node, other, state.Settings.Values.Quorum) ?? Greater(DelayOf(node, state), DelayOf(other, state));

    /// <summary>Whether a node lets its peer go first, whichever is chosen.</summary>
    internal static bool Yields(NodeRecord node, NodeRecord peer, ClusterState state) =>
        (node.Intent == NodeIntent.Drain || (HasSoleCopy(peer, state) && !HasSoleCopy(node, state))) && IsWorking(peer, state);

    internal static bool IsWorking(NodeRecord node, ClusterState state) =>
        node is { Intent: NodeIntent.Serve, State: NodeLifeState.Up } && state.OpenOperation(node.Id, node.Incarnation) is null;

    private static bool? Chosen(NodeRecord node, NodeRecord other, QuorumPolicy policy) =>
        Greater(PriorityOf(node.Labels, policy.TwoNodePriority), PriorityOf(other.Labels, policy.TwoNodePriority))
        ?? Greater(policy.TwoNodeFavoured == node.Id ? 1 : 0, policy.TwoNodeFavoured == other.Id ? 1 : 0);

    private static bool HasSoleCopy(NodeRecord node, ClusterState state) =>
        state.FeatureLevel >= FeatureLevels.Rules && node.Labels.Keys.Any(NodeLabels.IsSoleCopy);

    private static bool? Greater(long own, long others) => own == others ? null : own > others;

    private static int ServicesOf(NodeRecord node, ClusterState state) =>
        state.Groups.Count(group => group.IsService && group.Members.Any(each => each.Member.Node == node.Id));

    /// <summary>The device's own delay, and the whole seconds that its agent is told to sleep.</summary>
    private static long DelayOf(NodeRecord node, ClusterState state)
    {
        if (state.Topology.LevelsOf(node) is not [{ Devices: [var device, ..] } first, ..])
        {
            return 0;
        }

        string? sleep = state.Topology.FindDevice(device)?.Config.Parameters.FirstOrDefault(each => each.Name == "delay")?.Value;
        _ = uint.TryParse(sleep?.TrimEnd('s'), NumberStyles.None, CultureInfo.InvariantCulture, out uint seconds);
        return state.Topology.DelayOf(first, node.Name).LeastMs + (1000L * seconds);
    }
}
