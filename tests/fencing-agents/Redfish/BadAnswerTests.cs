using System.Diagnostics;
using Cluster.Fencing.Tests;
using Cluster.Tests.RedfishSimulator;

namespace Cluster.Fencing.Redfish.Tests;

[Tier(Tier.Default)]
public sealed class BadAnswerTests : RedfishTest
{
    internal const string Root = "/redfish/v1";
    internal const string System = "/redfish/v1/Systems/System.1";
    internal const string Sessions = "/redfish/v1/SessionService/Sessions";
    private const string Reset = $"{System}/Actions/ComputerSystem.Reset";

    [Theory]
    [InlineData(BadAnswer.Html)]
    [InlineData(BadAnswer.BrokenJson)]
    [InlineData(BadAnswer.ServerError)]
    public async Task An_order_is_judged_by_the_power_state_whatever_it_is_answered_with(BadAnswer kind)
    {
        await StartAsync();
        Faults.BadPath = Reset;
        Faults.BadAnswer = kind;
        var result = await Device().RunAsync(FenceAction.Off, TimeSpan.FromSeconds(2));
        Assert.False(result.Succeeded, result.Detail);
        Assert.True(Power.IsOn());
    }

    [Fact]
    public async Task A_service_that_is_silent_is_unreachable_and_asked_again_and_again_within_the_deadline()
    {
        await StartAsync();
        Faults.BadPath = "*";
        Faults.BadAnswer = BadAnswer.Silence;
        var result = await Device(("answerSeconds", "1")).RunAsync(FenceAction.Off, 1.5 * ShortDeadline.Length);
        HasFailed(result, FenceFailure.Unreachable, "did not answer");
        Assert.True(Service.Requests.Count > 1, "it should have asked more than once");
    }

    [Fact]
    public async Task A_port_that_nobody_listens_at_is_unreachable()
    {
        await using var device = new RedfishDevice(FreePorts.Take(), Password);
        HasFailed(await device.RunAsync(FenceAction.Off, ShortDeadline.Length), FenceFailure.Unreachable, "refuses connections");
        var probe = await device.ProbeAsync(ShortDeadline.Length);
        Assert.Equal((ProbeVerdict.Bad, ProbeVerdict.Unknown, false), (probe.Reach, probe.Credentials, probe.IsSound));
    }

    [Fact]
    public async Task A_name_that_does_not_resolve_is_unreachable()
    {
        await StartAsync();
        var result = await Device(("address", "no-such-host.invalid")).RunAsync(FenceAction.Status, TimeSpan.FromSeconds(1));
        Assert.Equal(FenceFailure.Unreachable, result.Failure);
    }

    [Fact]
    public async Task A_service_that_is_busy_is_asked_again()
    {
        await StartAsync();
        Faults.BusyAnswers = 3;
        IsObservedOff(await Device().RunAsync(FenceAction.Off));
    }

    [Fact]
    public async Task A_service_that_asks_for_a_while_gets_it()
    {
        await StartAsync();
        Faults.BusyAnswers = 1;
        Faults.RetryAfterSeconds = 1;
        var started = Stopwatch.GetTimestamp();
        IsObservedOff(await Device().RunAsync(FenceAction.Off));

        // A timer may fire a moment before another clock says so.
        Assert.True(Stopwatch.GetElapsedTime(started) >= TimeSpan.FromSeconds(0.95));
    }

    [Fact]
    public async Task A_service_that_asks_for_more_time_than_there_is_is_asked_in_what_there_is()
    {
        await StartAsync();
        Faults.BusyAnswers = 1;
        Faults.RetryAfterSeconds = 300;
        IsObservedOff(await Device().RunAsync(FenceAction.Off, 2 * ShortDeadline.Length));
    }

