using System.Diagnostics;
using System.Text.Json;

namespace Cluster.Tests.DevCluster;

/// <summary>Runs the demo as a user does, and checks its report. The integration tests compile this file too.</summary>
internal static class DemoRun
{
    public static async Task RunAsync(
        string option, string value, string evidence, string engine = Engines.BuiltIn, int toleranceMs = 6000)
    {
        string report = Path.GetTempFileName();
        using Process demo = Process.Start(new ProcessStartInfo(
            ProgramPaths.Clusterctl, ["demo", option, value, "--engine", engine, "--report", report])
        {
            RedirectStandardOutput = true,
        })!;
        string output = await demo.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        await demo.WaitForExitAsync(TestContext.Current.CancellationToken);

        Assert.True(demo.ExitCode == 0, output);
        using JsonDocument json = JsonDocument.Parse(await File.ReadAllTextAsync(report, TestContext.Current.CancellationToken));
        Assert.True(json.RootElement.GetProperty("ok").GetBoolean());
        Assert.Equal(engine, json.RootElement.GetProperty("engine").GetString());
        Assert.Equal(evidence, json.RootElement.GetProperty("evidence").GetString());
        Assert.True(json.RootElement.GetProperty("countersExact").GetBoolean());
        Assert.True(json.RootElement.GetProperty("tokensIncreasing").GetBoolean());
        Dictionary<string, double> at = json.RootElement.GetProperty("timeline").EnumerateArray()
            .DistinctBy(step => step.GetProperty("step").GetString())
            .ToDictionary(step => step.GetProperty("step").GetString()!, step => step.GetProperty("atMs").GetDouble());
        double proven = at[evidence == "observed-off" ? "observedOff" : "confirmed"];
        Assert.True(at["inProcessGranting"] >= proven && at["userSpaceGranting"] >= proven, output);
        Assert.Equal(toleranceMs, json.RootElement.GetProperty("toleranceMs").GetInt32());
        Assert.Equal(toleranceMs > 0, json.RootElement.TryGetProperty("pause", out JsonElement pause));
        if (toleranceMs > 0)
        {
            Assert.True(pause.GetProperty("sameIncarnation").GetBoolean(), output);
            Assert.True(pause.GetProperty("locksKept").GetBoolean(), output);
            Assert.Equal(0, pause.GetProperty("powerOffs").GetInt32());
            Assert.True(at["suspected"] < at["down"] && at["down"] > toleranceMs - 1000, output);
        }

        File.Delete(report);
    }
}
