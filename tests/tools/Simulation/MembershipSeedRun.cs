using Cluster.Simulation.Faults;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Sessions;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation;

/// <summary>Runs one seed of the membership world from an empty cluster through its faults to recovery.</summary>
internal static class MembershipSeedRun
{
    /// <param name="seed">Decides everything.</param>
    /// <param name="mutant">A mistake to make, or <see cref="Mutant.None"/>.</param>
    /// <param name="lines">How many lines of the trace to keep as text.</param>
    /// <param name="guarded">Whether machines have watchdogs; null leaves it to the seed, or to a mistake that only shows with them.</param>
    public static SeedResult Run(ulong seed, Mutant mutant, int lines = 0, bool? guarded = null)
    {
        SeedPlan plan = new(seed, mutant.Guarded ?? guarded);
        return Run(new World(plan, mutant, lines) { Absent = plan.Absent });
    }

    /// <summary>Runs a new world, which the caller can inspect afterwards.</summary>
    public static SeedResult Run(World world)
    {
        SeedPlan plan = world.Plan;
        return SeedResult.Of(world, () =>
        {
            world.Trace.Line(0, $"{plan}");
            RandomStream start = world.Stream("start");
            foreach (Machine machine in world.Members)
            {
                if (plan.Absent.Contains(machine.Id))
                {
                    // The leader brings it in like any voter that comes with an empty disk.
                    machine.ReplaceDisk(isVoter: true, after: start.LogMs(1_000, 15_000));
                    continue;
                }

                world.After(start.LogMs(1, 600), () => machine.PowerOn("the first time"));
            }

            if (plan.Mishap == Mishap.None)
            {
                new FaultSchedule(world).Start(plan.ReplacesDisks ? [.. FaultSchedule.Of(plan), new DiskReplacement()] : FaultSchedule.Of(plan));
            }
            else
            {
                new MishapStory(world).Start();
            }

            if (plan.AddsSlowLinks)
            {
                new FaultSchedule(world, "slow links").Start([new SlowLink(ofLocks: false), new SlowLink(ofLocks: true)]);
            }

            world.Fleet.Start();
            new Chatter(world).Start();
            new StateReader(world).Start();
            new DeviceSetup(world).Start();
            new LostOutcome(world).Start();
            new Orchestrator(world).Start();
            if (plan is { Class: SeedClass.Disturbances, HasSessions: true })
            {
                new ContainmentStory(world).Run();
            }
            else if (plan.ShutsDown)
            {
                new ShutdownStory(world).Run();
            }
            else if (plan.Class == SeedClass.Disturbances)
            {
                DisturbanceStory.Run(world);
            }
            else
            {
                world.RunUntil(plan.FaultsEnd);
            }

            new Worlds.Recovery(world).Run();
        }, () => world.Checks.EventCount);
    }
}
