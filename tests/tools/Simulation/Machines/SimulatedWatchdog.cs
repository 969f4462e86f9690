using Cluster.Consensus;
using Cluster.Fencing.Watchdog;
using Cluster.Membership;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Machines;

/// <summary>
/// A timer on a machine that resets it, by the machine's clock and whatever runs or stands still there, and the thread of clusterd that pets it by the product's own rule. That thread
/// may be stopped anywhere, also between looking at the clock and petting. When the process ends without disarming, the kernel closes the device, which pets it once more.
/// </summary>
internal sealed class SimulatedWatchdog(World world, Machine machine, WatchdogPlan plan)
{
    private readonly RandomStream _random = world.Stream($"watchdog {machine.Number}");
    private PettingRule _rule = NewRule(world, plan);
    private SimulatedTimeout _timeout = new(world, plan);
    private MonotonicTime _pettedAt;
    private int _arming;
    private bool _isOpen;

    /// <summary>Whether it ticks.</summary>
    public bool IsArmed { get; private set; }

    /// <summary>What clusterd promises the others.</summary>
    public TimeSpan Guard => SelfFencingTime.Guard(plan.Timeout);

    /// <summary>The present timeout, which follows the tolerance.</summary>
    public TimeSpan Timeout => _timeout.Value;

    /// <summary>The pause that it survives now, with the time for the next lease; zero until the timeout is raised.</summary>
    public TimeSpan Tolerated => Timeout > plan.Timeout && machine.Daemon is { } daemon
        ? Timeout - WatchdogKeeper.MaxLag - daemon.Core.Settings.Timing.Lease
        : TimeSpan.Zero;

    /// <summary>Only the core stands still: the petting thread goes on.</summary>
    public bool CoreIsStuck { get; set; }

    /// <summary>A clusterd starts, and with it the timer.</summary>
    public void Arm(Daemon daemon)
    {
        IsArmed = true;
        _isOpen = true;
        CoreIsStuck = false;
        _arming++;
        _rule = NewRule(world, plan);
        _timeout = new SimulatedTimeout(world, plan);
        Pet();
        Expect(_arming);
        Round(daemon, _arming);
    }

    /// <summary>An orderly end: disarmed when nothing can be held any more.</summary>
    public void Stop(Daemon daemon)
    {
        bool disarms = !daemon.Paused && VitalsOf(daemon).HoldsNothing;
        world.Trace.Line(machine.Number, $"the watchdog {(disarms ? "is disarmed" : "stays armed")}");
        if (disarms)
        {
            PowerCut();
        }
    }

    /// <summary>It does not tick any more.</summary>
    public void PowerCut()
    {
        IsArmed = false;
        _arming++;
    }

    private static PettingRule NewRule(World world, WatchdogPlan plan) => new(plan.Timeout / 2, pills: null, world.Mutant.Petting);

    private static TimeSpan SpanOf(MonotonicTime time) => TimeSpan.FromTicks(time.Nanoseconds / 100);

    private static WatchdogVitals VitalsOf(Daemon daemon) => new(
        daemon.Core.Incarnation != Incarnation.None,
        daemon.Core.LeaseDeadline == MonotonicTime.DistantPast ? null : SpanOf(daemon.Core.LeaseDeadline),
        daemon.LostLife,
        daemon.Beats);

    private void Round(Daemon daemon, int arming)
    {
        if (HasEnded(daemon, arming))
        {
            return;
        }

        long pause = machine.Clock.ToTrue(SimTime.Of(plan.Timeout / 5));
        if (IsStopped(daemon))
        {
            world.After(pause, () => Round(daemon, arming));
            return;
        }

        PetVerdict verdict = _rule.Judge(VitalsOf(daemon), SpanOf(machine.Clock.Now));
        _timeout.Follow(daemon);
        _timeout.Decide(verdict);

        // A thread that is stopped for longer than the timer lets has its healthy machine reset: a fault like others, and over with them.
        bool hasFaults = !world.Healing && world.Plan.Class != SeedClass.Disturbances;
        long late = hasFaults && _random.Chance(0.03) ? _random.LogMs(10, 1_500) : _random.LogMs(0.01, 1);
        if (verdict == PetVerdict.HasLease && plan.HasWorstTiming && !world.Healing)
        {
            world.After(pause, () => PetLateIfLast(daemon, arming, pause));
            return;
        }

        world.After(late, () => Finish(daemon, arming, PettingRule.Allows(verdict), pause));
    }

    /// <summary>If the lease has ended since the decision, the pet comes as late as it can, and so does the end of the process.</summary>
    private void PetLateIfLast(Daemon daemon, int arming, long pause)
    {
        if (arming != _arming || machine.Clock.Now < daemon.Core.LeaseDeadline)
        {
            Finish(daemon, arming, allowed: true, pause);
            return;
        }

        world.After(UntilJustBeforeReset(), () =>
        {
            Finish(daemon, arming, allowed: true, pause);
            DieJustBeforeReset(daemon, arming);
        });
    }

    private void DieJustBeforeReset(Daemon daemon, int arming)
    {
        MonotonicTime lastPet = _pettedAt;
        world.After(UntilJustBeforeReset(), () =>
        {
            if (arming == _arming && daemon.Alive && _pettedAt == lastPet && !machine.Paused)
            {
                machine.CrashProcess(SimTime.Ms(100));
                Close();
            }
        });
    }

    private long UntilJustBeforeReset() =>
        Math.Max(1, machine.Clock.ToTrue(Math.Max(0, (_pettedAt + (Timeout * 0.98) - machine.Clock.Now).Ticks * 100)));

    /// <summary>Whether the petting thread is gone. A process takes a moment to exit, so its device is closed when this notices.</summary>
    private bool HasEnded(Daemon daemon, int arming)
    {
        if (arming == _arming && !daemon.Alive)
        {
            Close();
        }

        return arming != _arming || !daemon.Alive;
    }

    private void Close()
    {
        if (_isOpen)
        {
            _isOpen = false;
            world.Trace.Line(machine.Number, $"the watchdog is closed, which pets it");
            Pet();
        }
    }

    private void Finish(Daemon daemon, int arming, bool allowed, long pause)
    {
        if (HasEnded(daemon, arming))
        {
            return;
        }

        if (IsStopped(daemon))
        {
            // It goes on where it was stopped: the decision stands.
            world.After(_random.LogMs(1, 50), () => Finish(daemon, arming, allowed, pause));
            return;
        }

        if (allowed)
        {
            TimeSpan former = Timeout;
            _timeout.Pet(daemon);
            Pet();
            if (Timeout < former)
            {
                Expect(arming);
            }
        }

        world.After(pause, () => Round(daemon, arming));
    }

    private bool IsStopped(Daemon daemon) => machine.Paused || (daemon.Paused && !CoreIsStuck);

    private void Pet() => _pettedAt = machine.Clock.Now;

    private void Expect(int arming)
    {
        MonotonicTime end = _pettedAt + Timeout;
        if (machine.Clock.Now >= end)
        {
            machine.PowerOff("its watchdog");
            world.After(_random.LogMs(5, 300), () => machine.PowerOn("its watchdog has reset it"));
            return;
        }

        world.After(Math.Max(1, machine.Clock.ToTrue((end - machine.Clock.Now).Ticks * 100)), () =>
        {
            if (arming == _arming)
            {
                Expect(arming);
            }
        });
    }
}
