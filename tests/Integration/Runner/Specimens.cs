using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Runner;

/// <summary>Tests that misbehave in their first run and pass later. Only <see cref="RunnerTests"/> runs them.</summary>
public sealed class Specimens
{
    /// <summary>Names the file to which each run of a specimen appends a line.</summary>
    internal const string RunsVariable = "CLUSTER_SPECIMEN_RUNS";

    [Fact(Explicit = true)]
    [RetryAfterTimeout]
    public void Opted_in_and_times_out() => InFirstRun(TimeOut);

    [Fact(Explicit = true)]
    [RetryAfterTimeout]
    public void Opted_in_and_always_times_out()
    {
        InFirstRun(() => { });
        TimeOut();
    }

    [Fact(Explicit = true)]
    public void Not_opted_in_but_times_out() => InFirstRun(TimeOut);

    [Fact(Explicit = true)]
    [RetryAfterTimeout]
    public void Fails_an_assertion() => InFirstRun(() => Assert.Fail("two holders"));

    [Fact(Explicit = true)]
    [RetryAfterTimeout]
    public void Breaks_a_promise() => InFirstRun(() => Promise.Kept(false, "two holders"));

    [Fact(Explicit = true)]
    [RetryAfterTimeout]
    public void Gets_a_timeout_from_the_product() => InFirstRun(() => throw new TimeoutException("no answer"));

    [Fact(Explicit = true)]
    [RetryAfterTimeout]
    public void Hides_an_assertion_behind_a_timeout() => InFirstRun(() =>
    {
        try
        {
            Assert.Fail("two holders");
        }
        finally
        {
            TimeOut();
        }
    });

    [Fact(Explicit = true)]
    [RetryAfterTimeout]
    public void Ends_the_process() => InFirstRun(() => Environment.Exit(0));

    [Fact(Explicit = true)]
    public void Logs_a_figure() => InFirstRun(() => TestContext.Current.TestOutputHelper!.WriteLine("12 ms"));

    [Fact(Explicit = true)]
    public void Skips() => InFirstRun(() => Assert.Skip("not installed: something"));

    [Fact(Explicit = true)]
    [Tier(Tier.Full)]
    public void Belongs_to_the_full_tier() => InFirstRun(() => { });

    [Fact(Explicit = true)]
    [Tier(Tier.Shipped)]
    public void Belongs_to_the_shipped_tier() => InFirstRun(() => { });

    [Fact(Explicit = true)]
    [Tier(Tier.Shipped)]
    [Sample]
    public void Is_a_sample() => InFirstRun(() => { });

    [Fact(Explicit = true)]
    [CpuBound]
    public void Expects_low_priority() => InFirstRun(() =>
        Assert.Matches(@"^([4-9]|1\d)$", File.ReadAllText("/proc/self/stat").Split(") ")[^1].Split(' ')[16])); // The nice value.

    [Fact(Explicit = true)]
    public void Meets_a_bug_and_fails() => InFirstRun(() => Assert.Fail("two holders"));

    [Fact(Explicit = true)]
    [CpuBound]
    public Task Meets_a_bug_and_hangs() => Task.Delay(5 * Eventually.Deadline);

    private static void TimeOut() => throw new WaitTimeoutException("waited in vain");

    private static void InFirstRun(Action misbehave)
    {
        string runs = Environment.GetEnvironmentVariable(RunsVariable)!;
        File.AppendAllLines(runs, ["run"]);
        if (File.ReadAllLines(runs).Length == 1)
        {
            misbehave();
        }
    }
}
