using Cluster.Membership.Protocol;
using Cluster.Simulation.Holders;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>
/// S5 and S3 for the list of nodes: a number stands for one node for ever, and nothing comes of a removed one; a node says farewell, and is removed, only
/// when no process of it is in a group any more.
/// </summary>
internal sealed class NodeListChecker(World world, Facts facts) : Checker(world)
{
    private readonly SortedDictionary<uint, string> _names = new(world.Plan.Nodes.ToDictionary(node => node.Id.Value, node => node.Name));
    private readonly SortedSet<uint> _removed = [];
    private readonly SortedDictionary<uint, ulong> _lives = [];

    public override string Rule => "S5";

    public override void EventSeen(Daemon at, ClusterEvent clusterEvent, bool first)
    {
        if (!first)
        {
            return;
        }

        switch (clusterEvent.KindCase)
        {
            case ClusterEvent.KindOneofCase.NodeAdded:
                NodeAddedEvent added = clusterEvent.NodeAdded;
                if (_removed.Contains(added.Node) || _names.ContainsKey(added.Node) || _names.ContainsValue(added.Name))
                {
                    Fail($"{added.Name} is added as node {added.Node}, which {(_removed.Contains(added.Node) ? "was removed" : "or whose name is another's")}");
                }

                _names.Add(added.Node, added.Name);
                break;
            case ClusterEvent.KindOneofCase.NodeRemoved:
                RequireNoHolders(clusterEvent.NodeRemoved.Node, "is removed");
                _names.Remove(clusterEvent.NodeRemoved.Node);
                _removed.Add(clusterEvent.NodeRemoved.Node);
                break;
            case ClusterEvent.KindOneofCase.NodeUp:
                if (!_names.ContainsKey(clusterEvent.NodeUp.Node))
                {
                    Fail($"node {clusterEvent.NodeUp.Node} comes up, which is not on the list");
                }

                _lives[clusterEvent.NodeUp.Node] = clusterEvent.NodeUp.Incarnation;
                break;
            case ClusterEvent.KindOneofCase.NodeLeft:
                RequireNoHolders(clusterEvent.NodeLeft.Node, "leaves gracefully");
                break;
        }
    }

    private void RequireNoHolders(uint node, string what)
    {
        if (!_lives.TryGetValue(node, out ulong life))
        {
            return;
        }

        foreach (ToyLockHolder process in facts.ProcessesOf(life))
        {
            // One whose join was refused, or is not decided yet, is no member.
            if (process.Alive && process.MemberKnown && !process.Left && !process.HasEnded)
            {
                throw new ViolationException("S3", $"node {node} {what} while {process.Endpoint} is in a group and alive");
            }
        }
    }
}
