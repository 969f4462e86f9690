using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Tests;

/// <summary>
/// The leader or the executor dies after each thing that happens to a fence operation: no fence is lost, none succeeds without evidence, and nobody's death
/// costs more than one action more of each switch.
/// </summary>
[Tier(Tier.Full)]
[CpuBound]
public sealed class FenceStepTests
{
    public static TheoryData<string> Stories { get; } =
    [
        "leader, which is the executor, loses power",
        "leader, which is the executor, has its daemon killed",
        "leader beside another executor has its daemon killed",
        "executor that does not lead has its daemon killed",
        "executor that does not lead loses power",
    ];

    [Theory]
    [MemberData(nameof(Stories))]
    public void Whoever_dies_at_whichever_step_no_fence_is_lost(string story) => DieAtEachStep(story, isLong: false);

    /// <summary>The same where each attempt is delayed, the first level's devices fail, the second's do it, and the target must be let in again.</summary>
    [Theory]
    [MemberData(nameof(Stories))]
    public void Whoever_dies_at_whichever_step_no_fence_is_lost_on_the_long_way_through_levels_devices_and_delays(string story) => DieAtEachStep(story, isLong: true);

    private static void DieAtEachStep(string story, bool isLong)
    {
        bool other = !story.Contains("which is the executor", StringComparison.Ordinal);
        bool executorDies = story.StartsWith("executor", StringComparison.Ordinal);
        bool power = story.EndsWith("loses power", StringComparison.Ordinal);
        int steps = Count(other, isLong);
        Assert.InRange(steps, isLong ? 60 : 15, isLong ? 1_000 : 400);

        List<string> failures = [];
        Lock gate = new();
        Parallel.For(0, steps, step =>
        {
            if (Failure(new FenceSteps(other, isLong), isLong, executorDies, power, step) is { } failure)
            {
                lock (gate)
                {
                    failures.Add($"step {step} of {steps}: {failure}");
                }
            }
        });
        Assert.True(failures.Count == 0, string.Join('\n', failures.Take(5)));
    }

    private static int Count(bool leaderCannot, bool isLong)
    {
        FenceSteps steps = new(leaderCannot, isLong);
        steps.Begin();
        int count = 1;
        while (steps.Next())
        {
            count++;
        }

        return count;
    }

    private static string? Failure(FenceSteps steps, bool isLong, bool executorDies, bool power, int at)
    {
        // Whoever must be let in is switched on once more for that.
        int mostOn = isLong ? 3 : 2;
        try
        {
            steps.Begin();
            for (int i = 0; i < at; i++)
            {
                Assert.True(steps.Next());
            }

            Machine victim = executorDies ? steps.Executor ?? steps.Leader : steps.Leader;
            if (power)
            {
                victim.PowerOff("killed by the test");
            }
            else
            {
                victim.CrashProcess(SimTime.Seconds(2));
            }

            FenceOperation operation = steps.Finish();
            int off = Most(steps, AttemptAction.SwitchOff);
            int on = Most(steps, AttemptAction.SwitchOn);
            return operation.Phase != FencePhase.Closed || operation.Result is not ("powered-on" or "fenced" or "on-failed") ? $"{operation.Id} is {operation.Phase} {operation.Result}"
                : operation.Evidence != Evidence.ObservedOff ? $"{operation.Id} succeeded on {operation.Evidence}"
                : off > 2 || on > mostOn ? $"{off} times off and {on} times on"
                : null;
        }
        catch (ViolationException violation)
        {
            return $"{violation.Rule}: {violation.What}";
        }
    }

    /// <summary>How often the switch that acted most has done this to the target.</summary>
    private static int Most(FenceSteps steps, AttemptAction action) => steps.Acted
        .Where(acted => acted.Target == steps.Target.Name && acted.Action == action)
        .GroupBy(acted => acted.Switch)
        .Select(group => group.Count())
        .DefaultIfEmpty(0)
        .Max();
}
