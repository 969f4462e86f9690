using Cluster.Fencing.Tests;

namespace Cluster.Fencing.Redfish.Tests;

public sealed class LoginTests : RedfishTest
{
    [Theory]
    [InlineData("auto", 1)]
    [InlineData("session", 1)]
    [InlineData("basic", 0)]
    public async Task The_configured_way_to_log_in_is_taken(string authentication, int sessions)
    {
        await StartAsync();
        IsObservedOff(await Device(("authentication", authentication)).RunAsync(FenceAction.Off));
        Assert.Equal(sessions, Service.SessionsOpened);
    }

    [Theory]
    [InlineData("session")]
    [InlineData("basic")]
    public async Task A_wrong_password_is_shown_once_and_not_again_until_it_is_changed(string authentication)
    {
        await StartAsync();
        var device = Device("wrong", ("authentication", authentication));
        HasFailed(await device.RunAsync(FenceAction.Off), FenceFailure.Authentication, "password");
        Assert.Equal(1, Service.LoginsRefused);
        for (var round = 0; round < 5; round++)
        {
            HasFailed(await device.RunAsync(FenceAction.Off), FenceFailure.Authentication, "not asked again");
            var probe = await device.ProbeAsync();
            Assert.Equal((ProbeVerdict.Good, ProbeVerdict.Bad, FenceFailure.Authentication), (probe.Reach, probe.Credentials, probe.Failure));
        }

        Assert.Equal(1, Service.LoginsRefused);
        await File.WriteAllTextAsync(device.PasswordFile, Password);
        IsObservedOff(await device.RunAsync(FenceAction.Off));
    }

    [Fact]
    public async Task A_wrong_password_does_not_lock_the_account()
    {
        await StartAsync(options => options with { LockoutThreshold = 3 });
        var device = Device("wrong");
        for (var round = 0; round < 10; round++)
        {
            Assert.Equal(FenceFailure.Authentication, (await device.RunAsync(FenceAction.Status)).Failure);
        }

        IsObservedOff(await Device().RunAsync(FenceAction.Off));
    }

    [Fact]
    public async Task A_locked_account_refuses_the_right_password_and_that_is_said_to_be_possible()
    {
        await StartAsync(options => options with { LockoutThreshold = 1 });
        await Device("wrong").RunAsync(FenceAction.Status);
        HasFailed(await Device().RunAsync(FenceAction.Off), FenceFailure.Authentication, "locked");
    }

    [Fact]
    public async Task A_password_that_must_be_changed_first_is_told_of()
    {
        await StartAsync();
        Faults.WantsNewPassword = true;
        HasFailed(await Device().RunAsync(FenceAction.Off), FenceFailure.Authentication, "PasswordChangeRequired", "by hand");
    }

    [Theory]
    [InlineData("reader", false)]
    [InlineData("reader", true)]
    public async Task An_account_without_privilege_is_told_from_a_wrong_password(string user, bool by401)
    {
        await StartAsync();
        Faults.TakesForbiddenForUnknown = by401;
        HasFailed(await Device(("user", user)).RunAsync(FenceAction.Off), FenceFailure.Privilege);
        Assert.True(Power.IsOn());
        await NoSessionIsLeft();
    }

    [Fact]
    public async Task An_operator_may_switch()
    {
        await StartAsync();
        IsObservedOff(await Device(("user", "operator")).RunAsync(FenceAction.Off));
    }

    [Fact]
    public async Task A_session_that_the_service_forgets_is_opened_again()
    {
        await StartAsync();
        Faults.ForgetSessionAfter = 2;
        IsObservedOff(await Device(("authentication", "session")).RunAsync(FenceAction.Off));
        Assert.True(Service.SessionsOpened > 1);
        Assert.Single(Service.Orders);
        await NoSessionIsLeft();
    }

