using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;
using Cluster.Tests.Support.Matrix;

namespace Cluster.Simulation.Checkers;

/// <summary>
/// Two-node mode: one of two voters has the other switched off only if it has met it since it started, goes on alone only when the other was really
/// stopped after that was ordered, and where failures come one at a time never are both switched off by each other.
/// A restart in place is no new start. A node in maintenance may lose its vote unstopped after a long silence, and S1 shows that
/// it loses no entry.
/// </summary>
internal sealed class StandoffChecker(World world) : Checker(world)
{
    private readonly SortedDictionary<string, (bool WasOn, int Boot)> _ordered = new(StringComparer.Ordinal);
    private readonly SortedDictionary<uint, long> _maintainedUntil = [];
    private SortedSet<uint> _voters = [.. world.Plan.Voters.Select(voter => voter.Value)];
    private bool _wasJoint;
    private (Machine Victim, Machine By)? _newest;

    public override string Rule => "two-node";

    public override void Ordered(FenceOrder order, Daemon executor)
    {
        Machine target = World.Machines.First(machine => machine.Name == order.Target);
        if (order.Operation.Value != 0)
        {
            if (order.Action == AttemptAction.SwitchOff)
            {
                _ordered[$"{executor.Machine.Name} {target.Name}"] = (target.IsOn, target.Boot);
            }

            return;
        }

        if (!executor.Remembers(target.Id.Value))
        {
            Fail($"{executor.Machine.Name} has {target.Name} switched off from boot: it has not met it since it started");
        }

        if (executor.IsLeaving && World.Plan.Cell is { Work: Work.Reboot, Fault: FaultKind.Cut or FaultKind.OneWayCut }
            && !_ordered.ContainsKey($"{target.Name} {executor.Machine.Name}"))
        {
            Fail($"{executor.Machine.Name} is stopping, and has {target.Name} switched off before that node has had its turn");
        }

        _ordered[$"{executor.Machine.Name} {target.Name}"] = (target.IsOn, target.Boot);
    }

    public override void PowerActing(FenceOrder order, Daemon executor, Machine target)
    {
        if (order.Action != AttemptAction.SwitchOff || !target.IsOn
            || World.Plan.Class is not (SeedClass.Standoffs or SeedClass.Disturbances))
        {
            return;
        }

        if (_newest is { } newest && newest.Victim == executor.Machine && newest.By == target && !executor.Machine.IsOn)
        {
            Fail($"{target.Name} and {executor.Machine.Name} have each other switched off, and one could live");
        }

        _newest = (target, executor.Machine);
    }

    public override void EventSeen(Daemon at, ClusterEvent clusterEvent, bool first)
    {
        if (first && clusterEvent.NodeChanged is { } node)
        {
            // An end that could not be committed before is committed together with the new voters.
            _maintainedUntil[node.Node] =
                node.Maintenance ? long.MaxValue : Math.Min(_maintainedUntil.GetValueOrDefault(node.Node), World.Now);
        }

        if (!first || clusterEvent.KindCase != ClusterEvent.KindOneofCase.VotersChanged)
        {
            return;
        }

        VotersChangedEvent changed = clusterEvent.VotersChanged;
        if (!_wasJoint && _voters.Count == 2 && changed.Voters.Count == 1 && changed.Outgoing.Count == 0)
        {
            Machine alone = World.MachineOf(changed.Voters[0]);
            Machine other = World.MachineOf(_voters.First(voter => voter != changed.Voters[0]));
            bool wasOrdered = _ordered.TryGetValue($"{alone.Name} {other.Name}", out (bool WasOn, int Boot) then);
            bool isOffByWord = !other.IsOn && at.Core.State.FindNode(other.Id) is { } record && World.Checks.Facts.IsConfirmed(record.Incarnation.Value);
            bool isLeftBehind = at.Core.State.FeatureLevel >= FeatureLevels.Intent && alone.HasOutwaitedPeer
                && _maintainedUntil.GetValueOrDefault(other.Id.Value) >= World.Now;
            if (!isLeftBehind && !isOffByWord && (!wasOrdered || (then.WasOn && other.IsOn && other.Boot == then.Boot)))
            {
                Fail($"{alone.Name} goes on alone, but {other.Name} was not stopped since that was ordered");
            }
        }

        _wasJoint = changed.Outgoing.Count > 0;
        _voters = [.. changed.Voters];
    }
}
