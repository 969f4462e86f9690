using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>The admitted nodes, what operators have configured for them, and the numbers of removed nodes.</summary>
internal sealed class NodeTable
{
    private readonly NodeMap<NodeRecord> _nodes = new();
    private readonly Dictionary<string, NodeRecord> _byName = new(StringComparer.Ordinal);
    private readonly SortedSet<NodeId> _removed = [];
    private readonly StateContext _context;

    public NodeTable(StateContext context, IReadOnlyList<ConfiguredNode> initialMembers)
    {
        _context = context;
        foreach (ConfiguredNode node in initialMembers)
        {
            _nodes.Add(node.Id, new NodeRecord(node.Id, node.Name) { IsFounder = true, ConfiguredAddresses = node.Addresses });
            _byName.TryAdd(node.Name, _nodes[node.Id]);
        }
    }

    public NodeRecord this[NodeId id] => _nodes[id];

    public IReadOnlyCollection<NodeRecord> All => _nodes.Values;

    public IReadOnlyList<NodeId> Ids => _nodes.Keys;

    /// <summary>Grows with every change of a node's number, name or addresses, and with every restored state.</summary>
    public ulong PeersVersion { get; private set; }

    public NodeRecord? Find(NodeId id) => _nodes.TryGetValue(id, out NodeRecord? node) ? node : null;

    public NodeRecord? Find(string name) => _byName.GetValueOrDefault(name);

    /// <summary>The nodes that have one of these names, ordered by number.</summary>
    public List<NodeRecord> Named(IEnumerable<string> names) =>
        [.. names.Distinct().Select(Find).OfType<NodeRecord>().OrderBy(node => node.Id)];

    public bool IsRemoved(NodeId id) => _removed.Contains(id);

    public bool IsStillUp(NodeId node, Incarnation incarnation) =>
        Find(node) is { State: NodeLifeState.Up } record && record.Incarnation == incarnation;

    public CommandOutcome RefuseUnknown(uint node) =>
        _context.Refused(
            OutcomeCode.UnknownNode,
            $"no node has the number {node}; "
            + $"the configured nodes are {string.Join(", ", _nodes.Values.Select(each => each.Name))}");

    public NodeId FirstFreeNumber() => new(Ids.Concat(_removed).Select(id => id.Value).DefaultIfEmpty().Max() + 1);

    public void Add(NodeId id, NodeAdd add)
    {
        NodeRecord node = new(id, add.Name)
        {
            ReplicatedAddresses = [.. add.Addresses],
            Votes = (int)Math.Max(add.Votes, 1),
            IsArbiter = add.IsArbiter,
        };
        node.SetLabels(add.Labels);
        _nodes.Add(id, node);
        _byName.TryAdd(node.Name, node);
        PeersVersion++;
        NodeAddedEvent added = new()
        {
            Node = id.Value,
            Name = node.Name,
            Votes = (uint)node.Votes,
            IsArbiter = node.IsArbiter,
            Who = add.Who,
        };
        added.Addresses.AddRange(node.ReplicatedAddresses);
        added.Labels.AddRange(SavedForms.Labels(node));
        _context.Emit(new ClusterEvent { NodeAdded = added });
    }

    public void Remove(NodeRecord node, string who)
    {
        _nodes.Remove(node.Id);
        _byName.Remove(node.Name);
        _removed.Add(node.Id);
        PeersVersion++;
        _context.Emit(new ClusterEvent
        {
            NodeRemoved = new NodeRemovedEvent { Node = node.Id.Value, Name = node.Name, Who = who },
        });
    }

    public void Configure(NodeRecord node, NodeConfigure change)
    {
        SavedNode before = SavedForms.Of(node);
        if (change.Addresses.Count > 0 && !node.ReplicatedAddresses.SequenceEqual(change.Addresses))
        {
            node.ReplicatedAddresses = [.. change.Addresses];
            PeersVersion++;
        }

        node.Votes = change.HasVotes ? (int)change.Votes : node.Votes;
        node.IsMaintained = change.HasMaintenance ? change.Maintenance : node.IsMaintained;
        node.IsDraining = change.HasDraining ? change.Draining : node.IsDraining;
        node.IsShuttingDown &= node.IsDraining;
        node.IsArbiter = change.HasArbiter ? change.Arbiter : node.IsArbiter;
        if (change.SetLabels)
        {
            bool IsMark(Label label) => _context.FeatureLevel >= FeatureLevels.Rules && NodeLabels.IsSoleCopy(label.Key);
            IEnumerable<Label> all = change.Labels.UnionBy(SavedForms.Labels(node).Where(IsMark), label => label.Key);
            node.SetLabels([.. all.Where(label => label.Value.Length > 0 || !IsMark(label))]);
        }

        if (!before.Equals(SavedForms.Of(node)))
        {
            EmitChanged(node, change.Who);
        }
    }

