using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>
/// A healthy cluster stops in any order and with any gaps, and starts with one machine late. No machine is fenced or reset for
/// that (L3), and one that crashes is still fenced (L2).
/// </summary>
internal sealed class ShutdownStory(World world)
{
    private static readonly long s_bound = SimTime.Seconds(90);
    private readonly Stage _stage = new(world);
    private readonly List<Machine> _stopped = [];

    private RandomStream Random => _stage.Random;

    public void Run()
    {
        _stage.Settle();
        List<Machine> order = [.. world.Members.OrderBy(_ => Random.Next())];
        order.ForEach(world.Checks.Disturbances.Forfeit);
        world.Checks.Shutdowns.Orderly.UnionWith(order.Select(each => each.Name));
        int kind = Random.Below(world.Plan is { Watchdog: null, Quorum: { TwoNode: false, WaitForAll: false } } ? 7 : 5);
        if (kind < 5)
        {
            StopAndStart(order, isOrdered: kind == 0, isIdle: kind == 1);
        }
        else
        {
            CrashStranded(order, isAfterRestart: kind == 5);
        }

        _stage.Settle();
    }

    private void StopAndStart(List<Machine> order, bool isOrdered, bool isIdle)
    {
        if (isOrdered)
        {
            _stage.Leader.Submit(new Command { ClusterShutdown = new() { Who = "operator" } }, static _ => { });
            _stage.Expect("L1", "all are to stop", s_bound, () => order.TrueForAll(each => each.Daemon!.Core.IsShuttingDown));
        }
        else if (isIdle)
        {
            Empty(order);
        }

        int maxGapMs = Random.Pick([5, 1_000, 8_000, 25_000, 45_000]);
        List<int> boots = order.ConvertAll(each => each.Boot);
        foreach (Machine machine in order)
        {
            machine.ShutDown(() => _stopped.Add(machine));
            _stage.Wait(Random.Ms(maxGapMs / 5.0, maxGapMs));
        }

        _stage.Expect("L3", "all have stopped cleanly, without a reset", s_bound, () =>
            _stopped.Count == order.Count && boots.SequenceEqual(order.Select(each => each.Boot)));
        Machine late = Random.Chance(0.5) ? order[^1] : Random.Pick(order);
        Start(order.Where(each => each != late));
        _stage.Wait(SimTime.Of(3 * _stage.Settings.Timing.StartupGrace));
        if (!world.Plan.Quorum.TwoNode && (isOrdered || (!isIdle && maxGapMs <= 1_000)))
        {
            _stage.Expect("L1", $"the cluster works without {late.Name}", s_bound, () =>
                Victim.Leader(world)?.Daemon!.Core.State.Groups
                    .All(group => group.Phase == GroupPhase.Ready && group.Members.Count == order.Count - 1) == true);
        }

        late.PowerOn("late");
    }

    /// <summary>A majority leaves by force. Another node fails with its locks, or with none after their return.</summary>
    private void CrashStranded(List<Machine> order, bool isAfterRestart)
    {
        List<Machine> majority = order[..((order.Count / 2) + 1)];
        Machine victim = order[^1];
        Incarnation incarnation = victim.Daemon!.Core.Incarnation;
        Empty(isAfterRestart ? [victim] : []);
        foreach (Machine machine in majority)
        {
            machine.ShutDown(() => _stopped.Add(machine), isForced: true);
            _stage.Expect("L3", $"{machine.Name} has stopped", s_bound, () => _stopped.Contains(machine));
        }

        if (isAfterRestart)
        {
            Start(majority);
            _stage.Wait(SimTime.Seconds(10));
        }

        // Lock managers may end for lack of quorum, and a strict group then has their nodes fenced.
        world.Checks.Shutdowns.Orderly.IntersectWith(majority.Select(each => each.Name));
        victim.Pause(SimTime.Seconds(3_600));
        Start(majority.Where(each => !each.IsOn));
        _stage.Expect("L2", $"{victim.Name}, which hangs, is fenced", s_bound, () =>
        {
            world.Keeper.Tend();
            return Victim.Leader(world)?.Daemon!.Core.State.FindNode(victim.Id)?.Incarnation.Value > incarnation.Value;
        });
    }

    private void Empty(List<Machine> machines)
    {
        machines.ForEach(each => each.StopServices());
        _stage.Expect("L1", "the lock managers have left", s_bound, () => !machines.Exists(each => each.Daemon!.Core.IsInGroup));
    }

    private void Start(IEnumerable<Machine> machines)
    {
        foreach (Machine machine in machines)
        {
            world.After(Random.LogMs(20, 4_000), () => machine.PowerOn("power is back"));
        }
    }
}
