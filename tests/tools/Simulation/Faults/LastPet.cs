using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>
/// One follower is isolated until its watchdog has reset it. With <see cref="WatchdogPlan.HasWorstTiming"/> its last pet comes
/// late and its daemon dies just before the reset. The others are left alone, so their wait starts as early as it can.
/// </summary>
internal sealed class LastPet : MembershipFault
{
    public override string Name => "last-pet";

    protected override void Strike(World world, RandomStream random)
    {
        if (Victim.Leader(world) is not { } leader || world.Hosts.Any(host => world.Network.IsCut(host.Number, leader.Number)))
        {
            return;
        }

        Host victim = Victim.Other(world, random, leader);
        CutSet cut = new([victim.Number], [.. world.Hosts.Where(host => host != victim).Select(host => host.Number)]);
        world.Trace.Line(0, $"cut {cut}");
        cut.Apply(world.Network, both: true);
        TimeSpan timeout = world.MachineOf(victim.Number).Watchdog!.Timeout;
        world.After(Within(world, SimTime.Of(timeout * 4)), () => cut.Undo(world.Network, both: true));
    }
}
