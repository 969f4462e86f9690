using System.Diagnostics;

namespace Cluster.Fencing.Ipmi.Tests;

[Tier(Tier.Default)]
public sealed class AgainstIpmiSim : IAsyncLifetime
{
    private IpmiSimProcess? _bmc;

    private IpmiSimProcess Bmc => _bmc!;

    public async ValueTask InitializeAsync()
    {
        Assert.SkipUnless(IpmiSimProcess.Installed, Programs.Missing("ipmi_sim"));
        _bmc = await IpmiSimProcess.StartAsync(new IpmiSimOptions
        {
            MoreUsers = [new("oper", "s3cret", "operator")],
        });
    }

    public async ValueTask DisposeAsync()
    {
        if (_bmc is not null)
        {
            await _bmc.DisposeAsync();
        }
    }

    [Fact]
    public async Task Three_targets_are_fenced_in_parallel()
    {
        using var folder = new TemporaryFolder();
        folder.Secret("password", "s3cret");
        await using var second = await IpmiSimProcess.StartAsync(new IpmiSimOptions());
        await using var third = await IpmiSimProcess.StartAsync(new IpmiSimOptions());
        IpmiSimProcess[] bmcs = [Bmc, second, third];
        var devices = bmcs.Select((bmc, at) => new FenceDevice($"bmc{at}", "ipmi", [$"n{at}"], new Dictionary<string, string>
        {
            ["address"] = "127.0.0.1",
            ["port"] = $"{bmc.Port}",
            ["user"] = "admin",
            ["password"] = "file:password",
        }));
        await using var set = FenceDeviceSet.Create(devices, [new IpmiAgentFactory()], new SecretSource(folder.Path));
        var executor = new FenceExecutor(set);
        var results = await Task.WhenAll(Enumerable.Range(0, bmcs.Length).Select(at =>
            executor.ExecuteAsync($"n{at}", 1, FenceAction.Off, TimeSpan.FromSeconds(20), TestContext.Current.CancellationToken)));
        Assert.All(results, result => Assert.Equal((true, FenceEvidence.ObservedOff), (result.Succeeded, result.Evidence)));
        Assert.All(bmcs, bmc => Assert.False(bmc.PowerIsOn));
    }

    [Theory]
    [InlineData("auto")]
    [InlineData("3")]
    public async Task Off_then_on_are_observed_and_ipmitool_agrees(string suite)
    {
        await using var device = new IpmiDevice(Bmc.Port, more: ("cipherSuite", suite));
        Assert.SkipUnless(Programs.Installed("ipmitool"), Programs.Missing("ipmitool"));

        var before = await device.RunAsync(FenceAction.Status);
        Assert.Equal((true, PowerState.On), (before.Succeeded, before.Power));

        var off = await device.RunAsync(FenceAction.Off);
        Assert.Equal((true, FenceEvidence.ObservedOff, PowerState.Off), (off.Succeeded, off.Evidence, off.Power));
        Assert.False(Bmc.PowerIsOn);
        Assert.Equal("Chassis Power is off", await IpmiTool.PowerAsync(Bmc.Port, 3, device.PasswordFile));

        var on = await device.RunAsync(FenceAction.On);
        Assert.Equal((true, FenceEvidence.None, PowerState.On), (on.Succeeded, on.Evidence, on.Power));
        Assert.True(Bmc.PowerIsOn);
        Assert.Equal("Chassis Power is on", await IpmiTool.PowerAsync(Bmc.Port, 3, device.PasswordFile));
    }

    [Fact]
    public async Task Off_of_a_node_that_is_off_is_observed_without_an_order()
    {
        await using var device = new IpmiDevice(Bmc.Port);
        await device.RunAsync(FenceAction.Off);
        var again = await device.RunAsync(FenceAction.Off);
        Assert.Equal((true, FenceEvidence.ObservedOff), (again.Succeeded, again.Evidence));
        Assert.Contains("already", again.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(FenceAction.Off)]
    [InlineData(FenceAction.Monitor)]
    public async Task A_wrong_password_is_an_authentication_failure_and_switches_nothing(FenceAction action)
    {
        await using var device = new IpmiDevice(Bmc.Port, password: "pl4nted");
        var result = await device.RunAsync(action);
        Assert.Equal((false, FenceEvidence.None, FenceFailure.Authentication), (result.Succeeded, result.Evidence, result.Failure));
        Assert.DoesNotContain("pl4nted", result.Detail, StringComparison.Ordinal);
        Assert.True(Bmc.PowerIsOn);
    }

    [Fact]
    public async Task An_unknown_user_is_an_authentication_failure()
    {
        await using var device = new IpmiDevice(Bmc.Port, user: "nobody");
        var result = await device.RunAsync(FenceAction.Off);
        Assert.Equal((false, FenceFailure.Authentication), (result.Succeeded, result.Failure));
    }

    [Fact]
    public async Task An_operator_may_fence()
    {
        await using var device = new IpmiDevice(Bmc.Port, user: "oper");
        Assert.True((await device.RunAsync(FenceAction.Off)).Succeeded);
        Assert.False(Bmc.PowerIsOn);
    }

    [Fact]
    public async Task A_bmc_that_is_gone_is_unreachable_within_the_deadline()
    {
        await using var device = new IpmiDevice(Bmc.Port);
        await Bmc.DisposeAsync();
        _bmc = null;
        var started = Stopwatch.GetTimestamp();
        var result = await device.RunAsync(FenceAction.Off, TimeSpan.FromSeconds(2));
        Assert.Equal((false, FenceFailure.Unreachable), (result.Succeeded, result.Failure));
        Assert.True(Stopwatch.GetElapsedTime(started) < TimeSpan.FromSeconds(10));
    }

    [Fact]
    public async Task Suite_17_where_the_bmc_has_only_3_is_a_configuration_failure_and_not_a_silent_fallback()
    {
        await using var device = new IpmiDevice(Bmc.Port, more: ("cipherSuite", "17"));
        var result = await device.RunAsync(FenceAction.Off);
        Assert.Equal((false, FenceFailure.Configuration), (result.Succeeded, result.Failure));
        Assert.Contains("cipher suite 17", result.Detail, StringComparison.Ordinal);
    }
}
