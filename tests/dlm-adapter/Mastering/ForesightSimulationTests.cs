using Cluster.Locks.Mastering.Tests.Simulation;

namespace Cluster.Locks.Mastering.Tests;

[CpuBound]
public sealed class ForesightSimulationTests
{
    private const int Steps = 3000;

    // Every simulation of a lock space checks this. Here it is also checked that they get to it.
    [Tier(Tier.Full)]
    [Fact]
    public void A_grant_that_is_called_certain_is_made_whatever_fails()
    {
        int foreseen = 0;
        for (ulong seed = 1; seed <= 100; seed++)
        {
            SimulatedSpace space = new(seed, LockSpaceMutations.None);
            space.Run(Steps);
            foreseen += space.Foreseen;
        }

        Assert.True(foreseen >= 50, $"too tame: {foreseen} grants were foreseen");
    }

    [Fact]
    public void Foresight_that_asks_only_for_the_master_is_caught()
    {
        Violation caught = Assert.Throws<Violation>(() =>
        {
            for (ulong seed = 1; seed <= 20; seed++)
            {
                new SimulatedSpace(seed, LockSpaceMutations.None)
                {
                    IsGrantCertain = (core, root, _) => core.State == LockSpaceState.Granting && !core.IsMasteredElsewhere(root),
                }.Run(Steps);
            }
        });
        Assert.StartsWith("foresight", caught.Message, StringComparison.Ordinal);
    }
}
