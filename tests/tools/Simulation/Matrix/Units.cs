using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Matrix;

/// <summary>The service manager of one boot, as the packaged units set it up, and the daemon's orderly stop.</summary>
internal sealed class Units
{
    public const double TickSeconds = 0.2;
    public const double WatchdogSeconds = 30;

    private readonly World _world;
    private readonly Machine _machine;
    private IEnumerator<(double Seconds, Func<bool> IsOver)>? _stop;
    private long _diskTestAt;
    private double _waited;
    private double _daemonHung;

    public Units(World world, Machine machine)
    {
        (_world, _machine) = (world, machine);
        Lockd = new LockdUnit(world, machine);
        Supervisor = new SupervisorUnit(world, machine);
        BootedAt = world.Now;
        world.After(0, Tick);
    }

    public LockdUnit Lockd { get; }

    public SupervisorUnit Supervisor { get; }

    public long BootedAt { get; }

    /// <summary>True from the beginning of a stop until the next boot.</summary>
    public bool IsStopping => _stop is not null;

    public bool HasStopped { get; private set; }

    /// <summary>As <c>systemctl stop clusterd</c>.</summary>
    public void Stop()
    {
        if (_stop is null)
        {
            _world.Trace.Line(_machine.Number, $"stops its units");
            _stop = StopSteps().GetEnumerator();
            _stop.MoveNext();
        }
    }

    private void Tick()
    {
        if (_machine.Units != this || HasStopped)
        {
            return;
        }

        _world.After(SimTime.Seconds(TickSeconds), Tick);
        if (_machine.Paused)
        {
            return;
        }

        _daemonHung = _machine.Daemon is { Paused: true } ? _daemonHung + TickSeconds : 0;
        if (_daemonHung > WatchdogSeconds)
        {
            _machine.CrashProcess(SimTime.Seconds(1));
        }

        Daemon? daemon = _machine.Daemon is { Paused: false } running ? running : null;
        TestDisk(daemon);
        if (daemon is { Core.IsShuttingDown: true })
        {
            Stop();
        }

        if (!_machine.IsArbiter)
        {
            daemon = daemon?.Core.Incarnation == Incarnation.None ? null : daemon;
            Lockd.Tick(daemon, mayStart: !IsStopping);
            Supervisor.Tick(daemon, mayStart: !IsStopping);
        }

        _waited += IsStopping ? TickSeconds : 0;
        while (_stop is not null && !HasStopped && (_waited > _stop.Current.Seconds || _stop.Current.IsOver()))
        {
            (_waited, HasStopped) = (0, !_stop.MoveNext());
        }
    }

    /// <summary>As <c>IdleDisk</c>.</summary>
    private void TestDisk(Daemon? daemon)
    {
        if (daemon is not null && _world.Now >= _diskTestAt)
        {
            long span = Math.Max(SimTime.Ms(1), _machine.Disk.HangsUntil - _world.Now);
            _diskTestAt = _world.Now + span + SimTime.Seconds(5);
            daemon.Input(now => daemon.Core.DiskTested(isDone: false, now));
            _world.After(span, () => daemon.Input(now => daemon.Core.DiskTested(isDone: true, now)));
        }
    }

    /// <summary>Each step waits for its condition, at most for its time.</summary>
    private IEnumerable<(double Seconds, Func<bool> IsOver)> StopSteps()
    {
        Supervisor.Leave();
        yield return (1_800, () => !Supervisor.IsRunning);

        // systemd replaces no unit during its stop.
        _machine.WentDownUnsupervised |= !Supervisor.HasFinishedStop;
        yield return (35, Lockd.TryStop);
        Lockd.Process?.Exit("its stop has timed out");
        if (_machine.Daemon is { } daemon && _world.Mutant.Shell != ShellMistake.ExitWithoutLeaving)
        {
            yield return (60, () => !daemon.Alive || !daemon.Paused);
            foreach ((double seconds, Func<bool> isOver) in LeaveSteps(daemon).TakeWhile(_ => daemon.Alive))
            {
                yield return (seconds, () => !daemon.Alive || (!daemon.Paused && isOver()));
            }
        }

        _machine.CrashProcess(restartAfter: 0, inOrder: _machine.Disk.HangsUntil <= _world.Now);
    }

    /// <summary>As <c>NodeRuntime.LeaveAsync</c>.</summary>
    private IEnumerable<(double Seconds, Func<bool> IsOver)> LeaveSteps(Daemon daemon)
    {
        ClusterNode core = daemon.Core;
        yield return (5, core.EndJoining);
        if (core.Incarnation == Incarnation.None && !core.HasLeft)
        {
            yield break;
        }

        daemon.IsLeaving = true;
        yield return (double.MaxValue, () => !WaitsForPeer() || !core.IsInGroup);
        yield return (core.Settings.Groups.KillAfter.TotalSeconds, () => !core.IsInGroup);
        Lockd.EndClients(evenPaused: CanLeave());
        yield return (double.MaxValue, () => !(core.IsInGroup && ((core.IsShuttingDown && CanLeave()) || WaitsForPeer())));
        yield return (5, () => !core.IsInGroup);
        if (core.IsInGroup || core.Incarnation == Incarnation.None)
        {
            yield break;
        }

        NodeLeave leave = new() { Node = _machine.Id.Value, Incarnation = core.Incarnation.Value, MarksStranded = true };
        daemon.Submit(new Command { NodeLeave = leave }, static _ => { });
        yield return (double.MaxValue, () => !WaitsForPeer());
        yield return (5, () => core.HasLeft && core.MayEnd);
        yield return (double.MaxValue, () =>
            !core.HasLeft || core.EndVoting(_machine.Clock.Now) is not (VoteStage.Voting or VoteStage.Settling));

        bool WaitsForPeer() => core.WaitsToLeave(_machine.Clock.Now);

        bool CanLeave() => _machine.Clock.Now - core.Settings.Timing.Tolerance < core.LeaseDeadline;
    }
}
