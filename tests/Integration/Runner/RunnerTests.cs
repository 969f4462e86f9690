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
    [InlineData("default", nameof(Specimens.Belongs_to_the_full_tier), false)]
    [InlineData("default", nameof(Specimens.Belongs_to_the_shipped_tier), false)]
    [InlineData("default", nameof(Specimens.Is_a_sample), true)]
    [InlineData("--without-quick default", nameof(Specimens.Is_a_sample), true)]
    [InlineData("--with-shipped default", nameof(Specimens.Belongs_to_the_shipped_tier), true)]
    [InlineData("--with-shipped default", nameof(Specimens.Is_a_sample), true)]
    [InlineData("shipped", nameof(Specimens.Is_a_sample), true)]
    [InlineData("shipped", nameof(Specimens.Skips), false)]
    [InlineData("full", nameof(Specimens.Belongs_to_the_full_tier), true)]
    [InlineData("--part clusters full", nameof(Specimens.Is_a_sample), true)]
    [InlineData("--part packages full", nameof(Specimens.Is_a_sample), false)]
    public async Task A_test_runs_once_and_only_in_its_tiers_and_part(string run, string specimen, bool runs) =>
        Assert.Equal(runs ? (0, "1 passed, 0 failed", 1) : (2, "", 0), (await RunAsync(run, specimen)).Summary);

    /// <summary>This program has no quick test, so another one provides it.</summary>
    [Theory]
    [InlineData("quick", 0)]
    [InlineData("default", 0)]
    [InlineData("--without-quick default", 2)]
    public async Task CI_does_not_repeat_a_quick_test(string run, int code)
    {
        string program = RepositoryLayout.Program("tests/fencing-agents", "Cluster.Fencing.Tests");

        ProcessResult result = await ProcessRunner.RunAsync(
            RepositoryLayout.Program("tests/tools/Runner", "cluster-test"),
            [.. run.Split(' '), "PoisonPill.Tests.FormatTests", program],
            4 * Eventually.Deadline);

        Assert.True(result.ExitCode == code, result.Output + result.Error);
    }

    /// <summary>Otherwise its tests would run neither in <c>quick</c> nor in <c>ci</c>.</summary>
    [Fact]
    public void A_project_that_the_quick_tier_does_not_build_has_a_later_tier()
    {
        string root = RepositoryLayout.Root, quick = File.ReadAllText($"{root}/tests/Quick.slnf");
        string[] others =
        [
            .. Directory.GetFiles($"{root}/tests", "*.Tests.csproj", SearchOption.AllDirectories)
                .Where(project => !quick.Contains(Path.GetRelativePath(root, project), StringComparison.Ordinal)),
        ];

        Assert.NotEmpty(others);
        Assert.All(others, project => Assert.Contains(
            "[assembly: Tier(Tier.Default)]", File.ReadAllLines($"{Path.GetDirectoryName(project)}/AssemblyInfo.cs")));
    }

    [Fact]
    public async Task What_a_passed_test_has_logged_is_kept()
    {
        using TemporaryFolder folder = new();

        Run run = await RunAsync($"--results {folder["run.tsv"]} default", nameof(Specimens.Logs_a_figure));

        Assert.Equal((0, "1 passed, 0 failed", 1), run.Summary);
        Assert.Contains("Logs_a_figure\n12 ms\n", await File.ReadAllTextAsync(folder["run.log"]), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_CPU_bound_test_runs_at_low_priority() =>
        Assert.Equal((0, "1 passed, 0 failed", 1), (await RunAsync("default", nameof(Specimens.Expects_low_priority))).Summary);

    [Fact]
    public async Task A_check_counts_as_a_test_and_a_slow_run_is_reported()
    {
        Run run = await RunAsync("--check /bin/false --phase build=61 --limit 1 default", nameof(Specimens.Is_a_sample));

        Assert.Equal((1, "1 passed, 1 failed", 1), run.Summary);
        Assert.Matches("time: build 1 min 1 s, tests .*\nover the limit of 1 min by ", run.Output);
    }

    [Theory]
    [InlineData("tests/Integration/Runner/Specimens.cs", 0, null)]
    [InlineData("tests/tools/Runner/Deleted.cs", 0, null)]
    [InlineData("membership/Primitives/Deleted.cs", 60, null)]
    [InlineData("membership/Primitives/Deleted.cs", 0, "for lack of time")]
    [InlineData("tests/membership/Transport/Relay.cs", 60, null)]
    [InlineData("Directory.Build.props", 60, null)]
    [InlineData("tests/api/Page/Deleted.cs", 60, "not built from what changed")]
    public async Task A_change_runs_what_it_can_affect_and_names_the_rest(string file, int minutes, string? leftOut)
    {
        using TemporaryFolder folder = new();
        await File.WriteAllTextAsync(folder["changed"], file);

        Run run = await RunAsync($"--changed {folder["changed"]} --limit {minutes} default", nameof(Specimens.Is_a_sample));

        Assert.Equal(leftOut is null ? (0, "1 passed, 0 failed", 1) : (0, "0 passed, 0 failed", 0), run.Summary);
        Assert.Equal(leftOut is not null, run.Output.Contains($"left out, {leftOut}", StringComparison.Ordinal));
    }

    [Fact]
    public async Task After_a_change_a_failed_suite_ends_one_that_hangs()
    {
        using TemporaryFolder folder = new();
        await File.WriteAllTextAsync(folder["changed"], "tests/tools/Runner/Program.cs");

        Run run = await RunAsync($"--changed {folder["changed"]} --limit 0 default", "Meets_a_bug");

        Assert.Equal((1, "0 passed, 1 failed", 1), run.Summary);
        Assert.Contains("left out, because a test had failed", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_full_tier_skips_a_part_only_while_its_last_run_has_passed_whole()
    {
        using TemporaryFolder folder = new();

        Assert.Equal(1, await RunsAsync(nameof(Specimens.Skips)));
        Assert.Equal(1, await RunsAsync(nameof(Specimens.Is_a_sample)));
        Assert.Equal(0, await RunsAsync(nameof(Specimens.Is_a_sample)));
        Assert.Equal(1, await RunsAsync(nameof(Specimens.Fails_an_assertion), "--part clusters "));
        Assert.Empty(Directory.GetFiles(folder.Path));

        async Task<int> RunsAsync(string specimen, string part = "") =>
            (await RunAsync($"--passed {folder.Path} {part}full", specimen)).Summary.Runs;
    }

    private static async Task<Run> RunAsync(string optionsAndTier, string specimen, string ci = "")
    {
        using TemporaryFolder folder = new();
        await File.WriteAllTextAsync(folder["runs"], "");
        ProcessResult result = await ProcessRunner.RunAsync(
            "env",
            [
                $"--chdir={RepositoryLayout.Root}", $"CI={ci}", $"{Specimens.RunsVariable}={folder["runs"]}",
                RepositoryLayout.Program("tests/tools/Runner", "cluster-test"), .. optionsAndTier.Split(' '),
                $"{nameof(Specimens)}.{specimen}",
                Path.ChangeExtension(typeof(Specimens).Assembly.Location, null), "--", "-explicit", "only",
            ],
            4 * Eventually.Deadline);
        int runs = (await File.ReadAllLinesAsync(folder["runs"])).Length;
        return new Run((result.ExitCode, result.Output.TrimEnd().Split('\n')[^1], runs), result.Output);
    }

    private sealed record Run((int ExitCode, string LastLine, int Runs) Summary, string Output);
}
