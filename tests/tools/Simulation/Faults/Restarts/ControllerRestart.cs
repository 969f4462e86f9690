using Cluster.Simulation.Holders;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>
/// The controller of a kernel's lock space exits, or the lock space is unmounted for a while. Where restarts are the only faults,
/// the next controller is in time, which must cost nothing (L3), or never comes, which must get the node fenced (L2).
/// </summary>
internal sealed class ControllerRestart : MembershipFault
{
    public override string Name => "controller-restart";

    public override double Rarity => 0.4;

    public override double Share => 1;

    protected override void Strike(World world, RandomStream random)
    {
        if (Victim.Any(world, random) is not { Kernel: { IsControlled: true } kernel } machine
            || world.Members.Any(each => each.Kernel is { IsAbandoned: true }))
        {
            return;
        }

        if (random.Chance(0.25))
        {
            kernel.Remount(Within(world, random.LogMs(100, 3_000)));
        }
        else if (world.Plan.Class != SeedClass.Restarts)
        {
            kernel.KillController(Within(world, random.LogMs(50, 20_000)));
        }
        else if (random.Chance(0.25) && world.Members.Count > 2 && OneRestart.IsWhole(world))
        {
            Abandon(world, machine, kernel);
        }
        else
        {
            kernel.KillController(random.LogMs(50, 6_500));
        }
    }

    private static void Abandon(World world, Machine machine, ToyKernel kernel)
    {
        world.Checks.Restarts.Forfeit(machine.Daemon!.Core.Incarnation);
        kernel.KillController(away: null);
    }
}
