using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>L5, in worlds with kubelets: a machine that still runs its node's boot is switched off only on request.</summary>
internal sealed class KubeletChecker(World world) : Checker(world)
{
    public override string Rule => "L5";

    public override void Ordered(FenceOrder order, Daemon executor)
    {
        ClusterState state = executor.Core.State;
        if (TolerancePlan.HasKubelets(World.Plan)
            && order.Action == AttemptAction.SwitchOff
            && state.FindOperation(order.Operation) is not { IsAskedFor: true }
            && state.FindNode(order.Target) is { } node
            && World.MachineOf(node.Id.Value) is { IsOn: true, Paused: false } target
            && target.BootId == node.BootId)
        {
            Fail($"{executor.Machine.Name} has {order.Target} switched off, but its kubelet runs");
        }
    }
}
