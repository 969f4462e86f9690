using Cluster.Api.Server.Tests.Support;
using Cluster.Fencing;
using Cluster.Fencing.Driver;

namespace Cluster.Api.Server.Tests;

/// <summary>An executor that is no prober has no finding of its own that would stop it.</summary>
public sealed class ReportedWrongMachineTests
{
    [Theory]
    [InlineData(FenceFailure.WrongTarget)]
    [InlineData(null)]
    public async Task A_device_that_a_prober_found_wrong_is_probed_before_it_acts(FenceFailure? failure)
    {
        var bench = new FenceBench(new FenceDevice("bmc", "fake", ["n2"], new Dictionary<string, string> { ["address"] = "x" }))
        {
            Probe = _ =>
                FenceProbe.From(failure is { } kind ? FenceResult.Failed(kind, "n3") : FenceResult.Done(PowerState.On, "")),
        };
        var report = new KnownPath("bmc", 0, "n4", Sound: false, "wrong-target", "It belongs to n3.", "", 0);
        var attempt = new FenceAttempt("n2", 1, FenceAction.Off, TimeSpan.FromSeconds(20));

        (_, FenceResult? refusal) = await new WrongMachineCheck(bench.Engine.FilePaths, (_, _) => report)
            .RunAsync(attempt, ["bmc"], TestContext.Current.CancellationToken);

        Assert.Equal(failure, refusal?.Failure);
    }
}