    [Fact]
    public async Task Sessions_that_end_while_it_waits_for_off_cost_nothing_but_a_login()
    {
        await StartAsync();
        Faults.OffTakes = TimeSpan.FromSeconds(1);
        var running = Device().RunAsync(FenceAction.Off);
        await Eventually.Holds(() => Service.Orders.Count > 0, "the order");
        Service.CloseSessions();
        IsObservedOff(await running);
        Assert.Single(Service.Orders);
        Assert.Equal(2, Service.SessionsOpened);
    }

    [Fact]
    public async Task Where_no_session_is_left_basic_authentication_is_used()
    {
        await StartAsync(options => options with { MostSessions = 0 });
        var result = await Device().RunAsync(FenceAction.Off);
        IsObservedOff(result);
        Assert.Contains("no session was available", result.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Where_no_session_is_left_and_none_but_a_session_may_be_used_that_is_told()
    {
        await StartAsync(options => options with { MostSessions = 0 });
        HasFailed(
            await Device(("authentication", "session")).RunAsync(FenceAction.Off, ShortDeadline.Length),
            FenceFailure.Device, "SessionLimitExceeded", "authentication: basic");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Where_there_are_no_sessions_at_all_basic_authentication_is_used(bool rootIsHidden)
    {
        await StartAsync();
        Faults.HasNoSessions = true;
        Faults.HidesRoot = rootIsHidden;
        IsObservedOff(await Device().RunAsync(FenceAction.Off));
    }

    [Fact]
    public async Task A_service_that_takes_neither_is_asked_once_for_each()
    {
        await StartAsync();
        Faults.HasNoSessions = true;
        Faults.RefusesBasic = true;
        HasFailed(await Device().RunAsync(FenceAction.Off), FenceFailure.Authentication);
        Assert.InRange(Service.Requests.Count, 2, 4);
    }

    [Fact]
    public async Task A_service_that_hides_its_root_from_strangers_is_understood()
    {
        await StartAsync();
        Faults.HidesRoot = true;
        IsObservedOff(await Device().RunAsync(FenceAction.Off));
    }

    [Fact]
    public async Task A_changed_password_takes_effect_with_the_next_action()
    {
        await StartAsync();
        var device = Device();
        Assert.True((await device.RunAsync(FenceAction.Status)).Succeeded);
        await File.WriteAllTextAsync(device.PasswordFile, "old");
        Assert.Equal(FenceFailure.Authentication, (await device.RunAsync(FenceAction.Status)).Failure);
    }

    [Fact]
    public async Task A_secret_that_is_gone_is_told_with_the_file()
    {
        await StartAsync();
        var device = Device();
        File.Delete(device.PasswordFile);
        var result = await device.RunAsync(FenceAction.Off);
        Assert.Equal((false, FenceFailure.Configuration), (result.Succeeded, result.Failure));
        Assert.Contains("file:password", result.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("session", "wrong-planted-S3cret")]
    [InlineData("basic", "wrong-planted-S3cret")]
    [InlineData("session", "wrong \"quoted\" planted")]
    public async Task A_service_that_repeats_what_it_was_sent_makes_nobody_see_a_secret(string authentication, string password)
    {
        await StartAsync();
        Faults.RepeatsSecrets = true;
        var result = await Device(password, ("authentication", authentication)).RunAsync(FenceAction.Off);
        HasFailed(result, FenceFailure.Authentication, "(hidden)");
        Assert.DoesNotContain(password, result.Detail, StringComparison.Ordinal);
        Assert.DoesNotContain("planted", result.Detail, StringComparison.Ordinal);
        Assert.DoesNotContain(Convert.ToBase64String(System.Text.Encoding.UTF8.GetBytes($"admin:{password}")), result.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_service_that_repeats_its_token_makes_nobody_see_it()
    {
        await StartAsync();
        Faults.RepeatsSecrets = true;
        HasFailed(await Device(("user", "reader")).RunAsync(FenceAction.Off), FenceFailure.Privilege, "(hidden)");
    }
}
