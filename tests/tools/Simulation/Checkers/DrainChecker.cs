using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>No lock holder joins a group on an arbiter, nor on a node while it is being drained, except as a successor.</summary>
internal sealed class DrainChecker(World world) : Checker(world)
{
    private readonly SortedDictionary<uint, ulong> _drainingSince = [];
    private readonly SortedSet<uint> _arbiters = [];
    private readonly SortedSet<ulong> _successors = [];
    private readonly SortedSet<ulong> _named = [];

    public override string Rule => "draining";

    public override void EventSeen(Daemon at, ClusterEvent clusterEvent, bool first)
    {
        if (!first)
        {
            return;
        }

        switch (clusterEvent.KindCase)
        {
            case ClusterEvent.KindOneofCase.NodeAdded when clusterEvent.NodeAdded.IsArbiter:
                _arbiters.Add(clusterEvent.NodeAdded.Node);
                break;
            case ClusterEvent.KindOneofCase.NodeRemoved:
                _drainingSince.Remove(clusterEvent.NodeRemoved.Node);
                break;
            case ClusterEvent.KindOneofCase.NodeChanged when clusterEvent.NodeChanged.Draining:
                _drainingSince.TryAdd(clusterEvent.NodeChanged.Node, clusterEvent.Index);
                break;
            case ClusterEvent.KindOneofCase.NodeChanged:
                _drainingSince.Remove(clusterEvent.NodeChanged.Node);
                break;
            case ClusterEvent.KindOneofCase.GroupStart:
                foreach (GroupMemberInfo member in clusterEvent.GroupStart.Members)
                {
                    if (clusterEvent.GroupStart.Departed.Any(gone =>
                        gone.Node == member.Node && gone.Member < member.Member && !_named.Contains(gone.Member)))
                    {
                        _successors.Add(member.Member);
                    }

                    Require(member, clusterEvent.GroupStart.Group);
                }

                _named.UnionWith(clusterEvent.GroupStart.Departed.Select(gone => gone.Member));
                break;
        }
    }

    // A member is named by the index of its join.
    private void Require(GroupMemberInfo member, string group)
    {
        if (_arbiters.Contains(member.Node))
        {
            Fail($"m{member.Member} ({member.Endpoint}) has joined {group} on {member.NodeName}, which is an arbiter");
        }

        if (_drainingSince.TryGetValue(member.Node, out ulong since) && member.Member > since && !_successors.Contains(member.Member))
        {
            Fail($"m{member.Member} ({member.Endpoint}) has joined {group} on {member.NodeName}, which is drained since @{since}");
        }
    }
}
