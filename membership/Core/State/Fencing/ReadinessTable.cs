using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Whether each node could be fenced now, and by which members. It is derived from nodes and devices, so it is not saved.
/// </summary>
internal sealed class ReadinessTable(
    StateContext context, NodeTable nodes, FenceTopology topology, FencePaths paths, FencePaths filePaths)
{
    private readonly SortedDictionary<NodeId, TargetReadiness> _readiness = [];

    // Whether an entry may depend on how many members there are.
    private bool _countsMembers = true;

    public TargetReadiness Of(NodeId node) => _readiness.GetValueOrDefault(node, TargetReadiness.Unknown);

    /// <summary>
    /// Whether a member's present incarnation has found a level of a target healthy; null when it can't tell yet.
    /// </summary>
    public bool? CanCarryOut(NodeRecord member, FenceLevel level, NodeId target) =>
        level.Devices.Count > 0 ? ReadinessRules.CanCarryOut(member, level, target, paths)
        : HasHealthyFile(member.Id, target) ? true
        : null;

    /// <summary>Has the same effect as renewing all nodes.</summary>
    public void RenewStale()
    {
        if (_countsMembers || CountUp() is not null)
        {
            context.StaleTargets.AddAll();
        }

        _countsMembers = false;
        Renew(context.StaleTargets.Take(nodes));
    }

    public void Renew(IEnumerable<NodeRecord> targets)
    {
        int? up = CountUp();
        _countsMembers |= up is not null;
        foreach (NodeRecord node in targets)
        {
            TargetReadiness readiness = ReadinessRules.Of(node, up, nodes.Find, topology, paths);
            if (readiness == Of(node.Id))
            {
                continue;
            }

            _readiness[node.Id] = readiness;
            context.Emit(new ClusterEvent
            {
                ReadinessChanged = new ReadinessChangedEvent
                {
                    Node = node.Id.Value,
                    Name = node.Name,
                    Readiness = readiness.Readiness,
                    Because = readiness.Because,
                },
            });
        }
    }

    /// <summary>The state was replaced: subscribers hear of changes by the events that came with it.</summary>
    public void Derive()
    {
        _readiness.Clear();
        _countsMembers = true;
        int? up = CountUp();
        foreach (NodeRecord node in nodes.All)
        {
            TargetReadiness readiness = ReadinessRules.Of(node, up, nodes.Find, topology, paths);
            if (readiness != TargetReadiness.Unknown)
            {
                _readiness[node.Id] = readiness;
            }
        }
    }

    public void ForgetReadinessOfTheRemoved()
    {
        foreach (NodeId removed in _readiness.Keys.Where(id => nodes.Find(id) is null).ToArray())
        {
            _readiness.Remove(removed);
        }
    }

    /// <summary>Null if there are so many members that only some of them probe a target.</summary>
    private int? CountUp()
    {
        int up = 0;
        foreach (NodeRecord node in nodes.All)
        {
            if (node.State == NodeLifeState.Up && ProbePlan.Applies(context.FeatureLevel, ++up))
            {
                return null;
            }
        }

        return up;
    }

    /// <summary>The state does not know the levels in a member's file, so any healthy device counts.</summary>
    private bool HasHealthyFile(NodeId member, NodeId target)
    {
        foreach (PathRecord path in filePaths.About(target))
        {
            if (path.Reporter == member && path.State is { Verdict: PathVerdict.PathSound, IsPassive: false })
            {
                return true;
            }
        }

        return false;
    }
}
