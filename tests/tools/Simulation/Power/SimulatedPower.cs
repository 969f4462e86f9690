using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Power;

/// <summary>
/// Carries out fence orders as agents do: reach each switch, act, read the state back, report when all have. Whether the executor still lives when the report
/// is due is another matter; what it set in motion happens all the same.
/// </summary>
internal sealed class SimulatedPower(World world)
{
    private readonly RandomStream _random = world.Stream("power");
    private readonly List<Attempt> _running = [];
    private readonly List<(string Target, string Switch, AttemptAction Action)> _acted = [];

    /// <summary>Machines on which an agent is at work now.</summary>
    public IEnumerable<Machine> Executors
    {
        get
        {
            foreach (Attempt attempt in _running)
            {
                yield return attempt.Executor.Machine;
            }
        }
    }

    /// <summary>Every action of a switch so far, in order.</summary>
    public IReadOnlyList<(string Target, string Switch, AttemptAction Action)> Acted => _acted;

    /// <summary>How many attempts an agent is at work on.</summary>
    public int Running => _running.Count;

    /// <summary>Whether an agent is at work on a machine.</summary>
    public bool IsAtWorkOn(Machine target) => _running.Exists(attempt => attempt.Target == target);

    /// <summary>A daemon tells agents to stop. What they have asked of a switch by then happens all the same.</summary>
    public void Stop(Daemon executor, Predicate<FenceOrder> which)
    {
        foreach (Attempt attempt in _running)
        {
            attempt.IsStopped |= attempt.Executor == executor && which(attempt.Order);
        }
    }

    public void Execute(FenceOrder order, Daemon executor)
    {
        Machine target = world.Machines.First(machine => machine.Name == order.Target);
        if (order.Level == world.Plan.Watchdog?.Level)
        {
            new WatchdogWait(world, order, executor).Begin(_random.LogMs(1, 30));
            return;
        }

        Attempt attempt = new(order, executor, target, executor.Machine.Clock.Now);
        List<Bmc> switches = [.. target.Bmcs.Where(bmc => order.Devices.Count == 0 ? bmc.Level == order.Level : order.Devices.Contains(bmc.Name))];
        attempt.Waiting = switches.Count;

        // Before the cluster has devices, the daemons' files know the same switches, and power is all that they switch.
        attempt.Cuts = order.Devices.Count > 0 && switches.Exists(bmc => bmc.CutsOff);
        attempt.IsAfterCut = attempt.Cuts && order.Action == AttemptAction.SwitchOn && executor.Core.State.FindOperation(order.Operation) is { Kind: not FenceKind.On };
        string how = order.Devices.Count == 0 ? "" : $" by {string.Join(' ', order.Devices)}";
        world.Trace.Line(executor.Machine.Number, $"fence order {order.Operation}.{order.Attempt}: {order.Action} {order.Target} level {order.Level}{how}");
        _running.Add(attempt);
        attempt.Devices = [.. switches.Select(bmc => DeviceView.Of(world, executor, target, bmc, isOfFile: order.Devices.Count == 0))];
        attempt.Unfences = executor.Core.State.FindOperation(order.Operation) is { Kind: FenceKind.On } on ? on.Incarnation : null;
        if (order.Action == AttemptAction.SwitchOff)
        {
            attempt.Trust = new TrustCheck(world, order, executor, attempt.Devices);
            attempt.Trust.Run(_random, refusal => BeginAll(attempt, refusal));
        }
        else
        {
            BeginAll(attempt, "");
        }
    }

    private void BeginAll(Attempt attempt, string refusal)
    {
        foreach (DeviceView device in attempt.Devices)
        {
            if (refusal.Length > 0)
            {
                Answer(attempt, 0, refusal);
            }
            else
            {
                if (device.Bmc.Habits is { Apply: true } habits)
                {
                    habits.Approached();
                }

                Begin(attempt, device.Bmc, _random.LogMs(1, 30));
            }
        }
    }

