using Cluster.Fencing.Exec.External;
using Cluster.Fencing.Tests;

namespace Cluster.Fencing.Exec.Tests.External;

public sealed class StonithAgentTests
{
    private const string Obedient = """
        case $1 in
        off|on) echo $1 > $HERE/power ;;
        esac
        exit 0
        """;

    [Fact]
    public async Task An_exit_code_of_0_is_no_evidence_and_a_person_is_asked()
    {
        await using var device = new StonithDevice(Obedient);
        var off = await device.RunAsync(FenceAction.Off);
        Assert.Equal(
            (false, FenceEvidence.None, FenceFailure.NeedsHuman, PowerState.Unknown), (off.Succeeded, off.Evidence, off.Failure, off.Power));
        Assert.Contains("n1", off.Detail, StringComparison.Ordinal);
        Assert.Equal(["gethosts", "off n1"], device.Calls);
    }

    [Fact]
    public async Task A_target_that_is_called_like_the_host_of_another_is_not_switched()
    {
        await using var device = new StonithDevice(Obedient, false, ("hostlist", "n3 n2"), ("hostMap", "n1:n3"));
        Assert.Equal(FenceFailure.Configuration, (await device.RunAsync(FenceAction.Off, target: "n3")).Failure);
        Assert.Empty(device.Calls);
    }

    [Fact]
    public async Task Off_is_evidence_when_another_agent_observed_it()
    {
        await using var device = new StonithDevice(Obedient, verified: true);
        Assert.Equal(PowerState.On, (await device.RunAsync(FenceAction.Status)).Power);
        var off = await device.RunAsync(FenceAction.Off);
        Assert.True(off is { Succeeded: true, Evidence: FenceEvidence.ObservedOff, Power: PowerState.Off }, off.Detail);
        Assert.Contains("fence_eye reports n1 off", off.Detail, StringComparison.Ordinal);
        Assert.Equal(PowerState.On, (await device.RunAsync(FenceAction.On)).Power);
    }

