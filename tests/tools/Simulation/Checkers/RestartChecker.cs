using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Faults;
using Cluster.Simulation.Holders;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>
/// In seeds with one restart at a time. L3: a daemon that is back within its grace costs no node its incarnation or its power,
/// and no living member its membership. L2: one that is not back is declared down soon after the grace.
/// </summary>
internal sealed class RestartChecker(World world, Facts facts) : Checker(world)
{
    // Clock rates, the leader's first look, and the commit.
    private static readonly long s_limit = SimTime.Of(OneRestart.Grace) + SimTime.Seconds(2.5);

    private readonly SortedSet<ulong> _forfeited = [];
    private readonly SortedSet<ulong> _down = [];
    private readonly SortedDictionary<ulong, ToyLockHolder> _members = [];

    public override string Rule => "L3";

    private bool IsOn => World.Plan.Class == SeedClass.Restarts;

    /// <summary>An incarnation may be fenced: its kernel has lost its controller for good.</summary>
    public void Forfeit(Incarnation incarnation) => _forfeited.Add(incarnation.Value);

    /// <summary>A daemon has exited for a restart.</summary>
    /// <param name="daemon">The daemon.</param>
    /// <param name="away">When the next one starts.</param>
    /// <param name="isToBeKept">False if that is too late, or its node is fenced on request.</param>
    public void Exited(Daemon daemon, long away, bool isToBeKept)
    {
        ulong incarnation = daemon.Core.Incarnation.Value;
        if (!isToBeKept)
        {
            _forfeited.Add(incarnation);
        }

        World.After(s_limit, () =>
        {
            if (away > s_limit && !_down.Contains(incarnation))
            {
                throw new ViolationException(
                    "L2", $"{daemon.Machine.Name} is still up, though its daemon has been away for {SimTime.Text(s_limit)}");
            }
        });
    }

    public override void EventSeen(Daemon at, ClusterEvent clusterEvent, bool first)
    {
        switch (first && IsOn ? clusterEvent : null)
        {
            case { NodeDown: { } down }:
                _down.Add(down.Incarnation);
                if (!_forfeited.Contains(down.Incarnation))
                {
                    Fail($"{down.Name} is declared down ({down.Reason}), but daemons only restarted within their grace");
                }

                break;
            case { FenceOpened: { Kind: not FenceKind.On } opened } when !_forfeited.Contains(opened.Incarnation):
                Fail($"{opened.Name} is to be fenced ({opened.Reason}), but daemons only restarted within their grace");
                break;
            case { GroupStart: { Group: not ToyKernel.Group } start }:
                foreach (GroupMemberInfo member in start.Members)
                {
                    _members.TryAdd(member.Member, facts.Process(member.Endpoint));
                }

                break;
            case { GroupStop: { } stop }:
                foreach (ToyLockHolder? process in stop.Departed.Select(_members.GetValueOrDefault))
                {
                    if (process is { Alive: true } && !_forfeited.Contains(process.Incarnation.Value))
                    {
                        Fail($"{process.Endpoint} is out of its group ({stop.Reason}), but it is healthy");
                    }
                }

                break;
        }
    }

    public override void Ordered(FenceOrder order, Daemon executor)
    {
        if (IsOn && order.Operation == default)
        {
            Fail($"{executor.Machine.Name} has its peer {order.Target} switched off, whose daemon only restarts");
        }
    }
}