    /// <summary>The agent starts when its process runs.</summary>
    private void Begin(Attempt attempt, Bmc bmc, long after) => world.After(after, () =>
    {
        if (!attempt.Executor.Alive || attempt.IsStopped)
        {
            _running.Remove(attempt);
            return;
        }

        if (attempt.Executor.Paused || attempt.Executor.Beats == attempt.BeatsAtPause)
        {
            // When the process goes on, its core looks at the clock before its agent has an answer.
            attempt.BeatsAtPause = attempt.Executor.Beats;
            Begin(attempt, bmc, _random.Ms(5, 15));
            return;
        }

        long deadline = SimTime.Of(attempt.Order.Deadline);
        bool isSilent = bmc.Habits is { IsSilent: true };
        bool isTooLate = bmc.Habits is not null && attempt.TimeLeft == 0;
        if (isSilent || isTooLate || (world.Plan.Devices.SharesLinks && !IsReached(attempt, bmc)))
        {
            if (attempt.Executor.Machine.Clock.Now - attempt.StartedAt < attempt.Order.Deadline
                && !(isSilent && bmc.Habits!.HasImpatientAgent))
            {
                Begin(attempt, bmc, _random.LogMs(50, 1_000));
            }
            else
            {
                Answer(attempt, 0, "unreachable");
            }

            return;
        }

        world.Checks.Asking(attempt.Order, attempt.Executor, attempt.Target);
        BmcFault fault = bmc.Fault != BmcFault.Flapping ? bmc.Fault : _random.Chance(0.5) ? BmcFault.None : BmcFault.Unreachable;
        if (attempt.Order.IsInTurn && fault is not (BmcFault.Unreachable or BmcFault.WrongPassword))
        {
            attempt.Executor.Input(now => attempt.IsInTime |= attempt.Executor.Core.OrderReachedDevices(attempt.Order, now));
            if (!attempt.IsInTime)
            {
                Answer(attempt, 0, "unreachable");
                return;
            }

            world.Checks.Reached(attempt.Order, attempt.Executor);
        }

        switch (fault)
        {
            case var _ when attempt.IsAfterCut:
                // It may still run: nothing is switched on that would let it in.
                Answer(attempt, _random.LogMs(1, 30), "");
                break;
            case var _ when IdentityCheck.FindsOtherMachine(attempt.DeviceOf(bmc), attempt.Executor):
                Answer(attempt, _random.LogMs(1, 30), "wrong-target");
                break;
            case var _ when attempt.DeviceOf(bmc).Reached is null || bmc.IsStatusStuckOff:
                // The status says "off" already, and no order changes that.
                ReadBack(attempt, bmc, _random.LogMs(1, 30));
                break;
            case BmcFault.OffUnverified when attempt.Trust is { } trust:
                bmc.IsStatusStuckOff = true;
                trust.OffUnverified(bmc);
                Answer(attempt, _random.LogMs(10, 500), "device");
                break;
            case BmcFault.OffHangs when attempt.Trust is not null:
                bmc.IsStatusStuckOff = true;
                Answer(attempt, deadline, "timed-out");
                break;
            case BmcFault.Unreachable:
                Answer(attempt, Math.Min(deadline, _random.Ms(200, 1_000)), "unreachable");
                break;
            case BmcFault.WrongPassword:
                Answer(attempt, _random.LogMs(1, 30), "authentication");
                break;
            case BmcFault.WrongHost when world.Mutant.TrustsAddresses:
                Act(attempt, bmc, _random.LogMs(2, 60), deadline, isHeard: true, Another(attempt.Target));
                break;
            case BmcFault.WrongHost:
                Answer(attempt, _random.LogMs(1, 30), "wrong-target");
                break;
            case BmcFault.Lying when attempt.Order.Action == AttemptAction.SwitchOff:
                Answer(attempt, Math.Min(deadline, _random.Ms(100, 800)), "still-on");
                break;
            case BmcFault.Crossed when attempt.Order.Action == AttemptAction.SwitchOff:
                Stray(Another(attempt.Target), bmc);
                Answer(attempt, Math.Min(deadline, _random.Ms(100, 800)), "still-on");
                break;
            case BmcFault.Boasting when attempt.Order.Action == AttemptAction.SwitchOff:
                attempt.Unproven = true;
                Answer(attempt, _random.LogMs(1, 30), "");
                break;
            case BmcFault.Slow:
                Act(attempt, bmc, _random.Ms(300, 1.3 * attempt.Order.Deadline.TotalMilliseconds), deadline, isHeard: true);
                break;
            case BmcFault.Late:
                Act(attempt, bmc, (long)(_random.Between(1.5, 1.95) * deadline), deadline, isHeard: false);
                break;
            case BmcFault.BreaksOff:
                Act(attempt, bmc, (long)(_random.Between(1.5, 1.95) * deadline), deadline: _random.LogMs(1, 30), isHeard: false, failure: "unreachable");
                break;
            case BmcFault.Mute:
                Act(attempt, bmc, _random.LogMs(2, 60), deadline, isHeard: false);
                break;
            case BmcFault.None when bmc.Habits?.Refuses(attempt.Order.Action) == true:
                world.Trace.Line(attempt.Target.Number, $"{bmc.Name} refuses the order");
                Answer(attempt, _random.LogMs(1, 30), "device");
                break;
            case BmcFault.None when bmc.Habits is { Apply: true } habits:
                long takes = habits.Takes(attempt.Order.Action, attempt.TimeLeft);
                world.Trace.Line(attempt.Target.Number, $"{bmc.Name} accepts the order, which takes {SimTime.Text(takes)}");
                Act(attempt, bmc, takes, deadline, isHeard: true);
                break;
            default:
                Act(attempt, bmc, _random.LogMs(2, 60), deadline, isHeard: true);
                break;
        }
    });

