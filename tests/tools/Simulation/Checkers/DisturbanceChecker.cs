using Cluster.Locks.Mastering;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Holders;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>
/// L5, in seeds with one disturbance at a time. Every machine that the disturbance does not stop keeps its power, its
/// incarnation, its group memberships and its lock spaces. Unless something really ends, no group stops.
/// </summary>
internal sealed class DisturbanceChecker(World world) : Checker(world)
{
    private readonly List<Kept> _kept = [];
    private readonly SortedSet<ulong> _down = [];

    public override string Rule => "L5";

    /// <summary>Whether no machine and no process has ended since <see cref="ProtectAll"/>.</summary>
    private bool IsNothingLost =>
        _kept.Count == World.Members.Count && _kept.TrueForAll(kept => kept.Holders.Count == World.Plan.Groups.Count);

    public bool IsDown(Incarnation incarnation) => _down.Contains(incarnation.Value);

    /// <summary>The cluster is healthy, and is to stay as it is.</summary>
    public void ProtectAll()
    {
        _kept.Clear();
        _kept.AddRange(World.Members.Select(each => new Kept(each, each.Boot, each.Daemon!.Core.Incarnation, [.. each.Holders])));
    }

    /// <summary>A machine is about to fail for real.</summary>
    public void Forfeit(Machine machine) => _kept.RemoveAll(kept => kept.Machine == machine);

    /// <summary>A lock manager is about to exit.</summary>
    public void Forfeit(ToyLockHolder holder) => _kept.ForEach(kept => kept.Holders.Remove(holder));

    /// <summary>Looks at the machines and processes themselves.</summary>
    public void Inspect()
    {
        foreach ((Machine machine, int boot, _, List<ToyLockHolder> holders) in _kept)
        {
            if (!machine.IsOn || machine.Boot != boot)
            {
                Fail($"{machine.Name} has lost its power, but it was healthy");
            }

            if (holders.Find(HasLostLocks) is { } holder)
            {
                Fail($"{holder.Endpoint} has lost its locks, but it was healthy");
            }
        }
    }

    public override void EventSeen(Daemon at, ClusterEvent clusterEvent, bool first)
    {
        switch (first ? clusterEvent : null)
        {
            case { NodeDown: { } down }:
                _down.Add(down.Incarnation);
                RequireForfeited(down.Incarnation, $"is declared down ({down.Reason})");
                break;
            case { FenceOpened: { Kind: not FenceKind.On } opened }:
                RequireForfeited(opened.Incarnation, $"is to be fenced ({opened.Reason})");
                break;
            case { GroupStop: { } stop } when _kept.Count > 0:
                if (IsNothingLost || _kept.Exists(kept => kept.Holders.Exists(each => stop.Departed.Contains(each.Id.Value))))
                {
                    Fail($"group {stop.Group} stops ({stop.Reason}), but that member was healthy");
                }

                break;
        }
    }

    public override void Ordered(FenceOrder order, Daemon executor)
    {
        if (order.Action == AttemptAction.SwitchOff && _kept.Exists(kept => kept.Machine.Name == order.Target))
        {
            Fail($"{executor.Machine.Name} has {order.Target} switched off, but it was healthy");
        }
    }

    private bool HasLostLocks(ToyLockHolder holder) => !holder.Alive || holder.HasEnded
        || World.Checks.LockSpaces.Any(space => space.Find(holder.Id) is { Core.State: LockSpaceState.Ended });

    private void RequireForfeited(ulong incarnation, string what)
    {
        if (_kept.Find(kept => kept.Incarnation.Value == incarnation) is { } healthy)
        {
            Fail($"{healthy.Machine.Name} {what}, but it was healthy");
        }
    }

    private sealed record Kept(Machine Machine, int Boot, Incarnation Incarnation, List<ToyLockHolder> Holders);
}