    [Fact]
    public async Task A_service_that_stays_busy_is_told_with_its_words()
    {
        await StartAsync();
        Faults.BusyAnswers = int.MaxValue;
        HasFailed(
            await Device().RunAsync(FenceAction.Off, ShortDeadline.Length),
            FenceFailure.Device, "503", "ServiceTemporarilyUnavailable");
    }

    [Theory]
    [InlineData("http://127.0.0.2/redfish/v1/", "127.0.0.2")]
    [InlineData("https://127.0.0.1/redfish/v1/", "https://127.0.0.1")]
    [InlineData("//elsewhere.example.org/redfish/v1/", "elsewhere.example.org")]
    [InlineData("/redfish/v1/", "redirects")]
    public async Task A_redirection_to_another_host_or_in_circles_is_not_followed(string to, string word)
    {
        await StartAsync();
        Faults.BadPath = Root;
        Faults.BadAnswer = BadAnswer.Redirect;
        Faults.RedirectTo = to;
        HasFailed(await Device().RunAsync(FenceAction.Off), FenceFailure.Configuration, word);
    }

    [Fact]
    public async Task A_redirection_to_another_host_is_not_taken_for_one_at_this_host_either()
    {
        await StartAsync();
        Faults.BadPath = System;
        Faults.BadAnswer = BadAnswer.Redirect;
        Faults.RedirectTo = "http://127.0.0.2/redfish/v1/Chassis/System.1";
        HasFailed(await Device().RunAsync(FenceAction.Off), FenceFailure.Configuration, "127.0.0.2", "not followed");
        Assert.Empty(Service.Orders);
    }

    [Fact]
    public async Task A_redirection_on_the_same_host_is_followed()
    {
        await StartAsync();
        Faults.BadPath = System;
        Faults.BadAnswer = BadAnswer.Redirect;
        Faults.RedirectTo = "/redfish/v1/Chassis/System.1";
        Assert.True((await Device().RunAsync(FenceAction.Status)).Succeeded);
    }

    [Fact]
    public async Task Links_with_and_without_slashes_lead_to_the_same()
    {
        await StartAsync();
        Faults.WantsSlashes = true;
        IsObservedOff(await Device().RunAsync(FenceAction.Off));
    }

    [Fact]
    public async Task A_service_that_compresses_without_being_asked_is_understood()
    {
        await StartAsync();
        Faults.AnswersInGzip = true;
        IsObservedOff(await Device().RunAsync(FenceAction.Off));
    }

    [Theory]
    [InlineData(BadAnswer.Endless)]
    [InlineData(BadAnswer.Bomb)]
    public async Task An_answer_without_end_is_cut_off_at_a_bound_and_not_at_the_deadline(BadAnswer kind)
    {
        await StartAsync();
        Faults.BadPath = System;
        Faults.BadAnswer = kind;
        HasFailed(await Device().RunAsync(FenceAction.Off), FenceFailure.Device, "more than 1024 KiB");
    }

    [Fact]
    public async Task Something_else_at_the_address_is_not_taken_for_a_service()
    {
        await StartAsync();
        Faults.BadPath = "*";
        Faults.BadAnswer = BadAnswer.Html;
        HasFailed(
            await Device().RunAsync(FenceAction.Off, ShortDeadline.Length),
            FenceFailure.Device, "other than a Redfish service root");
        Assert.DoesNotContain(Service.Requests, each => each.StartsWith("POST", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_farewell_that_is_not_answered_holds_nothing_up()
    {
        await StartAsync();
        Faults.BadPath = $"{Sessions}/1";
        Faults.BadAnswer = BadAnswer.Silence;
        var device = new RedfishDevice(Service.Port, Password);
        var started = Stopwatch.GetTimestamp();
        IsObservedOff(await device.RunAsync(FenceAction.Off));
        Assert.InRange(Stopwatch.GetElapsedTime(started), TimeSpan.Zero, TimeSpan.FromSeconds(8));
        await Eventually.Ends(device.DisposeAsync().AsTask(), "the agent to give its farewell up");
    }
}
