using System.Text.Json;
using Cluster.Tests.DevCluster;
using Cluster.Tests.DevCluster.Guests;
using Cluster.Tests.Support;

namespace Cluster.Kernel.Tests;

/// <summary>The benchmark as a user runs it, only quickly: that it measures, not what.</summary>
[Tier(Tier.Full)]
public class KernelBenchTests
{
    [Fact]
    public async Task The_kernel_benchmark_measures_both_systems_and_writes_it_down()
    {
        string kernel = KernelSettings.Kernels[0];
        Assert.SkipWhen(GuestImage.Missing(kernel) is not null, GuestImage.Missing(kernel) ?? "");
        using TemporaryFolder folder = new();
        string timing = new GuestClusterOptions { Folder = folder.Path }.Timing;
        string file = folder["report.json"];

        ProcessResult result = await ProcessRunner.RunAsync(
            RepositoryLayout.Program("tests/tools/Benchmarks", "cluster-bench"),
            ["kernel", "--quick", "--kernel", kernel, "--timing", timing, "--json", file],
            TimeSpan.FromMinutes(12));

        Assert.True(result.ExitCode == 0, result.Output + result.Error);
        TestContext.Current.TestOutputHelper?.WriteLine(result.Output);
        using JsonDocument report = JsonDocument.Parse(await File.ReadAllTextAsync(file));
        JsonElement[] rows = [.. report.RootElement.GetProperty("systems").EnumerateArray()];
        Assert.Equal(["cluster", "corosync"], rows.Select(row => $"{row.GetProperty("system")}"));
        Assert.All(rows, row =>
        {
            Assert.Equal(3, row.GetProperty("pingPongPerSecond").EnumerateArray().Count(rate => rate.GetDouble() > 0));
            Assert.True(row.GetProperty("medianFailoverMs").GetDouble() > 0);
        });
    }
}
