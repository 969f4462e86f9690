using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>No life that must be let in is a member of a group before it was.</summary>
internal sealed class UnfencingChecker(World world) : Checker(world)
{
    private readonly SortedDictionary<ulong, ulong> _lifeOfOperation = [];
    private readonly SortedSet<ulong> _outside = [];

    public override string Rule => "unfencing";

    public override void EventSeen(Daemon at, ClusterEvent clusterEvent, bool first)
    {
        if (!first)
        {
            return;
        }

        switch (clusterEvent.KindCase)
        {
            case ClusterEvent.KindOneofCase.FenceOpened when clusterEvent.FenceOpened is { Kind: FenceKind.On, Requester: "cluster" } opened:
                _lifeOfOperation.Add(opened.Operation, opened.Incarnation);
                if (opened.Incarnation == opened.Operation)
                {
                    // Opened by the join itself. A running member that a changed device unfences stays in its groups.
                    _outside.Add(opened.Incarnation);
                }

                break;
            case ClusterEvent.KindOneofCase.DevicesChanged:
                foreach (Machine machine in World.Members.Where(machine => !NeedsUnfencing(at, machine)))
                {
                    _outside.Remove(at.Core.State.FindNode(machine.Id)?.Incarnation.Value ?? 0);
                }

                break;
            case ClusterEvent.KindOneofCase.FenceClosed when clusterEvent.FenceClosed.Outcome == "unfenced":
                _outside.Remove(_lifeOfOperation.GetValueOrDefault(clusterEvent.FenceClosed.Operation));
                break;
            case ClusterEvent.KindOneofCase.GroupStart:
                foreach (GroupMemberInfo member in clusterEvent.GroupStart.Members)
                {
                    if (_outside.Contains(member.Incarnation))
                    {
                        Fail($"{member.NodeName} is in group {clusterEvent.GroupStart.Group}, but its incarnation i{member.Incarnation} was never unfenced");
                    }
                }

                break;
            default:
                break;
        }
    }

    private static bool NeedsUnfencing(Daemon at, Machine machine) =>
        machine.Bmcs.Any(bmc => at.Core.State.Topology.FindDevice(bmc.Name) is { Config: { UnfencesAtJoin: true, Disabled: false } });
}
