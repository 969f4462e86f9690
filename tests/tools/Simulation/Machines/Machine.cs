using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Disks;
using Cluster.Simulation.Holders;
using Cluster.Simulation.Power;
using Cluster.Simulation.Sessions;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Machines;

/// <summary>
/// A host of the membership world: beside the daemon run lock holders. Losing power ends all its processes at once; a dead daemon leaves the lock
/// holders alive.
/// </summary>
internal sealed partial class Machine : Host
{
    private const int FirstProcessId = 100;

    private readonly World _world;
    private readonly List<ToyLockHolder> _processes = [];
    private int _processIds = FirstProcessId;
    private readonly bool[] _cut = new bool[2];
    private bool _stopping;
    private bool _isInFirmware;
    private Daemon? _newestOfBoot;

    public Machine(World world, uint number)
        : base(world, number, new SimulatedDisk(world, world.Stream($"disk {number}"), $"n{number}", world.Plan.SegmentBytes, world.Mutant))
    {
        _world = world;
        Identities = MishapPlan.IdentitiesOf(world.Plan, number);
        Disk.Garble = world.Plan.Garble;
        Watchdog = world.Plan.Watchdog is { } plan ? new SimulatedWatchdog(world, this, plan) : null;
        bool two = world.Plan.Devices.HasTwoSupplies;
        IEnumerable<Bmc> first = two ? [new Bmc($"{Name}-a", 1, 0), new Bmc($"{Name}-b", 1, 1)] : [new Bmc($"{Name}-1", 1, null) { CutsOff = world.Plan.Devices.CutsOff }];
        Bmcs = [.. first, .. Enumerable.Range(2, world.Plan.FencingLevels - 1).Select(level => new Bmc($"{Name}-{level}", level, null))];
        foreach (Bmc bmc in Bmcs.Where(_ => world.Plan.HasSlowDevices))
        {
            bmc.Habits = new BmcHabits(world, world.Stream($"habits of {bmc.Name}"));
        }
    }

    /// <summary>What resets the machine when nobody pets it; null for none.</summary>
    public SimulatedWatchdog? Watchdog { get; }

    /// <summary>What the file beside the log holds; null before the first start.</summary>
    public StoredTiming? Timing { get; set; }

    /// <summary>Its UUID and serial number, as its daemon and its switches report them.</summary>
    public IReadOnlyList<string> Identities { get; }

    /// <summary>The power switches, one a fencing level.</summary>
    public IReadOnlyList<Bmc> Bmcs { get; }

    /// <summary>A switch keeps it from what the machines share: nothing that runs on it has any effect there.</summary>
    public bool IsCutOff { get; private set; }

    /// <summary>It runs on. After a while somebody finds it and boots it anew.</summary>
    public void CutOff(string why)
    {
        _world.Trace.Line(Number, $"cut off: {why}");
        IsCutOff = true;
        int boot = Boot;
        _world.After(Random.LogMs(1_500, 8_000), () =>
        {
            if (IsCutOff && IsOn && boot == Boot)
            {
                PowerOff("by hand: it is cut off");
                _world.After(Random.LogMs(20, 500), () => PowerOn("by hand"));
            }
        });
    }

    /// <summary>It has access to what is shared again.</summary>
    public void LetIn(string why)
    {
        _world.Trace.Line(Number, $"unfenced: {why}");
        IsCutOff = false;
    }

    /// <summary>A switch cuts what it stands in front of: the machine, or one of its supplies.</summary>
    /// <param name="bmc">The switch.</param>
    /// <param name="why">For the trace.</param>
    /// <param name="isWanted">False when nobody wants it any more: then it excuses nothing.</param>
    public void SwitchOff(Bmc bmc, string why, bool isWanted)
    {
        if (bmc.Supply is { } supply)
        {
            _cut[supply] = true;
        }

        if (bmc.Supply is null || _cut.All(cut => cut))
        {
            WasSwitchedOffDuringWork |= IsOn && _world.Machines.Any(each =>
                each.Daemon?.Core.State is { } state && state.Nodes.Any(node => IsWorkedOn(node, state, each)));
            WasSwitchedOffAsOneOfTwo |= _world.Plan.Quorum.TwoNode && Daemon?.Core.State.Voters.Count <= 2;
            WasSwitchedOff |= IsOn || _isInFirmware;
            _isInFirmware = false;
            PowerOff(why, isWanted);
        }
    }

