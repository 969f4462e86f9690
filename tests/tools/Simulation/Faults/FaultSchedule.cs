using Cluster.Simulation.Faults.Partial;
using Cluster.Simulation.Power;
using Cluster.Simulation.Sessions;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>
/// Which faults a seed has, and when they strike. Each seed draws its own subset and its own rates ("swarm testing": Groce et al., ISSTA 2012), so that
/// some seeds are rough and others leave room for long stories.
/// </summary>
internal sealed class FaultSchedule(Site world, string stream = "faults")
{
    /// <summary>Faults of links, hosts and disks.</summary>
    public static readonly IReadOnlyList<Fault> Common =
    [
        new MessageLoss(),
        new MessageDuplication(),
        new MessageReordering(),
        new MessageDelay(),
        new NetworkCut(both: true),
        new NetworkCut(both: false),
        new LinkCut(),
        new LeaderCut(),
        new Usurpation(),
        new LeaderChurn(),
        new MachineCrash(),
        new WholeClusterCrash(),
        new MachinePause(),
        new DaemonPause(),
        new DaemonCrash(),
        new ClockRate(),
        new SlowDisk(),
        new FullDisk(),
        new FailedSync(),
        new BitRot(),
        new UnreadableDisk(),
    ];

    /// <summary>Faults of power switches, lock holders and operators besides.</summary>
    public static readonly IReadOnlyList<Fault> Membership =
    [
        .. Common,
        new ExecutorCrash(),
        new OrderlyStop(),
        new HolderCrash(),
        new HolderLeave(),
        new FaultyBmc("bmc-unreachable", BmcFault.Unreachable),
        new FaultyBmc("bmc-wrong-password", BmcFault.WrongPassword),
        new FaultyBmc("bmc-slow", BmcFault.Slow),
        new FaultyBmc("bmc-lying", BmcFault.Lying),
        new FaultyBmc("bmc-boasting", BmcFault.Boasting),
        new FaultyBmc("bmc-mute", BmcFault.Mute),
        new FaultyBmc("bmc-flapping", BmcFault.Flapping),
        new BmcWrongHost(),
        new DeviceTurn(),
        new OperatorOverride(),
        new OperatorTolerates(),
        new OperatorFence(),
        new OperatorConfirm(),
        new HolderHang(),
        new HolderDeaf(),
        new SettingsTurn(),
    ];

    /// <summary>What operators do to the list of nodes, besides.</summary>
    public static readonly IReadOnlyList<Fault> Shifts =
    [
        .. Membership,
        new NodeAddition(),
        new NodeDeparture(),
        new DiskLoss(),
        new NodeChange(),
        new NodeDrain(),
        new TokenTurn(),
        new MistakenAddition(),
        new QuorumTurn(),
    ];

    /// <summary>Beginnings of the whole cluster, besides.</summary>
    public static readonly IReadOnlyList<Fault> ColdStarts =
    [
        .. Membership,
        new ColdStart(),
        new OperatorAssemble(),
        new NodeChange(),
    ];

    /// <summary>Little enough for many members.</summary>
    public static readonly IReadOnlyList<Fault> Few =
    [
        new MachineCrash(),
        new DaemonCrash(),
        new DaemonPause(),
        new LinkCut(),
        new LeaderCut(),
        new NodeChange(),
        new NodeDrain(),
        new QuorumTurn(),
    ];

    /// <summary>What a class of seeds draws from.</summary>
    public static IReadOnlyList<Fault> Of(SeedPlan plan) => plan.Class switch
    {
        SeedClass.Disturbances => [],
        _ when plan.HasOnlySlowLockLinks =>
            [new SlowLink(ofLocks: true), new HolderCrash(), plan.HasSessions ? new ServerRestart() : new HolderLeave()],
        SeedClass.Restarts => plan.HasKernels ? [new OneRestart(), new ControllerRestart()] : [new OneRestart()],
        _ when plan.HasKernels => [.. OfClass(plan), new DaemonRestart(), new ControllerRestart()],
        _ when plan.Resumes => [.. OfClass(plan), new DaemonRestart()],
        _ => OfClass(plan),
    };

    private static IReadOnlyList<Fault> OfClass(SeedPlan plan) => plan.Class switch
    {
        SeedClass.Quiet => [],
        SeedClass.Stalls => [new OneStall()],
        SeedClass.Links => [new OneLinkCut()],
        SeedClass.Standoffs => [new OneStandoff()],
        SeedClass.Shifts => Shifts,
        SeedClass.TwoNodes or SeedClass.ColdStarts => ColdStarts,
        SeedClass.Many => Few,
        SeedClass.MemberFaults => [new MemberFault()],
        SeedClass.LogStalls => [new LargePacketLoss()],
        SeedClass.MemberSwarm when plan.HasSessions =>
            [.. Membership, new MemberFault(), new ServerRestart(), new UnfencedNode()],
        SeedClass.MemberSwarm => [.. Membership, new MemberFault()],
        _ when plan.DelaysUnfencing => [new LateLetIn()],
        _ when plan.Devices.CutsOff => [.. Membership, new LateLetIn()],
        _ when plan.DelaysGrants => [new LateGrant()],
        _ when plan.CutsLeaders => [new LeaderCut()],
        _ when plan.DelaysLastPets => [new LastPet()],
        _ when plan.StallsCores => [new CoreStall()],
        _ => plan.Watchdog is null ? Membership : Guarded,
    };

    /// <summary>Faults of machines with watchdogs besides.</summary>
    public static readonly IReadOnlyList<Fault> Guarded =
    [
        .. Membership,
        new CoreStall(),
    ];

    private readonly RandomStream _random = world.Stream(stream);

    /// <summary>Draws some of several candidates, or takes the only one, and has them strike until the faults end.</summary>
    public void Start(IReadOnlyList<Fault> candidates)
    {
        double tempo = _random.Between(0.5, 3);
        foreach (Fault fault in candidates)
        {
            bool chosen = candidates.Count == 1 || _random.Chance(fault.Share);
            double meanGapMs = _random.Between(800, 8_000) * fault.Rarity / tempo;
            if (chosen)
            {
                world.Trace.Line(0, $"this seed has {fault.Name}, every {meanGapMs:F0} ms or so");
                Next(fault, meanGapMs);
            }
        }
    }

    private void Next(Fault fault, double meanGapMs) =>
        world.After(SimTime.Ms(-Math.Log(1 - _random.Between(0, 1)) * meanGapMs), () =>
        {
            if (world.Healing)
            {
                return;
            }

            world.Trace.Line(0, $"fault {fault.Name}");
            fault.Strike(world, _random);
            Next(fault, meanGapMs);
        });
}
