using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>What counts of the ways to fence a node was found by a life that is up, and of the device as it is now.</summary>
internal sealed class PathChecker(World world) : Checker(world)
{
    public override string Rule => "readiness";

    public override void EventSeen(Daemon at, ClusterEvent clusterEvent, bool first)
    {
        if (!first || clusterEvent.KindCase is not (ClusterEvent.KindOneofCase.NodeUp or ClusterEvent.KindOneofCase.NodeDown
            or ClusterEvent.KindOneofCase.NodeLeft or ClusterEvent.KindOneofCase.DevicesChanged or ClusterEvent.KindOneofCase.ReadinessChanged))
        {
            return;
        }

        ClusterState state = at.Core.State;
        if (ProbePlan.Applies(state))
        {
            CheckProbers(state);
        }

        foreach (PathRecord path in World.Members.SelectMany(machine => state.PathsTo(machine.Id)))
        {
            if (state.Topology.FindDevice(path.Device) is not { } device || device.Version != path.State.DeviceVersion)
            {
                Fail($"what n{path.Reporter} found of {path.Device} in version {path.State.DeviceVersion} counts, which is not its present one");
            }

            if (state.FindNode(path.Reporter) is not { State: NodeLifeState.Up } reporter || reporter.Incarnation != path.Life)
            {
                Fail($"the report of n{path.Reporter} on {path.Device} counts, but its incarnation {path.Life} is not up");
            }
        }
    }

    /// <summary>Every path has three probers that are members, as far as there are so many.</summary>
    private void CheckProbers(ClusterState state)
    {
        var assignment = ProbeAssignment.Of(state);
        NodeRecord[] members = [.. state.Nodes.Where(node => node.State == NodeLifeState.Up)];
        foreach (NodeRecord target in state.Nodes)
        {
            foreach (string device in state.Topology.LevelsOf(target).SelectMany(level => level.Devices))
            {
                int probers =
                    members.IntersectBy(assignment.ProbersOf(device, target.Id), node => node.Id).Count(node => node != target);
                if (probers < Math.Min(3, members.Count(node => node != target && !node.IsSuspect)))
                {
                    Fail($"only {probers} of {members.Length} members probe {device} for {target.Name}");
                }
            }
        }
    }
}
