using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>The core of clusterd stands still for a while, and all that it decides, but not the thread that pets the watchdog.</summary>
internal sealed class CoreStall : MembershipFault
{
    public override string Name => "core-stall";

    protected override void Strike(World world, RandomStream random)
    {
        Machine machine = Victim.Any(world, random);
        long span = Within(world, random.LogMs(500, 15_000));
        if (machine.Watchdog is not { } watchdog || machine.Daemon is not { Paused: false })
        {
            return;
        }

        watchdog.CoreIsStuck = true;
        machine.PauseProcess(span);
        world.After(span, () => watchdog.CoreIsStuck = false);
    }
}
