using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>Wait-for-all: which incarnations have been part of an assembled cluster.</summary>
internal sealed class AssemblyTable(StateContext context, NodeTable nodes)
{
    private readonly SortedSet<ulong> _assembled = [];

    /// <inheritdoc cref="ClusterState.IsAssembled"/>
    public bool IsAssembled(Incarnation incarnation) => _assembled.Contains(incarnation.Value);

    /// <summary>Whether an incarnation is yet to be assembled. One that ended before the last assembly is not.</summary>
    public bool IsSinceAssembly(NodeId node, Incarnation incarnation) =>
        incarnation == Incarnation.None
        || incarnation.Value > _assembled.Max
        || (!IsAssembled(incarnation) && nodes.Find(node) is { State: NodeLifeState.Up } up && up.Incarnation == incarnation);

    /// <summary>
    /// The cluster is assembled, or incarnations join one that is. If none of the incarnations that were part of it is named, all
    /// of them are over: those that are named are a new beginning, and what is known of the others is from before it. One that
    /// was part of it when the leader heard it, and is over by now, was part of it still: that leader has heard the others in the
    /// same tenure. An operator's word that names nobody changes no list: see <see cref="Assembly"/> for what it does.
    /// </summary>
    public CommandOutcome Assemble(ClusterAssemble assemble)
    {
        SortedSet<ulong> up =
            [.. nodes.All.Where(node => node.State == NodeLifeState.Up).Select(node => node.Incarnation.Value)];
        if (context.FeatureLevel >= FeatureLevels.Fencing && assemble.Who.Length > 0 && assemble.Incarnations.Count == 0)
        {
            // Nobody is a member who could be named. Which incarnations belong together is found when the first of them join.
            context.Emit(new ClusterEvent { ClusterAssembled = new ClusterAssembledEvent { Who = assemble.Who } });
            return context.Accepted();
        }

        SortedSet<ulong> named = new(assemble.Incarnations);
        bool wentOn = context.FeatureLevel >= FeatureLevels.Fencing && _assembled.Overlaps(named);
        _assembled.IntersectWith(up);
        named.IntersectWith(up);
        if (named.Count == 0)
        {
            return context.Refused(
                OutcomeCode.Stale, "none of the incarnations to assemble is up; name at least that of the requesting node");
        }

        bool goesOn = wentOn || _assembled.Overlaps(named);
        if (!goesOn)
        {
            _assembled.Clear();
        }

        _assembled.UnionWith(named);
        if (!goesOn)
        {
            context.Emit(new ClusterEvent { ClusterAssembled = new ClusterAssembledEvent { Who = assemble.Who } });
        }

        return context.Accepted();
    }

    public void Forget(Incarnation incarnation) => _assembled.Remove(incarnation.Value);

    public void Save(SavedState saved) => saved.Assembled.AddRange(_assembled);

    public void Restore(SavedState saved)
    {
        _assembled.Clear();
        _assembled.UnionWith(saved.Assembled);
    }
}
