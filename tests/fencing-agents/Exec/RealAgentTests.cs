namespace Cluster.Fencing.Exec.Tests;

/// <summary>Against agents of Debian's package fence-agents.</summary>
[Tier(Tier.Default)]
public sealed class RealAgentTests : IDisposable
{
    private static readonly TimeSpan Plenty = TimeSpan.FromSeconds(60);

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Fence_dummy_switches_a_file()
    {
        Assert.SkipUnless(Programs.Installed("fence_dummy"), Programs.Missing("fence_dummy"));
        var file = _folder["status"];
        await File.WriteAllTextAsync(file, "on", TestContext.Current.CancellationToken);
        await using var agent = Create(("agent", "fence_dummy"), ("type", "file"), ("status_file", file));

        Assert.Equal(PowerState.On, (await RunAsync(agent, FenceAction.Status)).Power);
        var off = await RunAsync(agent, FenceAction.Off);
        Assert.True(off is { Succeeded: true, Evidence: FenceEvidence.ObservedOff }, off.Detail);
        Assert.Contains("off", await File.ReadAllTextAsync(file, TestContext.Current.CancellationToken), StringComparison.Ordinal);
        var on = await RunAsync(agent, FenceAction.On);
        Assert.True(on is { Succeeded: true, Power: PowerState.On }, on.Detail);
        Assert.True((await RunAsync(agent, FenceAction.Monitor)).Succeeded);
    }

    [Fact]
    public async Task Fence_dummy_that_fails_is_a_failure_whose_target_is_still_on()
    {
        Assert.SkipUnless(Programs.Installed("fence_dummy"), Programs.Missing("fence_dummy"));
        await using var agent = Create(("agent", "fence_dummy"), ("type", "fail"), ("orderRetries", "0"), ("power_timeout", "1"));
        var off = await RunAsync(agent, FenceAction.Off);
        Assert.Equal((false, FenceEvidence.None, FenceFailure.StillOn, PowerState.On), (off.Succeeded, off.Evidence, off.Failure, off.Power));
        Assert.Contains("Timed out waiting to power OFF", off.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Fence_ipmilan_fences_through_ipmi_sim()
    {
        Assert.SkipUnless(Programs.Installed("fence_ipmilan", "ipmitool", "ipmi_sim"),
            Programs.Missing("fence_ipmilan", "ipmitool", "ipmi_sim"));
        await using var bmc = await IpmiSimProcess.StartAsync(new IpmiSimOptions());
        await using var agent = Ipmilan(bmc, "s3cret");
        var off = await RunAsync(agent, FenceAction.Off);
        Assert.True(off is { Succeeded: true, Evidence: FenceEvidence.ObservedOff }, off.Detail);
        Assert.False(bmc.PowerIsOn);
    }

    [Fact]
    public async Task Fence_ipmilan_with_a_wrong_password_fails_and_does_not_show_it()
    {
        Assert.SkipUnless(Programs.Installed("fence_ipmilan", "ipmitool", "ipmi_sim"),
            Programs.Missing("fence_ipmilan", "ipmitool", "ipmi_sim"));
        await using var bmc = await IpmiSimProcess.StartAsync(new IpmiSimOptions());
        await using var agent = Ipmilan(bmc, "not-this-one");
        var off = await RunAsync(agent, FenceAction.Off);
        TestContext.Current.TestOutputHelper!.WriteLine(off.ToString());
        Assert.Equal((false, FenceEvidence.None), (off.Succeeded, off.Evidence));
        Assert.DoesNotContain("not-this-one", off.ToString(), StringComparison.Ordinal);
        Assert.True(bmc.PowerIsOn);
    }

    [Fact]
    public async Task A_probe_of_fence_ipmilan_tells_power_and_fails_for_a_wrong_password()
    {
        Assert.SkipUnless(Programs.Installed("fence_ipmilan", "ipmitool", "ipmi_sim"),
            Programs.Missing("fence_ipmilan", "ipmitool", "ipmi_sim"));
        await using var bmc = await IpmiSimProcess.StartAsync(new IpmiSimOptions());
        await using (var good = Ipmilan(bmc, "s3cret"))
        {
            var probe = await good.ProbeAsync(new ProbeRequest("n1", Plenty), TestContext.Current.CancellationToken);
            Assert.True(probe is { IsSound: true, Reach: ProbeVerdict.Good, Power: PowerState.On }, probe.Detail);
            var list = await good.ListAsync(Plenty, TestContext.Current.CancellationToken);
            Assert.Empty(list.Targets);
        }

        await using var bad = Ipmilan(bmc, "not-this-one");
        var failed = await bad.ProbeAsync(new ProbeRequest("n1", Plenty), TestContext.Current.CancellationToken);
        Assert.False(failed.IsSound);
        Assert.True(bmc.PowerIsOn);
    }

    private IFenceAgent Ipmilan(IpmiSimProcess bmc, string password)
    {
        _folder.Secret("password", password);
        return Create(
            ("agent", "fence_ipmilan"), ("ip", "127.0.0.1"), ("ipport", $"{bmc.Port}"), ("username", "admin"),
            ("password", "file:password"), ("lanplus", "1"), ("cipher", "3"));
    }

    private IFenceAgent Create(params (string Name, string Value)[] parameters) => new ExecAgentFactory().Create(
        new FenceDevice("dev1", "exec", ["n1"], parameters.ToDictionary(pair => pair.Name, pair => pair.Value)),
        new SecretSource(_folder.Path));

    private static Task<FenceResult> RunAsync(IFenceAgent agent, FenceAction action) =>
        agent.ExecuteAsync(new FenceRequest("n1", action, Plenty), TestContext.Current.CancellationToken);
}