    [Fact]
    public async Task An_observer_of_one_machine_observes_for_no_second_target()
    {
        await using var device = new StonithDevice(Obedient, true, "ip", []);
        var off = await device.RunAsync(FenceAction.Off, seconds: ShortDeadline.Seconds);
        Assert.Equal((false, FenceEvidence.None, FenceFailure.Configuration), (off.Succeeded, off.Evidence, off.Failure));
        Assert.Contains("more than one target", off.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_plugin_that_reports_success_while_the_target_stays_on_is_a_failure()
    {
        await using var device = new StonithDevice("exit 0", verified: true);
        var off = await device.RunAsync(FenceAction.Off, seconds: 4);
        Assert.Equal((false, FenceEvidence.None, FenceFailure.StillOn, PowerState.On), (off.Succeeded, off.Evidence, off.Failure, off.Power));
    }

    [Fact]
    public async Task The_verifying_agent_does_not_overrule_a_failed_order()
    {
        await using var device = new StonithDevice("[ $1 = off ] && { echo off > $HERE/power; echo busy >&2; exit 1; }; exit 0", verified: true);
        var off = await device.RunAsync(FenceAction.Off);
        Assert.True(off is { Succeeded: false, Evidence: FenceEvidence.None, IsOffUnfinished: true }, off.Detail);
        Assert.Contains("exited with code 1: busy", off.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failed_order_is_a_failure_with_what_the_plugin_said()
    {
        await using var device = new StonithDevice("[ $1 = off ] && { echo 'Connection refused'; exit 1; }; exit 0");
        var off = await device.RunAsync(FenceAction.Off);
        Assert.Equal((false, FenceEvidence.None), (off.Succeeded, off.Evidence));
        Assert.Contains("Connection refused", off.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_devices_health_is_no_power_state()
    {
        await using var device = new StonithDevice("exit 0");
        var status = await device.RunAsync(FenceAction.Status);
        Assert.Equal((true, PowerState.Unknown, FenceEvidence.None), (status.Succeeded, status.Power, status.Evidence));
        Assert.DoesNotContain("status", device.Calls);
    }

    [Theory]
    [InlineData("n3")]
    [InlineData("")]
    public async Task A_host_that_the_plugin_does_not_list_is_never_switched(string listed)
    {
        await using var device = new StonithDevice(Obedient, verified: true, ("hostlist", listed));
        var off = await device.RunAsync(FenceAction.Off);
        Assert.Equal((false, FenceFailure.Configuration), (off.Succeeded, off.Failure));
        Assert.Equal(["gethosts"], device.Calls);
    }

    [Fact]
    public async Task The_target_is_called_what_the_plugin_calls_it()
    {
        await using var device = new StonithDevice(Obedient, verified: false, ("hostMap", "n1:web1"), ("hostlist", "web1 web2"));
        await device.RunAsync(FenceAction.Off);
        Assert.Equal(["gethosts", "off web1"], device.Calls);
        Assert.Equal(["web1", "web2"], (await device.ListAsync()).Targets.Select(target => target.Plug));
    }

    [Fact]
    public async Task Secrets_arrive_in_the_environment_and_nowhere_else()
    {
        await using var device = new StonithDevice("""
            env > $HERE/env
            tr '\0' '\n' < /proc/$$/cmdline > $HERE/argv
            echo "login with $community failed" >&2
            exit 1
            """, verified: false, ("community", "file:community"));
        var result = await device.RunAsync(FenceAction.Monitor);
        Assert.Contains("community=hunter2hunter2\n", device.Read("env"), StringComparison.Ordinal);
        Assert.DoesNotContain("hunter", device.Read("argv"), StringComparison.Ordinal);
        Assert.Contains("login with *** failed", result.Detail, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter", result.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_probe_asks_hosts_health_and_power_and_orders_nothing()
    {
        await using var device = new StonithDevice(Obedient, verified: true);
        var probe = await device.ProbeAsync();
        Assert.True(probe is { IsSound: true, Power: PowerState.On }, probe.Detail);
        Assert.Equal(["gethosts", "status"], device.Calls);
        await using var ill = new StonithDevice("echo 'No route to host' >&2; exit 1", verified: true);
        Assert.Equal(FenceFailure.Unreachable, (await ill.ProbeAsync()).Failure);
    }

    [Theory]
    [InlineData("plugin", "external/no-such-plugin")]
    [InlineData("plugin", "relative/path")]
    [InlineData("evidence", "trust-exit-code")]
    [InlineData("evidence", "verify")]
    [InlineData("evidence", "yes")]
    [InlineData("community", "in-the-clear")]
    [InlineData("passwd", "in-the-clear")]
    [InlineData("LD_PRELOAD", "/tmp/x.so")]
    [InlineData("PATH", "/tmp")]
    [InlineData("PYTHONPATH", "/tmp")]
    [InlineData("with-dash", "1")]
    [InlineData("1st", "1")]
    [InlineData("passwd_method", "param")]
    [InlineData("hostMap", "n1")]
    [InlineData("verify.agent", "fence_that_does_not_exist")]
    public void A_wrong_parameter_is_named_with_its_device(string name, string value)
    {
        var error = Assert.Throws<FenceConfigurationException>(() => new StonithDevice("exit 0", false, (name, value)));
        Assert.Contains("'dev1'", error.Message, StringComparison.Ordinal);
        Assert.Contains($"'{name}'", error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("in-the-clear", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("PERLLIB")]
    [InlineData("OPENSSL_CONF")]
    public async Task A_variable_that_a_release_accepted_works_and_is_refused_only_when_it_is_new(string name)
    {
        await using var device = new StonithDevice(Obedient, false, (name, "/a"));
        await device.RunAsync(FenceAction.Off);
        Assert.Contains("off n1", device.Calls);

        Assert.Empty(StonithVariables.Refusals(With("/a"), With("/a")));
        Assert.Single(StonithVariables.Refusals(With("/b"), With("/a")));
        Assert.Single(StonithVariables.Refusals(With("/a"), null));

        FenceDevice With(string value) => new("dev1", "stonith", ["n1"], new Dictionary<string, string> { [name] = value });
    }

    [Theory]
    [InlineData("verify.password", "in-the-clear")]
    [InlineData("verify.action", "off")]
    public void A_wrong_parameter_of_the_observer_is_named_as_it_was_written(string name, string value)
    {
        var error = Assert.Throws<FenceConfigurationException>(() => new StonithDevice("exit 0", true, (name, value)));
        Assert.Contains($"'{name}'", error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("in-the-clear", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_plugin_that_others_may_write_is_refused()
    {
        await using var device = new StonithDevice("exit 0");
        File.SetUnixFileMode(device.Device.Parameters["plugin"], (UnixFileMode)0b111_111_101);
        var error = Assert.Throws<FenceConfigurationException>(() => new StonithAgentFactory().Create(device.Device, new SecretSource("/")));
        Assert.Contains("chmod go-w", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_plugin_without_xml_is_described_by_its_names()
    {
        await using var device = new StonithDevice("exit 1");
        var described = await new StonithAgentFactory().DescribeAsync(device.Device, TestContext.Current.CancellationToken);
        Assert.Contains(described.Parameters, parameter => parameter is { Name: "community", Secret: true });
        Assert.Contains(described.Parameters, parameter => parameter is { Name: "hostlist", Secret: false });
    }
}
