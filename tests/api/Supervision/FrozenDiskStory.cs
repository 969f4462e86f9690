using Cluster.Api.Contract;
using Cluster.Api.Supervision;

namespace Cluster.Api.Planning.Tests;

/// <summary>Checks that hang without quorum stop a service, unless DRBD may have frozen its writes.</summary>
internal static class FrozenDiskStory
{
    /// <returns>What was violated, each beginning with the checker's name.</returns>
    public static List<string> Run(int seed, SupervisorMutations mutations)
    {
        var world = new ServiceWorld(seed, mutations);
        ServiceMachine holder = world.Machines[seed % 3];
        bool mayFreeze = seed % 4 != 0;
        ResourceSpec timed = new() { StopTimeoutMs = 8000, CheckTimeoutMs = 4000 };
        ResourceSpec[] resources =
        [
            timed with { Name = "ip", Agent = mayFreeze ? DrbdResources.Agent : "Filesystem" },
            timed with { Name = "db", Agent = "pgsql" },
        ];
        ServiceSpec spec = ServiceRules.Normalized(new() { Prefer = [holder.Name], CheckEveryMs = 1000, Resources = resources });
        world.Apply(ServiceCommands.Define(world.View, "web", spec, "ada", isForced: false)!);
        world.Require(world.Until(() => world.IsRunning && world.Holder == holder), "stalls: it does not start");
        world.Actions.Clear();

        // One check is under way when quorum goes.
        holder.CheckNeedsMs = long.MaxValue;
        world.Run(1500);
        world.NoQuorumUntil = world.Now + 20_000;
        world.Run(19_000);
        bool hasStopped = world.Actions.Any(action => action.Contains("stop", StringComparison.Ordinal));
        world.Require(hasStopped != mayFreeze, hasStopped ? "disturbed: a frozen disk is stopped" : "stalls: a hang is ignored");
        if (mayFreeze)
        {
            holder.CheckNeedsMs = 0;
            world.Run(5000);
            holder.Runs[1] = false;
            world.Require(world.Until(() => world.Actions.Contains($"{holder.Name} start db")), "left down: no check follows");
        }

        return world.Violations;
    }
}
