using Cluster.Consensus;
using Cluster.Fencing;
using Cluster.Fencing.Watchdog;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Power;

/// <summary>One attempt by the agent that waits for a target's own watchdog, by the executor's clock and the product's own arithmetic.</summary>
internal sealed class WatchdogWait(World world, FenceOrder order, Daemon executor)
{
    // The order came with the step that committed it, or later: what is waited counts from here.
    private readonly MonotonicTime _startedAt = executor.Machine.Clock.Now;

    /// <summary>The agent starts after a moment, when its process runs.</summary>
    public void Begin(long after) => world.After(after, () =>
    {
        if (executor.Paused)
        {
            Begin(after);
        }
        else if (executor.Alive)
        {
            Act();
        }
    });

    private void Act()
    {
        world.Trace.Line(executor.Machine.Number, $"fence order {order.Operation}.{order.Attempt}: {order.Action} {order.Target} by its watchdog");
        if (order.Action == AttemptAction.SwitchOn)
        {
            Report(Evidence.None, "");
        }
        else if (order.Guard is not { SelfFencing.Ticks: > 0 } guard)
        {
            Report(Evidence.None, "configuration");
            AskOperator();
        }
        else if (WaitFor(guard) is var wait && wait > order.Deadline)
        {
            Report(Evidence.None, "configuration");
        }
        else
        {
            Wait(_startedAt + wait);
        }
    }

    private TimeSpan WaitFor(TargetGuard guard) => WatchdogAgent.WaitFor(
        new SelfFencing(guard.Life.Value, guard.SelfFencing, guard.LeaseBound, guard.ClockRateBound)
        {
            LeaseExpiredFor = guard.LeaseExpiredFor,
        },
        WatchdogPlan.Margin,
        world.Mutant.Petting);

    private void Wait(MonotonicTime until)
    {
        SimClock clock = executor.Machine.Clock;
        if (executor.Alive && clock.Now < until)
        {
            world.After(Math.Max(1, clock.ToTrue((until - clock.Now).Ticks * 100)), () => Wait(until));
            return;
        }

        Report(Evidence.SelfFenced, "");
    }

    /// <summary>Nothing but a human can vouch for a life that was over before it could say how it is guarded. At the end of a world one does: switches it off by hand, and says so.</summary>
    private void AskOperator()
    {
        if (!world.Healing || order.Guard is not { } guard)
        {
            return;
        }

        Machine target = world.Machines.First(machine => machine.Name == order.Target);
        target.PowerOff("by hand: nothing else can stop it");
        world.Checks.Facts.Confirmed(guard.Life.Value);
        FenceConfirm word = new() { Node = target.Number, Incarnation = guard.Life.Value, Who = "operator", Note = "switched off by hand" };
        executor.Submit(new Command { FenceConfirm = word }, static _ => { });
    }

    private void Report(Evidence evidence, string failure)
    {
        if (!executor.Alive)
        {
            return;
        }

        AttemptOutcome outcome = new(
            failure.Length == 0,
            evidence,
            failure,
            failure.Length == 0 ? "done" : $"{order.Target} did not announce a watchdog, or takes too long",
            $"watchdog-{order.Target}",
            executor.Machine.Clock.Now - _startedAt);
        world.Trace.Line(executor.Machine.Number, $"agent reports {order.Operation}.{order.Attempt}: {(failure.Length == 0 ? "done" : failure)}");
        executor.Input(now => executor.Core.AttemptFinished(order.Operation, order.Attempt, outcome, now));
    }
}
