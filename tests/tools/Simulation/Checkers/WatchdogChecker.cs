using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>
/// S3: when an incarnation is recorded as self-fenced, its machine has been reset, whether or not a lock holder is left there.
/// An incarnation that never had a valid lease, or left gracefully, holds nothing, so its machine may run on.
/// </summary>
internal sealed class WatchdogChecker(World world, Facts facts) : Checker(world)
{
    private readonly SortedSet<ulong> _leased = [];
    private readonly SortedSet<ulong> _left = [];

    public override string Rule => "S3";

    public override void Stepped(Daemon daemon)
    {
        if (daemon.Core.Incarnation != Incarnation.None && daemon.Core.LeaseDeadline > daemon.Machine.Clock.Now)
        {
            _leased.Add(daemon.Core.Incarnation.Value);
        }
    }

    public override void EventSeen(Daemon at, ClusterEvent clusterEvent, bool first)
    {
        switch (first ? clusterEvent : null)
        {
            case { NodeLeft: { } left }:
                _left.Add(left.Incarnation);
                break;
            case { NodeFenced: { Evidence: Evidence.SelfFenced } fenced }:
                RequireReset(World.MachineOf(fenced.Node), fenced.Incarnation);
                break;
            default:
                break;
        }
    }

    private void RequireReset(Machine machine, ulong incarnation)
    {
        bool mayHold = _leased.Contains(incarnation) && !_left.Contains(incarnation);
        if (mayHold && machine.IsOn && facts.BootOf(incarnation) == machine.Boot)
        {
            Fail($"i{incarnation} of {machine.Name} counts as self-fenced, but the machine has not been reset");
        }
    }
}
