using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <content>Wait-for-all: which lives have been part of an assembled cluster.</content>
public sealed partial class ClusterState
{
    private readonly SortedSet<ulong> _assembled = [];

    /// <summary>
    /// Whether a life has been part of the cluster since it was last assembled. As long as one such life goes on, the cluster was never wholly down, and need not be
    /// assembled again.
    /// </summary>
    public bool IsAssembled(Incarnation incarnation) => _assembled.Contains(incarnation.Value);

    /// <summary>Whether an incarnation is yet to be assembled. One that ended before the last assembly is not.</summary>
    internal bool IsSinceAssembly(NodeId node, Incarnation incarnation) =>
        incarnation == Incarnation.None
        || incarnation.Value > _assembled.Max
        || (!IsAssembled(incarnation) && FindNode(node) is { State: NodeLifeState.Up } up && up.Incarnation == incarnation);

    /// <summary>
    /// The cluster is assembled, or lives join one that is. If none of the lives that were part of it is named, all of them are over: those that are named are a new
    /// beginning, and what is known of the others is from before it. One that was part of it when the leader heard it, and is over by now, was part of it still: that leader has
    /// heard the others in the same tenure. An operator's word that names nobody changes no list: see <see cref="Assembly"/> for what it does.
    /// </summary>
    private CommandOutcome ApplyAssemble(ClusterAssemble assemble)
    {
        SortedSet<ulong> up = [];
        foreach (NodeRecord node in _nodes.Values)
        {
            if (node.State == NodeLifeState.Up)
            {
                up.Add(node.Incarnation.Value);
            }
        }

        if (FeatureLevel >= FeatureLevels.Fencing && assemble.Who.Length > 0 && assemble.Incarnations.Count == 0)
        {
            // Nobody is a member who could be named. Which lives belong together is found when the first of them join.
            Emit(new ClusterEvent { ClusterAssembled = new ClusterAssembledEvent { Who = assemble.Who } });
            return Accepted();
        }

        SortedSet<ulong> named = new(assemble.Incarnations);
        bool wentOn = FeatureLevel >= FeatureLevels.Fencing && _assembled.Overlaps(named);
        _assembled.IntersectWith(up);
        named.IntersectWith(up);
        if (named.Count == 0)
        {
            return Refused(OutcomeCode.Stale, "none of the incarnations to assemble is up; name at least that of the requesting node");
        }

        bool goesOn = wentOn || _assembled.Overlaps(named);
        if (!goesOn)
        {
            _assembled.Clear();
        }

        _assembled.UnionWith(named);
        if (!goesOn)
        {
            Emit(new ClusterEvent { ClusterAssembled = new ClusterAssembledEvent { Who = assemble.Who } });
        }

        return Accepted();
    }
}
