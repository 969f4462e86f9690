using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>S5: a life that ended never comes back, and nothing of it is a member again.</summary>
internal sealed class DeadStaysDeadChecker(World world) : Checker(world)
{
    private readonly SortedDictionary<uint, ulong> _newest = [];
    private readonly SortedSet<uint> _up = [];
    private readonly SortedDictionary<ulong, ulong> _downAt = [];

    public override string Rule => "S5";

    public override void EventSeen(Daemon at, ClusterEvent clusterEvent, bool first)
    {
        if (!first)
        {
            return;
        }

        switch (clusterEvent.KindCase)
        {
            case ClusterEvent.KindOneofCase.NodeUp:
                NodeUpEvent up = clusterEvent.NodeUp;
                ulong before = _newest.GetValueOrDefault(up.Node);
                if (up.Incarnation <= before || _up.Contains(up.Node))
                {
                    Fail($"i{up.Incarnation} of {up.Name} comes up while i{before} {(_up.Contains(up.Node) ? "is up" : "came before")}");
                }

                _newest[up.Node] = up.Incarnation;
                _up.Add(up.Node);
                break;
            case ClusterEvent.KindOneofCase.NodeDown:
                End(clusterEvent.NodeDown.Node, clusterEvent.NodeDown.Incarnation, "goes down");
                _downAt[clusterEvent.NodeDown.Incarnation] = clusterEvent.Index;
                break;
            case ClusterEvent.KindOneofCase.NodeLeft:
                End(clusterEvent.NodeLeft.Node, clusterEvent.NodeLeft.Incarnation, "leaves");
                break;
            case ClusterEvent.KindOneofCase.GroupStart:
                RequireLiving(clusterEvent.GroupStart);
                break;
        }
    }

    public override void Stepped(Daemon daemon)
    {
        if (_downAt.TryGetValue(daemon.Core.Incarnation.Value, out ulong index) && index <= daemon.Core.State.AppliedIndex.Value)
        {
            Fail($"{daemon.Machine.Name} runs as {daemon.Core.Incarnation}, though it has applied the entry that declared it down");
        }
    }

    private void End(uint node, ulong incarnation, string what)
    {
        if (!IsUp(node, incarnation))
        {
            Fail($"i{incarnation} of n{node} {what}, but it is not up");
        }

        _up.Remove(node);
    }

    private bool IsUp(uint node, ulong incarnation) => _up.Contains(node) && _newest[node] == incarnation;

    private void RequireLiving(GroupStartEvent start)
    {
        foreach (GroupMemberInfo member in start.Members)
        {
            if (!IsUp(member.Node, member.Incarnation))
            {
                Fail($"group {start.Group} starts generation {start.Generation} with m{member.Member} of i{member.Incarnation} of {member.NodeName}, which is over");
            }
        }
    }
}
