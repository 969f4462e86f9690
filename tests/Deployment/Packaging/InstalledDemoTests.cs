using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.RegularExpressions;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Packaging.Tests;

/// <summary>The demo for a user who has the package and nothing else: no checkout, no .NET, no root.</summary>
[Tier(Tier.Shipped)]
[Trait("Machine", "Exclusive")]
[Collection(nameof(InstalledDemoTests))]
[CollectionDefinition(nameof(InstalledDemoTests), DisableParallelization = true)]
public sealed class InstalledDemoTests(BuiltPackages packages)
{
    /// <summary>Only the built-in simulator can lie, so the first case needs no ipmi_sim even where that is installed.</summary>
    [Theory]
    [Tier(Tier.Full)]
    [InlineData("--break", "bmc-lies", "--tolerance=0")]
    [InlineData("--engine", Engines.DotNext, "--tolerance=0")]
    public Task It_fences_with_a_lying_BMC_and_with_the_other_engine(string option, params string[] more) =>
        It_fences_a_node_and_leaves_nothing_behind(option, more);

    [Theory]
    [InlineData("--stop", "follower")]
    public async Task It_fences_a_node_and_leaves_nothing_behind(string option, params string[] more)
    {
        Assert.SkipUnless(Programs.Installed("ip", "pgrep"), Programs.Missing("ip", "pgrep"));
        UnpackedPackage root = await packages.ProgramsAsync();
        using TemporaryFolder home = new();
        string dotnet = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../.."));

        ProcessResult demo = await ProcessRunner.RunAsync(
            BuiltPackages.Source("tests/Deployment/Packaging/stranger.sh"),
            [home.Path, RepositoryLayout.Root, dotnet, "--", root["usr/bin/clusterctl"], "demo", option, .. more, "--json"],
            TimeSpan.FromMinutes(5));

        Assert.True(demo.ExitCode == 0, demo.Error);
        JsonElement report = JsonElement.Parse(demo.Output);
        Assert.True(report.GetProperty("ok").GetBoolean());
        Assert.Equal("observed-off", report.GetProperty("evidence").GetString());
        Assert.True(report.GetProperty("operations").GetProperty("inProcess").GetInt64() > 0);
        Assert.True(report.GetProperty("operations").GetProperty("userSpace").GetInt64() > 0);
        Assert.Empty(Directory.GetFileSystemEntries(home.Path));
        if (option == "--stop")
        {
            string shown = ManualBlock.In("text").Single(block => block.Page == "README.md").Code;
            Assert.Subset(StepsOf(demo.Error), StepsOf(shown));
        }
    }

    [Fact]
    public async Task It_names_a_program_that_is_missing()
    {
        using TemporaryFolder own = new();
        UnpackedPackage root = await UnpackedPackage.OfAsync((await packages.GetAsync()).Programs, own["root"]);
        File.Delete(root["usr/lib/clusterd/lockd"]);

        ProcessResult demo = await ProcessRunner.RunAsync(root["usr/bin/clusterctl"], ["demo"], Eventually.Deadline);

        Assert.Equal(1, demo.ExitCode);
        Assert.Contains("usr/lib/clusterd/lockd is missing; install the package clusterd", demo.Error, StringComparison.Ordinal);
    }

    /// <summary>The lines up to their first comma, without their numbers.</summary>
    private static HashSet<string> StepsOf(string output) =>
        [.. output.TrimEnd().Split('\n').Select(line => Regex.Replace(line.Split(',')[0], @"[\d.]+", "").Trim())];
}