    /// <summary>A switch gives power again. A machine with one supply runs.</summary>
    public void SwitchOn(Bmc bmc, string why)
    {
        if (bmc.Supply is { } supply)
        {
            _cut[supply] = false;
        }

        PowerOn(why);
    }

    /// <summary>What a switch reads back: the state of the machine, or of its own outlet.</summary>
    public bool ReadsOn(Bmc bmc) => bmc.Supply is { } supply ? !_cut[supply] : IsOn || _isInFirmware;

    /// <summary>An operator switches its outlets on again.</summary>
    public void RestoreSupplies() => Array.Clear(_cut);

    /// <summary>An operator gives it power without booting it, so that its switches can be seen to report "on".</summary>
    public void PowerIntoFirmware()
    {
        _world.Trace.Line(Number, $"an operator gives it power");
        RestoreSupplies();
        _isInFirmware = !IsOn;
    }

    public string BootId => $"{Name}-boot-{Boot}";

    /// <summary>The present life of clusterd, if one runs.</summary>
    public Daemon? Daemon => (Daemon?)Process;

    /// <summary>A clusterd that ended without disarming the watchdog left its mark: no other pets it before the machine has booted anew.</summary>
    protected override bool MayStart => !IsDaemonBroken && Units is not { IsStopping: true } && Watchdog is not { IsArmed: true };

    /// <summary>The lock holders that run now.</summary>
    public IReadOnlyList<ToyLockHolder> Holders => _processes;

    /// <summary>The kernel of this boot, in worlds that mount its lock space.</summary>
    public ToyKernel? Kernel { get; private set; }

    /// <summary>The clients and files of its lock servers in this boot, in worlds with sessions.</summary>
    public LockNode? LockNode { get; private set; }

    /// <summary>It is being shut down in order.</summary>
    public bool IsStopping => _stopping;

    /// <summary>The client processes that have outlived a lock holder of this machine.</summary>
    public List<ToyClient> Clients { get; } = [];

    /// <summary>
    /// An orderly stop: the lock holders leave, then the node leaves, then the daemon ends; everything starts again after a while. When the cluster refuses,
    /// the daemon stops all the same, as a service that is stopped does.
    /// </summary>
    public void StopInOrder(long restartAfter)
    {
        if (Daemon is not Daemon daemon || daemon.Paused || _stopping || daemon.Core.Incarnation == Incarnation.None)
        {
            return;
        }

        _world.Trace.Line(Number, $"stops in order");
        _stopping = true;
        int boot = Boot;
        foreach (ToyLockHolder holder in _processes.ToArray())
        {
            holder.Leave();
        }

        _world.After(Random.LogMs(20, 1_000), () => daemon.Submit(
            new Command { NodeLeave = new NodeLeave { Node = Id.Value, Incarnation = daemon.Core.Incarnation.Value } },
            outcome => _world.Trace.Line(Number, $"leaving the cluster: {outcome.Code} {outcome.Detail}")));
        _world.After(SimTime.Ms(1_500), () =>
        {
            if (daemon.Alive)
            {
                Watchdog?.Stop(daemon);
                CrashProcess(restartAfter, inOrder: true);
            }
        });
        _world.After(SimTime.Ms(1_500) + restartAfter, () =>
        {
            if (IsOn && boot == Boot)
            {
                _stopping = false;
                foreach (string group in _world.Plan.Groups.Where(group => !_processes.Any(process => process.Group == group)))
                {
                    StartHolderLater(group);
                }
            }
        });
    }

