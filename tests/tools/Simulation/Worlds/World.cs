using Cluster.Consensus;
using Cluster.Simulation.Checkers;
using Cluster.Simulation.Fleet;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Network;
using Cluster.Simulation.Power;

namespace Cluster.Simulation.Worlds;

/// <summary>
/// A whole cluster with its machines, network and power switches in one thread under virtual time. All that happens is decided by
/// the seed: the same seed gives the same steps, hash and outcome on every machine.
/// </summary>
internal sealed class World : Site
{
    private readonly List<Machine> _members = [];

    public World(SeedPlan plan, Mutant mutant, int lines)
        : base(plan.Seed, lines, plan.NodeCount + plan.Fleet.Spares)
    {
        Plan = plan;
        Mutant = mutant;
        LockLinks = new LockLinks(this);
        BulkLinks = new BulkLinks(this);
        Power = new SimulatedPower(this);
        Inquiry = new SimulatedInquiry(this);
        Keeper = new DeviceKeeper(this);
        Machines = [.. Enumerable.Range(1, plan.NodeCount + plan.Fleet.Spares).Select(number => new Machine(this, (uint)number))];
        Fleet = new FleetOperator(this);
        foreach (Machine founder in Machines.Take(plan.NodeCount))
        {
            Fleet.Assign(founder, new NodeId(founder.Number));
        }

        Checks = new CheckerSet(this);
    }

    public SeedPlan Plan { get; }

    public Mutant Mutant { get; }

    /// <summary>The initial members that the daemons' configuration marks as absent.</summary>
    public IReadOnlyList<NodeId> Absent { get; init; } = [];

    public LockLinks LockLinks { get; }

    public BulkLinks BulkLinks { get; }

    public SimulatedPower Power { get; }

    public SimulatedInquiry Inquiry { get; }

    public DeviceKeeper Keeper { get; }

    /// <summary>All machines of the site, in use or not.</summary>
    public IReadOnlyList<Machine> Machines { get; }

    /// <summary>The machines that are nodes, those on their way out included.</summary>
    public IReadOnlyList<Machine> Members => _members;

    public override IReadOnlyList<Host> Hosts => _members;

    /// <summary>Who cares for the list of nodes.</summary>
    public FleetOperator Fleet { get; }

    public override long FaultsEnd => Plan.FaultsEnd;

    public override Host? Leader => Faults.Victim.Leader(this);

    public CheckerSet Checks { get; }

    public override Host Host(uint number) => Machines[(int)number - 1];

    /// <summary>The machine that is, or was, a node.</summary>
    public Machine MachineOf(uint node) => Fleet.MachineOf(node) ?? throw new InvalidOperationException($"no machine ever was node {node}");

    /// <summary>A machine became a node or ceased to be one.</summary>
    public void FleetChanged()
    {
        _members.Clear();
        _members.AddRange(Machines.Where(machine => machine.Duty is MachineDuty.Serves or MachineDuty.Departs && machine.Id != NodeId.None));
    }

    public override void Heal()
    {
        base.Heal();
        foreach (Machine machine in Machines)
        {
            foreach (Bmc bmc in machine.Bmcs)
            {
                bmc.Fault = BmcFault.None;
                bmc.WiredTo = null;
                bmc.IsStatusStuckOff = false;
            }

            machine.Disk.Heal();
        }
    }
}
