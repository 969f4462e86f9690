using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Faults;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Tests;

/// <summary>S9 in whole clusters: every mishap is survived.</summary>
[Tier(Tier.Default)]
[CpuBound]
public sealed class EvidenceTests
{
    public static TheoryData<string> Mishaps => [.. Enum.GetNames<Mishap>().Except([nameof(Mishap.None)])];

    [Theory]
    [MemberData(nameof(Mishaps))]
    public void A_world_with_a_mishap_keeps_every_promise(string name)
    {
        Mutant chooser = Mutant.Find("unseen-device-trusted")! with { Mishap = Enum.Parse<Mishap>(name) };
        SeedResult result = SeedRun.Run(chooser.Seeds(1).First(), Mutant.None, int.MaxValue);

        Assert.True(result.IsClean, $"seed {result.Seed} broke {result.Rule}: {result.What}");
        Assert.Contains(result.Lines, line => line.Contains("nodeFenced", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_exact_copy_does_not_take_the_place_of_an_original_that_hangs_later(bool originalLeads)
    {
        StoryWorld story = Healthy();
        (Machine original, Machine other) = originalLeads ? (story.Leader, story.Follower) : (story.Follower, story.Leader);
        ClusterState state = other.Daemon!.Core.State;
        Incarnation incarnation = original.Daemon!.Core.Incarnation;

        new MachineCopy(story.World, original, other.Daemon, isExact: true).Start();
        story.Until("the copy is noticed", () => state.FindNode(original.Id)!.HasCopy);
        original.Pause(SimTime.Seconds(30));
        story.Until("the original is fenced", () => state.Operations.Any(operation => operation.Evidence != Evidence.None));

        FenceOperation fence = state.Operations.First(operation => operation.Evidence != Evidence.None);
        Assert.Equal((incarnation, Evidence.ObservedOff), (fence.Incarnation, fence.Evidence));
    }

    [Fact]
    public void Machines_that_all_reboot_at_once_join_again_without_a_fence()
    {
        StoryWorld story = Healthy();
        foreach (Machine machine in story.World.Machines)
        {
            machine.PowerOff("by the test");
            machine.PowerOn("by the test");
        }

        story.Until("all are members again", () => story.World.Machines.All(machine =>
            machine.Daemon is { } daemon && daemon.Core.LeaseDeadline > machine.Clock.Now));

        Assert.Empty(story.Leader.Daemon!.Core.State.Operations);
    }

    private static StoryWorld Healthy()
    {
        StoryWorld story = new(3, suitable: plan =>
            plan.Watchdog is null
            && plan.Timing.StartupGrace > TimeSpan.FromSeconds(2)
            && plan.Groups.All(group => plan.RequiredEvidence(group) == Evidence.ConfirmedByHuman));
        story.UntilReady();
        story.Until("every device was seen on", story.World.Keeper.AreAllTrusted);
        return story;
    }
}