    public void EmitChanged(NodeRecord node, string who)
    {
        NodeChangedEvent changed = new()
        {
            Node = node.Id.Value,
            Name = node.Name,
            Votes = (uint)node.Votes,
            Maintenance = node.IsMaintained,
            Draining = node.IsDraining,
            IsArbiter = node.IsArbiter,
            Who = who,
        };
        changed.Addresses.AddRange(node.ReplicatedAddresses);
        changed.Labels.AddRange(SavedForms.Labels(node));
        _context.Emit(new ClusterEvent { NodeChanged = changed });
    }

    public void Save(SavedState saved) => saved.Nodes.AddRange(_nodes.Values.Select(SavedForms.Of));

    public void SaveRemoved(SavedState saved) => saved.RemovedNodes.AddRange(_removed.Select(id => id.Value));

    public void Restore(SavedState saved)
    {
        if (saved.FeatureLevel < FeatureLevels.Membership)
        {
            RestoreConfiguredNodes(saved);
        }
        else
        {
            RestoreNodes(saved);
        }

        PeersVersion++;
    }

    /// <summary>
    /// The snapshot's list takes the place of every other. A node keeps its record where it keeps its number and name, and what
    /// this node's own configuration says of its addresses.
    /// </summary>
    private void RestoreNodes(SavedState saved)
    {
        Dictionary<NodeId, NodeRecord> before = _nodes.Values.ToDictionary(node => node.Id);
        _nodes.Clear();
        _byName.Clear();
        foreach (SavedNode form in saved.Nodes)
        {
            NodeId id = new(form.Id);
            NodeRecord? known = before.GetValueOrDefault(id);
            NodeRecord node = known?.Name == form.Name ? known : new NodeRecord(id, form.Name);
            SavedForms.Restore(form, node);
            _nodes.Add(id, node);
            _byName.TryAdd(node.Name, node);
        }

        _removed.Clear();
        _removed.UnionWith(saved.RemovedNodes.Select(number => new NodeId(number)));
    }

    /// <summary>
    /// Before <see cref="FeatureLevels.Membership"/> the list of nodes is the configuration's. What the snapshot knows of a node
    /// that is not configured here any more is left out if it is over and done with; else this daemon would silently forget
    /// somebody for whom others wait.
    /// </summary>
    private void RestoreConfiguredNodes(SavedState saved)
    {
        foreach (NodeRecord node in _nodes.Values)
        {
            SavedForms.Restore(new SavedNode { FeatureLevel = FeatureLevels.First, IsFounder = true }, node);
        }

        foreach (SavedNode form in saved.Nodes)
        {
            bool configured = _nodes.TryGetValue(new NodeId(form.Id), out NodeRecord? node);
            if (configured && node!.Name != form.Name)
            {
                throw new InvalidOperationException(
                    $"node {form.Id} is configured as {node.Name}, but the cluster's state knows it as {form.Name}; "
                    + "give all nodes the same configuration");
            }

            if (!configured && (form.State is SavedLifeState.NodeUp or SavedLifeState.NodeDown || IsWaitedFor(form.Id, saved)))
            {
                throw new InvalidOperationException(
                    $"the cluster's state has node {form.Id} ({form.Name}) with an incarnation that has not ended, but it is not "
                    + "configured here; add it to the list of nodes, and take it out again only after it has left or is fenced");
            }

            if (configured)
            {
                SavedForms.Restore(form, node!);
                node!.IsFounder = true;
            }
        }
    }

    private static bool IsWaitedFor(uint node, SavedState saved) =>
        saved.Operations.Any(operation => operation.Node == node && operation.Phase != SavedFencePhase.FenceClosed)
        || saved.Groups.SelectMany(group => group.Departed).Any(departed => departed.Member.Node == node && !departed.Clean);
}
