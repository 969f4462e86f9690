using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <content>Whether each node could be fenced now. Derived from all the rest, so it is not saved.</content>
public sealed partial class ClusterState
{
    private readonly SortedDictionary<NodeId, TargetReadiness> _readiness = [];

    /// <summary>Whether a node could be fenced now, as far as members have probed the ways to do it.</summary>
    public TargetReadiness ReadinessOf(NodeId node) => _readiness.GetValueOrDefault(node, TargetReadiness.Unknown);

    /// <summary>After a command: what depends on it, and what is to be told of it.</summary>
    private void RenewReadiness(Command command)
    {
        switch (command.KindCase)
        {
            case Command.KindOneofCase.NodeJoin or Command.KindOneofCase.NodeDown or Command.KindOneofCase.NodeLeave:
                DropPathsOfTheDead();
                break;
            case Command.KindOneofCase.NodeRemove:
                _paths.Drop(path => FindNode(path.Target) is null || FindNode(path.Reporter) is null);
                Topology.Forget();
                break;
            case Command.KindOneofCase.NodeAdd or Command.KindOneofCase.NodeConfigure:
                Topology.Forget();
                break;
            case Command.KindOneofCase.DeviceConfigure or Command.KindOneofCase.DeviceRemove or Command.KindOneofCase.TopologyConfigure:
                break;
            case Command.KindOneofCase.FeatureRaise when HasTrust:
                break;
            case Command.KindOneofCase.PathReport:
                if (Topology.HasListedTargets)
                {
                    RequireUnfencing();
                }

                RenewReadiness(NamedIn(command.PathReport));
                return;
            default:
                return;
        }

        EndNeedlessUnfencing();
        RequireUnfencing();
        RenewReadiness(_nodes.Values);
    }

    /// <summary>A member that is gone can carry out nothing; its next life finds out anew.</summary>
    private void DropPathsOfTheDead()
    {
        if (!Breaks(MembershipMutations.CountStalePaths))
        {
            _paths.Drop(path => !IsStillUp(path.Reporter, path.Life));
            Topology.ForgetListed();
        }
    }

    private List<NodeRecord> NamedIn(PathReport report)
    {
        SortedSet<string> names = new(report.Paths.Select(path => path.Target), StringComparer.Ordinal);
        return [.. _nodes.Values.Where(node => names.Contains(node.Name))];
    }

    private void RenewReadiness(IEnumerable<NodeRecord> nodes)
    {
        int up = CountUp();
        foreach (NodeRecord node in nodes)
        {
            TargetReadiness readiness = ReadinessRules.Of(node, up, FindNode, Topology, _paths);
            if (readiness == ReadinessOf(node.Id))
            {
                continue;
            }

            _readiness[node.Id] = readiness;
            Emit(new ClusterEvent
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

        ForgetReadinessOfTheRemoved();
    }

    private int CountUp()
    {
        int up = 0;
        foreach (NodeRecord node in _nodes.Values)
        {
            up += node.State == NodeLifeState.Up ? 1 : 0;
        }

        return up;
    }

    private void ForgetReadinessOfTheRemoved()
    {
        foreach (NodeId removed in _readiness.Keys.Where(id => FindNode(id) is null).ToArray())
        {
            _readiness.Remove(removed);
        }
    }

    /// <summary>The state was replaced: subscribers hear of changes by the events that came with it.</summary>
    private void DeriveReadiness()
    {
        _readiness.Clear();
        int up = CountUp();
        foreach (NodeRecord node in _nodes.Values)
        {
            TargetReadiness readiness = ReadinessRules.Of(node, up, FindNode, Topology, _paths);
            if (readiness != TargetReadiness.Unknown)
            {
                _readiness[node.Id] = readiness;
            }
        }
    }
}
