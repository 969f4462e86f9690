using Cluster.Api.Contract;
using Cluster.Api.Supervision;

namespace Cluster.Api.Planning.Tests;

/// <summary>A check that fails without the first resource holds up no start, and confirms no stop of what has run.</summary>
internal static class StandbyStory
{
    /// <returns>What was violated, each beginning with the checker's name.</returns>
    public static List<string> Run(int seed, SupervisorMutations mutations)
    {
        var world = new ServiceWorld(seed, mutations);
        ServiceMachine preferred = world.Machines[seed % 3];
        Array.ForEach(world.Machines, machine => machine.CheckNeedsFirst = true);
        world.Define(new ServiceSpec
        {
            Prefer = [preferred.Name],
            Restarts = 0,
            CheckEveryMs = 1000,
            OnStopFailure = StopFailurePolicy.Block,
        });
        world.Require(world.Until(() => world.IsRunning && world.Holder == preferred), "stalls: a standby's probe holds it up");

        preferred.StopLies = true;
        preferred.Runs[0] = false;
        world.Run(15_000);
        return world.Violations;
    }
}
