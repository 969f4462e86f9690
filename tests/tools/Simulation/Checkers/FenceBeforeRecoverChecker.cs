using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Holders;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>
/// S3: when a group starts, every process of the generations before that is not a member any more is truly dead, or cut off from what it shared, or gave up all and left by its own
/// wish, and none of its clients holds a lock; and where it was lost with its node, the ledger holds evidence as strong as the group demands. Nobody who was cut off, and may still act, gets its access back.
/// </summary>
internal sealed class FenceBeforeRecoverChecker(World world, Facts facts) : Checker(world)
{
    private readonly SortedDictionary<string, List<GroupMemberInfo>> _members = new(StringComparer.Ordinal);
    private readonly SortedDictionary<ulong, ulong> _lostWithLife = [];
    private readonly SortedDictionary<ulong, Evidence> _evidence = [];
    private readonly SortedDictionary<ulong, uint> _nodeOf = [];
    private (ulong Index, ulong Incarnation) _newestDown;

    public override string Rule => "S3";

    public override void EventSeen(Daemon at, ClusterEvent clusterEvent, bool first)
    {
        if (!first)
        {
            return;
        }

        switch (clusterEvent.KindCase)
        {
            case ClusterEvent.KindOneofCase.NodeDown:
                _newestDown = (clusterEvent.Index, clusterEvent.NodeDown.Incarnation);
                break;
            case ClusterEvent.KindOneofCase.NodeFenced:
                NodeFencedEvent fenced = clusterEvent.NodeFenced;
                Evidence known = _evidence.GetValueOrDefault(fenced.Incarnation);
                _evidence[fenced.Incarnation] = fenced.Evidence > known ? fenced.Evidence : known;
                _nodeOf[fenced.Incarnation] = fenced.Node;
                break;
            case ClusterEvent.KindOneofCase.GroupStop when clusterEvent.Index == _newestDown.Index:
                foreach (ulong member in clusterEvent.GroupStop.Departed)
                {
                    _lostWithLife[member] = _newestDown.Incarnation;
                }

                break;
            case ClusterEvent.KindOneofCase.GroupStart:
                Check(clusterEvent.GroupStart);
                break;
        }
    }

    public override void PowerActing(FenceOrder order, Daemon executor, Machine target)
    {
        bool letsIn = order.Action == AttemptAction.SwitchOn && target.IsCutOff && target.Bmcs.Any(bmc => bmc.CutsOff && order.Devices.Contains(bmc.Name));
        foreach (ToyLockHolder holder in letsIn ? target.Holders.Where(each => !facts.IsLeftToItsLease(each)) : [])
        {
            if (holder is { Alive: true, MemberKnown: true, Left: false, HasEnded: false } && _evidence.ContainsKey(holder.Incarnation.Value))
            {
                Fail($"{executor.Machine.Name} unfences {target.Name} by {order.Operation}.{order.Attempt}, where {holder.Endpoint} still runs, whose incarnation {holder.Incarnation} counts as stopped");
            }
        }

        // Whether a holder happens to be left there is luck: the evidence is false from now on.
        foreach ((ulong life, Evidence evidence) in _evidence)
        {
            if (letsIn && evidence == Evidence.FabricCut && _nodeOf[life] == target.Number && target.IsOn && facts.BootOf(life) == target.Boot)
            {
                Fail($"{executor.Machine.Name} unfences {target.Name} by {order.Operation}.{order.Attempt}, which has not rebooted since its incarnation i{life} was recorded as cut off");
            }
        }
    }

    private void Check(GroupStartEvent start)
    {
        List<GroupMemberInfo> gone = [.. start.Departed];
        List<GroupMemberInfo> kept = [.. start.Members];
        foreach (GroupMemberInfo member in _members.GetValueOrDefault(start.Group) ?? [])
        {
            if (World.Plan.HasSessionsIn(start.Group) && start.Unfenced.Any(each => each.Member.Member == member.Member))
            {
                kept.Add(member); // An interim generation gives nothing of it away, which the ledger of locks checks.
            }
            else if (!start.Members.Any(present => present.Member == member.Member)
                && !gone.Any(departed => departed.Member == member.Member))
            {
                gone.Add(member);
            }
        }

        foreach (GroupMemberInfo member in gone)
        {
            if (start.Group == ToyKernel.Group || ServiceNames.IsOwnGroup(start.Group))
            {
                RequireEvidence(start, member);
                continue;
            }

            ToyLockHolder process = facts.Process(member.Endpoint);
            if (facts.IsLeftToItsLease(process))
            {
                continue;
            }

            if (process.Alive && !process.Left && !process.Machine.IsCutOff)
            {
                Fail(
                    $"group {start.Group} starts generation {start.Generation} without m{member.Member} ({member.Endpoint}), which is alive");
            }

            if (process.HoldingClients() is [int client, ..] && !process.Machine.IsCutOff)
            {
                Fail($"group {start.Group} starts generation {start.Generation} while client {client} of {member.Endpoint} holds a lock");
            }

            RequireEvidence(start, member);
        }

        _members[start.Group] = kept;
    }

    private void RequireEvidence(GroupStartEvent start, GroupMemberInfo member)
    {
        if (!_lostWithLife.TryGetValue(member.Member, out ulong life))
        {
            return;
        }

        Evidence demanded = World.Plan.RequiredEvidence(start.Group);
        Evidence found = _evidence.GetValueOrDefault(life);
        if (found < demanded)
        {
            Fail(
                $"group {start.Group} starts generation {start.Generation} without m{member.Member} of {new NodeId(member.Node)} on evidence {found}; it demands {demanded}");
        }
    }
}