    private bool IsReached(Attempt attempt, Bmc bmc)
    {
        (uint from, uint to) = (attempt.Executor.Machine.Number, attempt.Target.Number);
        return bmc.Fault != BmcFault.Unreachable && !world.Network.IsCut(from, to) && !world.Network.IsCut(to, from);
    }

    /// <summary>Whether an operation still waits for its target to be off: as the leader knows it, if there is one.</summary>
    private bool IsWanted(FenceOrder order) =>
        order.Operation.Value == 0 || Faults.Victim.Leader(world)?.Daemon?.Core.State.FindOperation(order.Operation) is null or { Phase: FencePhase.SeekingEvidence };

    private Machine Another(Machine target) => world.Members.First(machine => machine != target);

    /// <summary>A machine loses power that nobody meant, and somebody on the site finds it.</summary>
    private void Stray(Machine machine, Bmc bmc) => world.After(_random.LogMs(2, 60), () =>
    {
        machine.PowerOff($"the order to {bmc.Name} reached it");
        world.After(_random.LogMs(20, 8_000), () => machine.PowerOn("by itself"));
    });

    /// <summary>The switch acts after a while, whatever has become of the agent; the agent reads the state back unless its time is over.</summary>
    private void Act(Attempt attempt, Bmc bmc, long after, long deadline, bool isHeard, Machine? instead = null, string failure = "timed-out")
    {
        DeviceView device = attempt.DeviceOf(bmc);
        Machine reached = instead ?? device.Reached!;
        world.After(after, () =>
        {
            _acted.Add((attempt.Target.Name, bmc.Name, attempt.Order.Action));
            world.Checks.PowerActing(attempt.Order, attempt.Executor, instead ?? attempt.Target);
            if (reached != attempt.Target)
            {
                world.Checks.Evidence.Straying(device, reached);
            }

            if (attempt.Unfences is { } incarnation)
            {
                world.Checks.Evidence.Unfenced(device, incarnation.Value);
            }

            string why = $"{attempt.Order.Action} by {attempt.Executor.Machine.Name}, {attempt.Order.Operation}.{attempt.Order.Attempt}";
            if (attempt.Cuts && bmc.CutsOff)
            {
                Action<string> access = attempt.Order.Action == AttemptAction.SwitchOff ? reached.CutOff : reached.LetIn;
                access(why);
            }
            else if (attempt.Order.Action == AttemptAction.SwitchOff)
            {
                bool isLate = attempt.Order.Operation.Value == 0 || !IsWanted(attempt.Order);
                reached.SwitchOff(bmc, why, IsWanted(attempt.Order));
                bool strands = attempt.HasExecutorRebooted || (isLate && attempt.OutlivesTargetAtNonMember);
                if (world.Plan.Quorum.TwoNode && strands && world.Plan.Cell is null)
                {
                    // One of two nodes that has booted, or is no member, waits for its peer, so an operator must act.
                    world.After(SimTime.Seconds(3), () => reached.PowerOn("by hand"));
                }
            }
            else
            {
                reached.SwitchOn(bmc, why);
            }

            if (bmc.Habits is { Apply: true } habits)
            {
                habits.Switched(attempt.Order.Action);
            }

            if (isHeard && after <= deadline)
            {
                ReadBack(attempt, bmc, _random.LogMs(1, 20));
            }
        });
        if (!isHeard || after > deadline)
        {
            Answer(attempt, deadline, failure);
        }
    }

