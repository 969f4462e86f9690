using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Runner;

/// <summary>What the test runner retries, and what it counts as a failure: the real runner on real xunit tests.</summary>
public sealed class RunnerTests
{
    [Theory]
    [InlineData(nameof(Specimens.Fails_an_assertion), 1)]
    [InlineData(nameof(Specimens.Breaks_a_promise), 1)]
    [InlineData(nameof(Specimens.Hides_an_assertion_behind_a_timeout), 1)]
    [InlineData(nameof(Specimens.Gets_a_timeout_from_the_product), 1)]
    [InlineData(nameof(Specimens.Not_opted_in_but_times_out), 1)]
    [InlineData(nameof(Specimens.Ends_the_process), 1)]
    [InlineData(nameof(Specimens.Opted_in_and_always_times_out), 2)]
    public async Task The_run_is_red(string specimen, int runs) =>
        Assert.Equal((1, "0 passed, 1 failed", runs), (await RunAsync("default", specimen)).Summary);

    [Fact]
    public async Task A_test_that_opted_in_runs_again_after_a_timeout_and_is_named()
    {
        Run run = await RunAsync("default", nameof(Specimens.Opted_in_and_times_out));

        Assert.Equal((0, "1 passed, 0 failed", 2), run.Summary);
        Assert.Contains($"passed only when run again: {typeof(Specimens).FullName}", run.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("true", 1, "0 passed, 1 failed")]
    [InlineData("", 0, "0 passed, 0 failed, 1 skipped")]
    public async Task A_skip_fails_in_CI_only(string ci, int code, string lastLine) =>
        Assert.Equal((code, lastLine, 1), (await RunAsync("default", nameof(Specimens.Skips), ci)).Summary);

    [Theory]
    [InlineData("default", 2, "", 0)]
    [InlineData("full", 0, "1 passed, 0 failed", 1)]
    public async Task A_test_runs_once_and_only_in_its_most_expensive_tier(string tier, int code, string lastLine, int runs) =>
        Assert.Equal((code, lastLine, runs), (await RunAsync(tier, nameof(Specimens.Belongs_to_the_full_tier))).Summary);

    private static async Task<Run> RunAsync(string tier, string specimen, string ci = "")
    {
        using TemporaryFolder folder = new();
        await File.WriteAllTextAsync(folder["runs"], "");
        ProcessResult result = await ProcessRunner.RunAsync(
            "env",
            [
                $"CI={ci}", $"{Specimens.RunsVariable}={folder["runs"]}",
                RepositoryLayout.Program("tests/tools/Runner", "cluster-test"), tier, $"{nameof(Specimens)}.{specimen}",
                Path.ChangeExtension(typeof(Specimens).Assembly.Location, null), "--", "-explicit", "only",
            ],
            Eventually.Deadline);
        int runs = (await File.ReadAllLinesAsync(folder["runs"])).Length;
        return new Run((result.ExitCode, result.Output.TrimEnd().Split('\n')[^1], runs), result.Output);
    }

    private sealed record Run((int ExitCode, string LastLine, int Runs) Summary, string Output);
}
