using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Holders;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Tests;

/// <summary>Faults that heartbeats do not show: of lock managers, of their links, and of the links that carry the log.</summary>
[Tier(Tier.Default)]
[CpuBound]
public sealed class PartialFaultTests
{
    [Theory]
    [InlineData(LateMember.Expel)]
    [InlineData(LateMember.Fence)]
    public void No_member_pays_for_acknowledgements_that_the_leader_could_not_commit(LateMember fate)
    {
        StoryWorld story = new(
            3, suitable: plan => plan is { Watchdog: null, Devices.IsReplicated: false } && plan.LateMember == fate);
        World world = story.World;
        story.UntilReady();
        Daemon leader = story.Leader.Daemon!;
        GroupRecord group = leader.Core.State.FindGroup(world.Plan.Groups[0])!;
        story.Follower.Holders.First(holder => holder.Group == group.Name).Exit("it is restarted");
        ToyLockHolder[] healthy = [.. world.Machines.SelectMany(machine => machine.Holders)];
        while (group.Phase != GroupPhase.Starting)
        {
            Assert.True(world.RunOne(world.Now + SimTime.Seconds(1)) && world.Now < SimTime.Seconds(30));
        }

        long span = 2 * SimTime.Of(SeedPlan.AckDeadline);
        world.BulkLinks.Drop(victim: null, bytes: 0, span);
        world.RunUntil(world.Now + span);
        Assert.Equal((GroupPhase.Starting, true), (group.Phase, leader.Core.Stall?.CommitsStopped));
        story.UntilReady();

        Assert.Empty(leader.Core.State.Operations);
        Assert.All(healthy, holder => Assert.True(holder is { Alive: true, HasEnded: false }, holder.Endpoint));
    }

    [Tier(Tier.Full)]
    [Fact]
    public void Worlds_with_partial_faults_keep_every_promise_and_reach_every_outcome()
    {
        List<string> missing =
        [
            "expelled: member ", "is hung", "is cut off from", "did not acknowledge", "\"holders\"", "\"awaited\"",
            "UnreachableJoiner", "to be fenced: in group", "commits have stopped", "commits continue",
        ];
        for (ulong number = 0; number < 60; number++)
        {
            SeedResult result = SeedRun.Run(20 + (24 * number), Mutant.None, missing.Count > 0 ? int.MaxValue : 0);
            Assert.True(result.IsClean, $"seed {result.Seed} broke {result.Rule}: {result.What}");
            missing.RemoveAll(text => result.Lines.Any(line => line.Contains(text, StringComparison.Ordinal)));
        }

        Assert.Empty(missing);
    }
}
