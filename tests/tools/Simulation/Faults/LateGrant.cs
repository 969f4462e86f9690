using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>The leader's last lease grants reach a node late, and from then on no other node hears it.</summary>
internal sealed class LateGrant : MembershipFault
{
    public override string Name => "late-grant";

    protected override void Strike(World world, RandomStream random)
    {
        if (Victim.Leader(world) is not { Daemon: { } daemon } leader)
        {
            return;
        }

        Host victim = Victim.Other(world, random, leader);
        double leaseMs = daemon.Core.Settings.Timing.Lease.TotalMilliseconds;
        world.Network.Hold(leader.Number, victim.Number, leaseMs * random.Between(0.3, 0.9));

        // Long enough for one more renewal.
        world.After(Within(world, SimTime.Ms(leaseMs / 2)), () =>
        {
            world.Network.Hold(leader.Number, victim.Number, 0);
            CutSet cut = new([victim.Number], [.. world.Hosts.Where(host => host != victim).Select(host => host.Number)]);
            world.Trace.Line(0, $"cut one way {cut}");
            cut.Apply(world.Network, both: false);
            world.After(Within(world, SimTime.Ms(leaseMs * 3)), () => cut.Undo(world.Network, both: false));
        });
    }
}
