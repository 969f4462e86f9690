using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>
/// All daemons die as the faults end, and the first executor that then switches a machine off dies before it reports. This
/// follows the other faults because their end switches every machine on.
/// </summary>
internal sealed class LostOutcome(World world)
{
    private static readonly long s_watchFor = SimTime.Seconds(10);
    private readonly RandomStream _random = world.Stream("lost outcome");

    public void Start()
    {
        if (world.Plan.LosesOutcome)
        {
            world.After(world.FaultsEnd - world.Now, Strike);
        }
    }

    private void Strike()
    {
        world.Trace.Line(0, $"fault lost-outcome");
        foreach (Machine machine in world.Members)
        {
            machine.CrashProcess(_random.LogMs(20, 1_500));
        }

        world.After(SimTime.Ms(5), Watch);
    }

    private void Watch()
    {
        FenceOperation? acted = Victim.Leader(world)?.Daemon?.Core.State.OpenOperations.FirstOrDefault(operation =>
            operation.Running is { Action: AttemptAction.SwitchOff } && !world.MachineOf(operation.Node.Value).IsOn);
        if (acted is { Running: { } attempt })
        {
            world.MachineOf(attempt.Executor.Value).CrashProcess(_random.LogMs(20, 1_500));
        }
        else if (world.Now < world.FaultsEnd + s_watchFor)
        {
            world.After(SimTime.Ms(5), Watch);
        }
    }
}
