using Cluster.Simulation.Faults;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Sessions;

/// <summary>Beside any other faults, a lock server ends while a client is paused. Seldom its files are lost too.</summary>
internal sealed class ServerRestart : MembershipFault
{
    public override string Name => "server-restart";

    public override double Rarity => 0.4;

    public override double Share => 1;

    /// <summary>The server is killed, or leaves as it does for an upgrade. Its supervisor starts the next.</summary>
    public static void End(World world, Machine machine, RandomStream random)
    {
        var process = machine.LockNode!.Server!.Member.Process;
        world.Checks.Disturbances.Forfeit(process);
        if (random.Chance(0.7))
        {
            process.Exit("it is killed");
        }
        else
        {
            process.Leave();
        }
    }

    protected override void Strike(World world, RandomStream random)
    {
        if (Victim.Any(world, random) is not { Paused: false, LockNode: { Server: not null, Clients.Count: > 0 } node } machine)
        {
            return;
        }

        random.Pick(node.Clients).PausedUntil = world.Now + random.LogMs(20, 30_000);
        End(world, machine, random);
        if (random.Chance(0.2))
        {
            LockClient dying = random.Pick(node.Clients);
            world.After(random.LogMs(1, 3_000), () => dying.Exit(Name));
        }

        if (random.Chance(0.05))
        {
            world.Trace.Line(machine.Number, $"the files of its lock server are damaged");
            node.DamageFiles();
        }
    }
}
