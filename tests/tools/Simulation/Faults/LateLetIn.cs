using Cluster.Membership;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Power;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>
/// A machine boots anew, and the switch that is to let it in takes the order and carries it out late. A second order does it at once; and then the machine hangs, is cut off, and others are given what it held.
/// </summary>
internal sealed class LateLetIn : MembershipFault
{
    private bool _isAtIt;

    public override string Name => "late-let-in";

    public override double Share => 1;

    protected override void Strike(World world, RandomStream random)
    {
        if (_isAtIt || Known(world, random.Pick(world.Members)) is not { State: NodeLifeState.Up } node)
        {
            return;
        }

        _isAtIt = true;
        Machine machine = world.MachineOf(node.Id.Value);
        machine.PowerOff(Name);
        Once(world, () => Known(world, machine) is { State: NodeLifeState.Fenced }, () =>
        {
            Bmc bmc = machine.Bmcs[0];
            bmc.Fault = random.Chance(0.5) ? BmcFault.Late : BmcFault.BreaksOff;
            machine.PowerOn("by itself");
            Once(world, () => LettingIn(world, machine)?.Attempts.Any(attempt => attempt.Ended) == true, () =>
            {
                bmc.Fault = BmcFault.None;
                Once(
                    world,
                    () => Known(world, machine) is { State: NodeLifeState.Up, AwaitsUnfencing: false } && machine.Holders.Any(holder => holder.MemberKnown),
                    () =>
                    {
                        machine.Pause(Within(world, SimTime.Seconds(5)));
                        _isAtIt = false;
                    });
            });
        });
    }

    private static NodeRecord? Known(World world, Machine machine) => Victim.Leader(world)?.Daemon?.Core.State.FindNode(machine.Id);

    private static FenceOperation? LettingIn(World world, Machine machine) => Victim.Leader(world)?.Daemon?.Core.State.OpenUnfencing(machine.Id);

    /// <summary>Goes on when something has come to pass; not at all when the faults end before.</summary>
    private static void Once(World world, Func<bool> condition, Action next) => world.After(SimTime.Ms(10), () =>
    {
        if (world.Healing)
        {
            return;
        }

        if (condition())
        {
            next();
        }
        else
        {
            Once(world, condition, next);
        }
    });
}
