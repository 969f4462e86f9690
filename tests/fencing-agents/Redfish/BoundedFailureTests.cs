using System.Diagnostics;
using Cluster.Tests.RedfishSimulator;

namespace Cluster.Fencing.Redfish.Tests;

/// <summary>Runs alone, because it counts what the whole process allocates.</summary>
[Tier(Tier.Full)]
[Collection(nameof(BoundedFailureTests))]
[CollectionDefinition(nameof(BoundedFailureTests), DisableParallelization = true)]
public sealed class BoundedFailureTests : RedfishTest
{
    public static TheoryData<string, BadAnswer> Everywhere()
    {
        var all = new TheoryData<string, BadAnswer>();
        foreach (var kind in Enum.GetValues<BadAnswer>().Where(kind => kind != BadAnswer.Redirect))
        {
            foreach (var path in new[] { BadAnswerTests.Root, BadAnswerTests.Sessions, BadAnswerTests.System })
            {
                all.Add(path, kind);
            }
        }

        return all;
    }

    [Theory]
    [MemberData(nameof(Everywhere))]
    public async Task A_bad_answer_is_a_bounded_failure_and_never_evidence(string path, BadAnswer kind)
    {
        await StartAsync();
        Faults.BadPath = path;
        Faults.BadAnswer = kind;
        var started = Stopwatch.GetTimestamp();
        var deadline = TimeSpan.FromMilliseconds(1200);
        var before = GC.GetTotalAllocatedBytes();
        var result = await Device(("authentication", "session")).RunAsync(FenceAction.Off, deadline);
        var took = Stopwatch.GetElapsedTime(started);
        Assert.True(
            !result.Succeeded && result.Evidence == FenceEvidence.None && result.Failure != FenceFailure.None, result.ToString());
        IsFitToBeShown(result.Detail);
        Assert.InRange(took, TimeSpan.Zero, deadline + TimeSpan.FromSeconds(10));
        Assert.InRange(GC.GetTotalAllocatedBytes() - before, 0, 400L * 1024 * 1024);
        Assert.True(Power.IsOn());
    }
}
