using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>The newest fencing drills of each node, and the levels that they proved. The records are shared: read only.</summary>
public sealed class DrillBook
{
    private const int MaxDrillsOfANode = 8;

    private readonly SortedDictionary<ulong, FenceDrill> _drills = [];
    private readonly SortedDictionary<(uint Node, int Level), LevelProof> _proofs = [];

    /// <summary>The drill that is running; there is one at most.</summary>
    public FenceDrill? Running { get; private set; }

    /// <summary>The retained drills, oldest first.</summary>
    public IReadOnlyCollection<FenceDrill> All => _drills.Values;

    /// <summary>The proofs that still hold for a node, by level. Only a daemon can tell if its file has changed.</summary>
    public IEnumerable<LevelProof> ProofsOf(NodeRecord node, FenceTopology topology) =>
        ProofsOf(node.Id.Value).Where(proof => DrillLevels.StillHolds(proof, node, topology));

    /// <summary>The only level that an operation may use; null if it may use all.</summary>
    internal int? LevelFor(FenceOperation operation) =>
        Running is { Phase: DrillPhase.DrillFencing } drill && drill.Operation == operation.Id.Value ? drill.Level.Number : null;

    internal void Add(FenceDrill drill)
    {
        _drills.Add(drill.Id, drill);
        Running = drill.Result == DrillResult.DrillRunning ? drill : Running;
        foreach (FenceDrill old in DrillsOf(drill.Request.Node).SkipLast(MaxDrillsOfANode).ToArray())
        {
            _drills.Remove(old.Id);
        }
    }

    internal void End(DrillResult result)
    {
        Running!.Result = result;
        Running = null;
    }

    internal void Prove(NodeId node, LevelProof proof) => _proofs[(node.Value, proof.Level.Number)] = proof;

    internal void Revoke(NodeId node, int level) => _proofs.Remove((node.Value, level));

    /// <summary>The node was removed from the cluster.</summary>
    internal void Forget(uint node)
    {
        Running = Running?.Request.Node == node ? null : Running;
        foreach (FenceDrill drill in DrillsOf(node).ToArray())
        {
            _drills.Remove(drill.Id);
        }

        foreach (LevelProof proof in ProofsOf(node).ToArray())
        {
            _proofs.Remove((node, proof.Level.Number));
        }
    }

    internal void Save(IEnumerable<SavedNode> nodes)
    {
        if (_drills.Count == 0)
        {
            return;
        }

        Dictionary<uint, SavedNode> byId = nodes.ToDictionary(node => node.Id);
        foreach (FenceDrill drill in _drills.Values)
        {
            byId[drill.Request.Node].Drills.Add(drill);
        }

        foreach (((uint node, _), LevelProof proof) in _proofs)
        {
            byId[node].Proofs.Add(proof);
        }
    }

    internal void Restore(IEnumerable<SavedNode> nodes)
    {
        _drills.Clear();
        _proofs.Clear();
        Running = null;
        foreach (SavedNode node in nodes)
        {
            foreach (FenceDrill drill in node.Drills)
            {
                _drills.Add(drill.Id, drill);
                Running = drill.Result == DrillResult.DrillRunning ? drill : Running;
            }

            foreach (LevelProof proof in node.Proofs)
            {
                Prove(new NodeId(node.Id), proof);
            }
        }
    }

    private IEnumerable<FenceDrill> DrillsOf(uint node) => _drills.Values.Where(drill => drill.Request.Node == node);

    private IEnumerable<LevelProof> ProofsOf(uint node) =>
        _proofs.Where(each => each.Key.Node == node).Select(each => each.Value);
}
