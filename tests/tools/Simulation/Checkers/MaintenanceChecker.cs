using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>A node in maintenance is never switched off by the cluster's own decision. That devices let it in when it joins switches nothing off.</summary>
internal sealed class MaintenanceChecker(World world) : Checker(world)
{
    private readonly SortedSet<uint> _maintained = [];

    public override string Rule => "maintenance";

    public override void EventSeen(Daemon at, ClusterEvent clusterEvent, bool first)
    {
        if (!first)
        {
            return;
        }

        switch (clusterEvent.KindCase)
        {
            case ClusterEvent.KindOneofCase.NodeChanged when clusterEvent.NodeChanged.Maintenance:
                _maintained.Add(clusterEvent.NodeChanged.Node);
                break;
            case ClusterEvent.KindOneofCase.NodeChanged:
                _maintained.Remove(clusterEvent.NodeChanged.Node);
                break;
            case ClusterEvent.KindOneofCase.NodeRemoved:
                _maintained.Remove(clusterEvent.NodeRemoved.Node);
                break;
        }
    }

    public override void FenceBegan(BegunFence fence)
    {
        if (fence.IsAutomatic && _maintained.Contains(fence.Opened.Node))
        {
            Fail($"the cluster has {fence.Opened.Name} fenced ({fence.Opened.Reason}), which is in maintenance");
        }
    }
}