    private void ReadBack(Attempt attempt, Bmc bmc, long after) => world.After(after, () =>
    {
        if (bmc.Habits is { IsSilent: true })
        {
            if (attempt.TimeLeft > 0 && attempt.Executor.Alive)
            {
                ReadBack(attempt, bmc, _random.LogMs(50, 500));
            }
            else
            {
                Answer(attempt, 0, "timed-out");
            }

            return;
        }

        bool on = attempt.DeviceOf(bmc).ReadsOn();
        bool off = attempt.Order.Action == AttemptAction.SwitchOff;

        // Equal: somebody switched it back between action and reading.
        Answer(attempt, 0, off != on ? "" : off ? "still-on" : "device");
    });

    /// <summary>One switch has done its part, or failed; all of them must succeed.</summary>
    private void Answer(Attempt attempt, long after, string failure) => world.After(after, () =>
    {
        attempt.Failure = attempt.Failure.Length > 0 ? attempt.Failure : failure;
        attempt.Waiting--;
        if (attempt.Waiting == 0)
        {
            Report(attempt);
        }
    });

    private void Report(Attempt attempt)
    {
        _running.Remove(attempt);
        if (!attempt.Executor.Alive || attempt.IsStopped)
        {
            return;
        }

        string failure = attempt.Failure;
        bool succeeded = failure.Length == 0;
        bool observedOff = succeeded && !attempt.Unproven && attempt.Order.Action == AttemptAction.SwitchOff;
        if (observedOff && !attempt.Cuts)
        {
            world.Checks.ObservedOff(attempt.Order, attempt.Executor, attempt.Target);
        }

        world.Trace.Line(
            attempt.Executor.Machine.Number,
            $"agent reports {attempt.Order.Operation}.{attempt.Order.Attempt}: {(succeeded ? "done" : failure)}");
        AttemptOutcome outcome = new(
            succeeded,
            !observedOff ? Evidence.None : attempt.Cuts ? Evidence.FabricCut : Evidence.ObservedOff,
            failure,
            observedOff ? world.Checks.Evidence.Claim(attempt.Executor, attempt.Devices) : succeeded ? "done" : $"the simulated switch of {attempt.Target.Name} failed: {failure}",
            attempt.Order.Devices.Count == 0 ? $"bmc-{attempt.Target.Name}-{attempt.Order.Level}" : string.Join('+', attempt.Order.Devices),
            attempt.Executor.Machine.Clock.Now - attempt.StartedAt)
        {
            Uses = attempt.Trust?.UsesAfter(failure) ?? [],
        };
        attempt.Executor.Input(now => attempt.Executor.Core.AttemptFinished(attempt.Order.Operation, attempt.Order.Attempt, outcome, now));
    }
}