    /// <summary>A process that ended is replaced by its supervisor, unless the machine is being stopped.</summary>
    public void StartHolderLater(string group)
    {
        if (_stopping || Units is not null || IsArbiter || Number > _world.Plan.Fleet.MachinesWithHolders)
        {
            return;
        }

        int boot = Boot;
        _world.After(Random.LogMs(20, 800), () =>
        {
            if (IsOn && boot == Boot && !_stopping && !_processes.Any(process => process.Group == group))
            {
                StartHolder(group);
            }
        });
    }

    /// <summary>What the last daemon has left for the next one.</summary>
    public RestartPoint? RestartPoint { get; set; }

    /// <summary>The last daemon, if it has exited for a restart in place. The product has no say in this.</summary>
    public (Daemon Daemon, MonotonicTime GraceEnd)? OrderlyExit { get; set; }

    /// <summary>The last term that one of its daemons has led.</summary>
    public (int Boot, ulong Term) Led { get; set; }

    /// <summary>
    /// When it last went on alone, it had led the term before on this boot, and the daemon itself had seen its peer silent for
    /// the tolerance and for two leases.
    /// </summary>
    public bool HasOutwaitedPeer { get; set; }

    public void StartHolder(string group) => _processes.Add(new ToyLockHolder(_world, this, group, ++_processIds, Random.Next()));

    public void Forget(ToyLockHolder holder) => _processes.Remove(holder);

    /// <summary>Whether a process of this machine runs; a number is never used twice.</summary>
    public bool IsProcessAlive(int processId, ulong processStart)
    {
        foreach (ToyLockHolder holder in _processes)
        {
            if (holder.ProcessId == processId && holder.ProcessStart == processStart)
            {
                return holder.Alive;
            }
        }

        return false;
    }

    /// <summary>Whether a node knows of its drain or maintenance, or the operator can have been told that it is done.</summary>
    private static bool IsWorkedOn(NodeRecord node, ClusterState state, Machine seenBy) => node.Id == seenBy.Id
        ? node.IsDraining || node.IsMaintained
        : node is { IsMaintained: true, IsMaintenancePending: false }
            || (node.IsDraining && !state.Groups.Any(group => group.Members.Any(each => each.Member.Node == node.Id)));

    protected override HostProcess Launch(RecoveredLog log)
    {
        Incarnation resumes = _world.Plan.Resumes ? Resumption.LeftBy(_newestOfBoot) : Incarnation.None;
        Daemon daemon = new(_world, this, Lives, Random.Next(), log, _world.Stream($"daemon {Number} life {Lives}"), resumes)
        {
            IsAnnounced = resumes != Incarnation.None && _newestOfBoot!.IsAnnounced,
        };
        (_newestOfBoot, RestartPoint, OrderlyExit) = (daemon, null, null);
        Watchdog?.Arm(daemon);

        // A client that finds another life of the daemon behind the socket must end its stays, unless that resumes their incarnation.
        foreach (ToyLockHolder holder in _processes)
        {
            if (resumes != Incarnation.None && holder.Incarnation == resumes)
            {
                holder.Reconnect(daemon);
            }

            holder.DaemonRestarted(Lives);
        }

        _world.Checks.Launched(daemon);
        return daemon;
    }

    protected override void Booted()
    {
        Kernel = _world.Plan.HasKernels ? new ToyKernel(_world, this) : null;
        LockNode = _world.Plan.HasSessions ? new LockNode(_world, this) : null;
        Units = _world.Plan.Cell is null ? null : new(_world, this);
        foreach (string group in _world.Plan.Groups)
        {
            StartHolderLater(group);
        }
    }

    /// <summary>Whoever switches it on by hand sees to its outlets.</summary>
    protected override void WentOn()
    {
        _isInFirmware = false;
        if (_cut.All(cut => cut))
        {
            Array.Clear(_cut);
        }
    }

    protected override void WentOff()
    {
        _stopping = false;
        _newestOfBoot = null;
        Kernel = null;
        Units = null;
        LockNode?.PowerOff();
        LockNode = null;
        Watchdog?.PowerCut();
        foreach (ToyLockHolder holder in _processes.ToArray())
        {
            holder.Die("power off");
        }

        _processes.Clear();
    }
}
