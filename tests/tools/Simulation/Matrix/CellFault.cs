using Cluster.Simulation.Faults;
using Cluster.Simulation.Holders;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Power;
using Cluster.Simulation.Worlds;
using Cluster.Tests.Support.Matrix;

namespace Cluster.Simulation.Matrix;

/// <summary>The one fault of a cell. Nothing but its own time ends a passing one.</summary>
internal sealed class CellFault(World world, Cell cell, Machine target)
{
    private static readonly long s_forEver = SimTime.Seconds(100_000);

    private readonly RandomStream _random = world.Stream("sender of the slow link");

    // Within the tolerance, beyond it, and the longest.
    private readonly int _slowSeconds = world.Stream("span of the slow link").Pick([4, 20, 60]);

    // With slow devices, half of the cuts are a switch that reboots for so many seconds. The BMCs' ports are back first.
    private readonly int? _rebootSeconds = world.Plan.HasSlowDevices && cell.Fault == FaultKind.Cut
        ? world.Stream("reboot of the switch").Pick<int?>([null, null, null, 25, 45, 70])
        : null;

    // Null for a fault that neither a boot nor a new process ends.
    private Func<bool>? _hasEffect;
    private long _endsAt;

    public Machine Target => target;

    /// <summary>If set, the work calls this in place of the fault.</summary>
    public Action? Instead { get; set; }

    /// <summary>A loss of power takes the machine's BMC along.</summary>
    public bool TakesBmc { get; set; }

    public long? StruckAt { get; private set; }

    /// <summary>When the return of power last booted a machine.</summary>
    public long PowerBackAt { get; private set; }

    public bool Lasts => world.Now < _endsAt && _hasEffect?.Invoke() != false;

    /// <summary>A passing fault outlasts the tolerance and a fence race, unless it is brief by its nature.</summary>
    private long Span => cell.IsPermanent ? s_forEver : SimTime.Seconds(cell.Fault switch
    {
        FaultKind.None => 0,
        FaultKind.DaemonDeath or FaultKind.LockdDeath or FaultKind.SupervisorDeath => 1,
        FaultKind.Pause or FaultKind.Blackout => 4,
        FaultKind.SlowLockLink => _slowSeconds,
        _ => _rebootSeconds ?? 20,
    });

    public void Strike()
    {
        if (Instead is { } instead)
        {
            Instead = null;
            instead();
            return;
        }

        world.Trace.Line(target.Number, $"fault: {Cell.Word(cell.Fault)}");
        (StruckAt, _endsAt) = (world.Now, world.Now + Span);
        Machine[] others = [.. world.Machines.Where(each => each != target)];
        switch (cell.Fault)
        {
            case FaultKind.PowerLoss:
                target.IsBroken = cell.IsPermanent;
                target.Bmcs[0].Fault = TakesBmc ? BmcFault.Unreachable : target.Bmcs[0].Fault;
                CutPower(target, Span);
                int boot = target.Boot;
                _hasEffect = () => target.Boot == boot;
                break;
            case FaultKind.Blackout:
                target.IsBroken = cell.IsPermanent;
                Array.ForEach([.. world.Machines], machine => CutPower(machine, SimTime.Seconds(4)));
                break;
            case FaultKind.Hang or FaultKind.Pause:
                target.IsBroken = cell.IsPermanent;
                target.Pause(Span);
                _hasEffect = () => target.Paused || target.IsBroken;
                break;
            case FaultKind.Cut or FaultKind.OneWayCut:
                CutSet cut = new([.. others.Select(each => each.Number)], [target.Number]);
                cut.Apply(world.Network, cell.Fault == FaultKind.Cut);
                world.After(Span, () => cut.Undo(world.Network, cell.Fault == FaultKind.Cut));
                SilenceDevices(cell.Shape == Shape.Two ? world.Machines : [target]);
                break;
            case FaultKind.BlockedLockPort:
                Array.ForEach(others, other => world.LockLinks.Cut(other, target, Span));
                break;
            case FaultKind.SlowLockLink:
                Machine[] senders = Array.FindAll(others, each => each.LockNode?.Server is not null);
                world.LockLinks.Hold(_random.Pick(senders.Length > 0 ? senders : others), target, Span);
                break;
            case FaultKind.DeadBmc:
                target.Bmcs[0].Fault = BmcFault.Unreachable;
                world.After(Span, () => target.Bmcs[0].Fault = BmcFault.None);
                break;
            case FaultKind.HungDisk:
                target.Disk.HangsUntil = _endsAt;
                break;
            default:
                StrikeProcess();
                break;
        }
    }

    private void SilenceDevices(IReadOnlyList<Machine> behindSwitch)
    {
        if (_rebootSeconds is not { } seconds)
        {
            return;
        }

        long span = SimTime.Seconds(seconds - world.Stream("ports of the devices").Between(1, 10));
        world.Trace.Line(target.Number, $"the BMCs behind its switch are silent for {SimTime.Text(span)}");
        foreach (Machine machine in behindSwitch)
        {
            machine.Bmcs[0].Habits!.FallSilent(span);
        }
    }

    private void StrikeProcess()
    {
        (Daemon? daemon, ToyLockHolder? lockd) = (target.Daemon, target.Units?.Lockd.Process);
        switch (cell.Fault)
        {
            case FaultKind.DaemonDeath:
                target.IsDaemonBroken = cell.IsPermanent;
                target.CrashProcess(Span);
                break;
            case FaultKind.DaemonHang:
                target.PauseProcess(Span);
                _hasEffect = () => daemon is { Alive: true };
                break;
            case FaultKind.LockdDeath:
                target.IsLockdBroken = cell.IsPermanent;
                lockd?.Exit("it is killed");
                break;
            case FaultKind.LockdHang:
                lockd?.Hang(Span);
                _hasEffect = () => lockd is { Alive: true };
                break;
            case FaultKind.SupervisorDeath:
                target.IsSupervisorBroken = cell.IsPermanent;
                target.Units?.Supervisor.Exit("it is killed");
                break;
            case FaultKind.SupervisorHang:
                target.Units?.Supervisor.Hang(Span);
                _hasEffect = () => target.Units is { Supervisor.Hangs: true };
                break;
            case FaultKind.ClientPause:
                target.LockNode?.Clients.ForEach(client => client.PausedUntil = _endsAt);
                break;
        }
    }

    private void CutPower(Machine machine, long span)
    {
        if (!machine.IsOn)
        {
            return;
        }

        int boot = machine.Boot;
        machine.PowerOff("its power has failed");
        world.After(span, () =>
        {
            if (machine.Boot == boot)
            {
                PowerBackAt = world.Now;
                machine.PowerOn("power is back");
            }
        });
    }
}
