using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>An operator changes a fence device: what was found of its former version counts for nothing.</summary>
internal sealed class DeviceTurn : MembershipFault
{
    public override string Name => "device-turn";

    protected override void Strike(World world, RandomStream random)
    {
        Machine machine = random.Pick(world.Members);
        if (machine.Daemon is not Daemon daemon || daemon.Core.State.Topology.Devices.Count == 0)
        {
            return;
        }

        FenceDeviceRecord device = random.Pick([.. daemon.Core.State.Topology.Devices]);
        FenceDeviceConfig changed = device.Config.Clone();
        changed.Parameters.Clear();
        changed.Parameters.Add(new DeviceParameter { Name = "address", Value = $"10.9.0.{random.Below(200)}" });
        daemon.Submit(
            new Command { DeviceConfigure = new DeviceConfigure { Device = changed, BasedOn = device.Version, Who = "operator" } },
            outcome => world.Trace.Line(machine.Number, $"device {changed.Name} changed: {outcome.Code} {outcome.Detail}"));
    }
}
