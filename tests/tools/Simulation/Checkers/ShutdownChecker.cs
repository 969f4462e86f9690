using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>L3, in worlds that shut down: only a machine that has crashed is fenced.</summary>
internal sealed class ShutdownChecker(World world) : Checker(world)
{
    public override string Rule => "L3";

    /// <summary>The machines that stop and start in good order, by name.</summary>
    public SortedSet<string> Orderly { get; } = new(StringComparer.Ordinal);

    public override void EventSeen(Daemon at, ClusterEvent clusterEvent, bool first)
    {
        if (first && clusterEvent.FenceOpened is { Kind: not FenceKind.On } opened && Orderly.Contains(opened.Name))
        {
            Fail($"{opened.Name} is to be fenced ({opened.Reason}), but it was only shut down");
        }
    }

    public override void Ordered(FenceOrder order, Daemon executor)
    {
        if (order.Action == AttemptAction.SwitchOff && Orderly.Contains(order.Target))
        {
            Fail($"{executor.Machine.Name} has {order.Target} switched off, but it was only shut down");
        }
    }
}
