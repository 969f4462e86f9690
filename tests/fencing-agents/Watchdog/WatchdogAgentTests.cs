using Cluster.Fencing.Tests;

namespace Cluster.Fencing.Watchdog.Tests;

public sealed class WatchdogAgentTests
{
    private static readonly SelfFencing s_known = new(17, TimeSpan.FromSeconds(11), TimeSpan.FromMilliseconds(770), 1.1);
    private static readonly TimeSpan s_wait = TimeSpan.FromMilliseconds(770 + 12_100 + 1_000);
    private readonly CountingTime _time = new();

    [Fact]
    public async Task Off_succeeds_when_lease_watchdog_and_margin_are_over_and_not_a_moment_before()
    {
        Task<FenceResult> off = Agent().ExecuteAsync(Off(s_known), CancellationToken.None);
        _time.Advance(s_wait - TimeSpan.FromTicks(1));
        Assert.False(off.IsCompleted);

        await AdvanceUntil(off, TimeSpan.FromMilliseconds(1));
        FenceResult result = await off;

        Assert.Equal((true, FenceEvidence.SelfFenced, PowerState.Unknown, FenceFailure.None), (result.Succeeded, result.Evidence, result.Power, result.Failure));
        Assert.Contains("13.87 s", result.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_the_agent_takes_and_can_is_told__check_metadata_watchdog()
    {
        FenceAgentDescription about = await new FenceAgentRegistry([new WatchdogAgentFactory()]).DescribeAsync("watchdog", CancellationToken.None);
        Assert.Equal(("watchdog", FenceAgentKind.SelfFencing, false, false), (about.Agent, about.Kind, about.AcceptsOtherParameters, about.UnfencesAtJoin));
        Assert.Equal([FenceAction.Off, FenceAction.On, FenceAction.Monitor], about.Actions);
        FenceParameter margin = Assert.Single(about.Parameters);
        Assert.Equal(("margin", false, false, "1s", FenceParameterType.Duration), (margin.Name, margin.Required, margin.Secret, margin.Default, margin.Type));
        Assert.NotEmpty(about.Summary);
        Assert.NotEmpty(margin.Description);
    }

    [Theory]
    [InlineData(WatchdogExposure.Unchecked, "systemctl show")]
    [InlineData(WatchdogExposure.OpenedBySystemd, "RebootWatchdogSec")]
    [InlineData(WatchdogExposure.NoResetAfterExit, "--after-exit")]
    [InlineData(WatchdogExposure.ResetNotPermitted, "sysrq-trigger")]
    [InlineData((WatchdogExposure)9, "see the log")]
    public async Task An_exposed_watchdog_is_no_evidence_and_its_probe_says_why(WatchdogExposure exposure, string remedy)
    {
        SelfFencing known = s_known with { Guard = ExposedGuard.Announce(exposure, s_known.Guard) };

        FenceResult result = await Agent().ExecuteAsync(Off(known), CancellationToken.None);
        FenceProbe probe = await Agent().ProbeAsync(
            new ProbeRequest("n2", s_wait) { SelfFencing = known }, CancellationToken.None);

        Assert.Equal((false, FenceFailure.Configuration, false), (result.Succeeded, result.Failure, probe.IsSound));
        Assert.Contains(remedy, probe.Detail, StringComparison.Ordinal);
        Assert.True(SelfFencingTime.Wait(known, TimeSpan.Zero) > TimeSpan.FromDays(49), "an older executor must refuse it too");
    }

    [Fact]
    public async Task A_timer_that_fires_early_does_not_shorten_the_wait()
    {
        _time.FiresEarlyBy = TimeSpan.FromSeconds(2);
        Task<FenceResult> off = new WatchdogAgent(new WatchdogOptions(TimeSpan.FromSeconds(1)), _time)
            .ExecuteAsync(Off(s_known), CancellationToken.None);

        for (TimeSpan passed = TimeSpan.Zero; passed < s_wait - TimeSpan.FromMilliseconds(500); passed += TimeSpan.FromMilliseconds(500))
        {
            await Eventually.Holds(() => _time.Waiting == 1, "the agent to wait on a timer");
            Assert.False(off.IsCompleted);
            _time.Advance(TimeSpan.FromMilliseconds(500));
        }

        await AdvanceUntil(off, TimeSpan.FromMilliseconds(500));
        Assert.True((await off).Succeeded);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_target_that_said_nothing_of_a_watchdog_is_never_taken_for_stopped(bool known)
    {
        FenceResult result = await Agent().ExecuteAsync(Off(known ? s_known with { Guard = TimeSpan.Zero } : null), CancellationToken.None);

        Assert.Equal((false, FenceEvidence.None, FenceFailure.Configuration), (result.Succeeded, result.Evidence, result.Failure));
        Assert.Contains("n2 did not report", result.Detail, StringComparison.Ordinal);
        Assert.Contains("Configure 'watchdog' on n2", result.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_attempt_that_is_too_short_fails_at_once_and_says_how_long_it_must_be()
    {
        FenceResult result = await Agent().ExecuteAsync(Off(s_known) with { Deadline = TimeSpan.FromSeconds(12) }, CancellationToken.None);

        Assert.Equal((false, FenceFailure.Configuration), (result.Succeeded, result.Failure));
        Assert.Contains("Set fencing.attemptDeadline to at least 15 s", result.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Cancelling_gives_no_evidence()
    {
        using var cancellation = new CancellationTokenSource();
        Task<FenceResult> off = Agent().ExecuteAsync(Off(s_known), cancellation.Token);
        await cancellation.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => off);
    }

    [Fact]
    public async Task Switching_on_is_left_to_the_machine_and_its_power_state_is_not_guessed()
    {
        FenceResult on = await Agent().ExecuteAsync(new FenceRequest("n2", FenceAction.On, TimeSpan.FromSeconds(1)), CancellationToken.None);
        Assert.Equal((true, FenceEvidence.None, PowerState.Unknown), (on.Succeeded, on.Evidence, on.Power));

        FenceResult status = await Agent().ExecuteAsync(new FenceRequest("n2", FenceAction.Status, TimeSpan.FromSeconds(1)), CancellationToken.None);
        Assert.Equal((false, FenceFailure.Configuration), (status.Succeeded, status.Failure));
    }

    [Fact]
    public async Task A_probe_fails_for_a_target_that_has_no_guard_and_for_no_other()
    {
        IFenceAgent agent = Agent();
        var probe = new ProbeRequest("n2", TimeSpan.FromSeconds(1));

        Assert.True((await agent.ProbeAsync(probe, CancellationToken.None)).IsSound);
        Assert.True((await agent.ProbeAsync(probe with { SelfFencing = s_known }, CancellationToken.None)).IsSound);
        FenceProbe bad = await agent.ProbeAsync(probe with { SelfFencing = s_known with { Guard = TimeSpan.Zero } }, CancellationToken.None);
        Assert.Equal((false, FenceFailure.Configuration), (bad.IsSound, bad.Failure));
    }

    [Fact]
    public async Task A_probe_fails_when_an_attempt_would_be_too_short_to_wait_the_watchdog_out()
    {
        IFenceAgent agent = Agent();
        var probe = new ProbeRequest("n2", TimeSpan.FromSeconds(1)) { SelfFencing = s_known, OffWithin = s_wait + TimeSpan.FromMilliseconds(1) };

        Assert.True((await agent.ProbeAsync(probe, CancellationToken.None)).IsSound);
        FenceProbe bad = await agent.ProbeAsync(probe with { OffWithin = s_wait - TimeSpan.FromMilliseconds(1) }, CancellationToken.None);
        Assert.Equal((false, FenceFailure.Configuration), (bad.IsSound, bad.Failure));
        Assert.Contains("fencing.attemptDeadline", bad.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("0s", 0)]
    [InlineData("500ms", 500)]
    [InlineData("1.5s", 1500)]
    [InlineData("2", 2000)]
    [InlineData("1m", 60000)]
    public void The_margin_is_a_time(string text, int ms) => Assert.Equal(TimeSpan.FromMilliseconds(ms), WatchdogOptions.From(Device(text)).Margin);

    [Theory]
    [InlineData("soon")]
    [InlineData("-1s")]
    [InlineData("11m")]
    public void A_margin_that_is_none_is_an_error_that_names_device_and_parameter(string text)
    {
        var error = Assert.Throws<FenceConfigurationException>(() => WatchdogOptions.From(Device(text)));
        Assert.StartsWith($"Fence device 'dog': parameter 'margin' is '{text}'.", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Two_targets_are_waited_for_at_the_same_time()
    {
        WatchdogAgent agent = Agent();
        Task<FenceResult> one = agent.ExecuteAsync(Off(s_known), CancellationToken.None);
        Task<FenceResult> other = agent.ExecuteAsync(Off(s_known) with { Target = "n3" }, CancellationToken.None);

        _time.Advance(s_wait);
        await AdvanceUntil(Task.WhenAll(one, other), TimeSpan.FromMilliseconds(1));

        Assert.True((await one).Succeeded && (await other).Succeeded);
    }

    private static FenceDevice Device(string margin) => new("dog", "watchdog", ["n2"], new Dictionary<string, string> { ["margin"] = margin });

    private static FenceRequest Off(SelfFencing? known) => new("n2", FenceAction.Off, TimeSpan.FromSeconds(20)) { SelfFencing = known };

    private WatchdogAgent Agent() => new(new WatchdogOptions(TimeSpan.FromSeconds(1)), _time);

    private Task AdvanceUntil(Task task, TimeSpan step) => Eventually.Holds(
        () =>
        {
            if (_time.Waiting > 0)
            {
                _time.Advance(step);
            }

            return task.IsCompleted;
        },
        "the agent to end its wait");
}
