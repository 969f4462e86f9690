using System.Runtime.CompilerServices;
using Cluster.Api.Contract;

namespace Cluster.Api.Server.Cluster;

/// <summary>Finds what a cluster document has about one node without a search, so that a pass over all nodes is linear.</summary>
internal sealed class ClusterIndex
{
    private static readonly ConditionalWeakTable<ClusterDocument, ClusterIndex> s_known = [];

    private readonly Lazy<ILookup<string, NodeDocument>> _nodes;
    private readonly Lazy<ILookup<string, GroupDocument>> _groups;
    private readonly Lazy<ILookup<string?, GroupDocument>> _waiting;
    private readonly ILookup<string, LogStallKind> _stalls;

    private ClusterIndex(IReadOnlyList<NodeDocument> nodes, IReadOnlyList<GroupDocument> groups, LogStallDocument? stall)
    {
        _nodes = new(() => nodes.ToLookup(node => node.Name));
        _groups = new(() => groups
            .SelectMany(group => group.Members.Select(member => member.Node).Distinct(), (group, node) => (group, node))
            .ToLookup(each => each.node, each => each.group));
        _waiting = new(() => groups
            .SelectMany(group => group.Waits ?? [], (group, wait) => (group, wait.Node))
            .ToLookup(each => each.Node, each => each.group));
        _stalls = (stall?.Nodes ?? []).ToLookup(node => node.Node, node => node.Cause);
    }

    /// <summary>It is made once for each document.</summary>
    public static ClusterIndex Of(ClusterDocument view) =>
        s_known.GetValue(view, static each => new(each.Nodes, each.Groups, each.Quorum.Stall));

    public NodeDocument? Node(string name) => _nodes.Value[name].FirstOrDefault();

    /// <summary>The groups with a member on the node.</summary>
    public IEnumerable<GroupDocument> GroupsOn(string node) => _groups.Value[node];

    /// <summary>The groups that wait for the node, once for each wait.</summary>
    public IEnumerable<GroupDocument> WaitingFor(string node) => _waiting.Value[node];

    /// <summary>Why the node's log is stalled; empty if it is not.</summary>
    public IEnumerable<LogStallKind> StallsOf(string node) => _stalls[node];
}
