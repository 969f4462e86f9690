using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Faults;
using Cluster.Simulation.Machines;

namespace Cluster.Simulation.Worlds;

/// <summary>
/// An operator configures the fence devices once the cluster can have any. Those of one machine stay disabled until all of them are there: with only one of two outlets
/// known, a cut of that one would pass for the machine being off.
/// </summary>
internal sealed class DeviceSetup(World world)
{
    private readonly RandomStream _random = world.Stream("devices");

    public void Start()
    {
        if (world.Plan.Devices.IsReplicated)
        {
            world.After(_random.Ms(500, 3_000), Look);
        }
    }

    private void Look()
    {
        if (Victim.Leader(world)?.Daemon is { } leader && leader.Core.State.FeatureLevel >= FeatureLevels.Fencing)
        {
            foreach (Machine machine in world.Machines)
            {
                Configure(leader, [.. world.Plan.Devices.DevicesOf(machine.Name)]);
                Weigh(leader, machine);
            }
        }

        world.After(_random.Ms(500, 2_000), Look);
    }

    private void Weigh(Daemon leader, Machine machine)
    {
        if (world.Plan.Quorum.TwoNodePriority.Length > 0 && leader.Core.State.FindNode(machine.Id) is { Labels.Count: 0 })
        {
            NodeConfigure labels = new() { Node = machine.Id.Value, SetLabels = true, Who = "operator" };
            labels.Labels.AddRange(world.Plan.Devices.LabelsOf(machine.Number));
            leader.Submit(new Command { RequiredLevel = FeatureLevels.Membership, NodeConfigure = labels }, static _ => { });
        }
    }

    private static void Configure(Daemon leader, List<FenceDeviceConfig> wanted)
    {
        FenceTopology topology = leader.Core.State.Topology;
        bool complete = wanted.TrueForAll(device => topology.FindDevice(device.Name) is not null);
        foreach (FenceDeviceConfig device in wanted)
        {
            FenceDeviceRecord? present = topology.FindDevice(device.Name);
            if (present is null || (complete && present.Config.Disabled))
            {
                FenceDeviceConfig next = present?.Config.Clone() ?? device;
                next.Disabled = !complete;
                leader.Submit(new Command { DeviceConfigure = new DeviceConfigure { Device = next, BasedOn = present?.Version ?? 0, Who = "operator" } }, static _ => { });
            }
        }
    }
}
