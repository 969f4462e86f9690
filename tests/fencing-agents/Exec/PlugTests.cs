using Cluster.Fencing.Tests;

namespace Cluster.Fencing.Exec.Tests;

/// <summary>Targets with several supplies, lists of targets, repeated orders, probes.</summary>
public sealed class PlugTests
{
    // A bar of outlets: one file for each.
    private const string Bar = """
        case $action in
        off) echo off > $HERE/plug-$plug ;;
        on) rm -f $HERE/plug-$plug ;;
        status) [ -e $HERE/plug-$plug ] && exit 2 ;;
        esac
        echo "$action:$plug" >> $HERE/seen
        exit 0
        """;

    [Fact]
    public async Task All_supplies_are_switched_off_and_each_is_observed()
    {
        await using var device = new ScriptedDevice(Bar, settings: [("hostMap", "n1:4,5")]);
        var off = await device.RunAsync(FenceAction.Off);
        Assert.True(off is { Succeeded: true, Evidence: FenceEvidence.ObservedOff, Power: PowerState.Off }, off.Detail);
        Assert.True(device.Has("plug-4") && device.Has("plug-5"));
        Assert.Equal(["off", "off", "status", "status"], device.Calls);
        Assert.Equal(PowerState.On, (await device.RunAsync(FenceAction.On)).Power);
        Assert.False(device.Has("plug-4") || device.Has("plug-5"));
    }

    [Fact]
    public async Task One_supply_that_stays_on_is_no_evidence()
    {
        await using var device = new ScriptedDevice($"[ $plug = 5 ] && exit 0\n{Bar}", settings: [("hostMap", "n1:4,5"), ("orderRetries", "0")]);
        var off = await device.RunAsync(FenceAction.Off, seconds: 4);
        Assert.Equal((false, FenceEvidence.None, FenceFailure.StillOn, PowerState.On), (off.Succeeded, off.Evidence, off.Failure, off.Power));
        Assert.True(device.Has("plug-4"), "the other supply is switched off all the same");
    }

    [Fact]
    public async Task Plugs_of_the_request_come_before_those_of_the_device()
    {
        await using var device = new ScriptedDevice(Bar, settings: [("hostMap", "n1:4,5"), ("plug", "6")]);
        var request = new FenceRequest("n1", FenceAction.Off, TimeSpan.FromSeconds(20)) { Plugs = ["7", "8"] };
        Assert.True((await device.RunAsync(request)).Succeeded);
        Assert.True(device.Has("plug-7") && device.Has("plug-8"));
        Assert.False(device.Has("plug-4") || device.Has("plug-6"));
    }

    [Theory]
    [InlineData("exec", "hostMap", "n1:3,4")]
    [InlineData("exec", "plug", "3")]
    [InlineData("stonith", "hostMap", "n1:web1")]
    public void Plugs_that_the_devices_own_list_would_go_before_are_refused(string agent, string name, string value)
    {
        var device = new FenceDevice("pdu", agent, [], new Dictionary<string, string> { [name] = value }) { TargetsListedByDevice = true };
        var error = Assert.Throws<FenceConfigurationException>(() => agent == "exec" ? ExecOptions.From(device) : (object)Cluster.Fencing.Exec.External.StonithOptions.From(device));
        Assert.Contains("would be ignored", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task One_plug_is_not_taken_for_two_targets()
    {
        var error = Assert.Throws<FenceConfigurationException>(() => new ScriptedDevice("exit 2", settings: [("plug", "7")]));
        Assert.Contains("hostMap", error.Message, StringComparison.Ordinal);
        await using var device = new ScriptedDevice(Bar, settings: [("plug", "7"), ("hostMap", "n1:1")]);
        Assert.True((await device.RunAsync(FenceAction.Off, target: "n1")).Succeeded);
        Assert.True((await device.RunAsync(FenceAction.Off, target: "n2")).Succeeded);

        // The topology may use a device for targets that it does not name.
        var other = await device.RunAsync(FenceAction.Off, target: "n3");
        Assert.Equal((false, FenceEvidence.None, FenceFailure.Configuration), (other.Succeeded, other.Evidence, other.Failure));
    }

    [Theory]
    [InlineData("ip", "", false)] // no plug at all
    [InlineData("plug", "", false)] // a plug that only stands in for the address
    [InlineData("plug", "1", true)]
    public async Task An_agent_that_drives_one_machine_is_not_used_for_two_targets(string plug, string portAsIp, bool used)
    {
        await using var device = new ScriptedDevice(
            "[ $action = status ] && exit 2; exit 0",
            plug == "plug" ? "<parameter name=\"port_as_ip\"/>" : "",
            "off on reboot status monitor",
            plug,
            portAsIp.Length > 0 ? [("port_as_ip", portAsIp)] : []);
        var off = await device.RunAsync(FenceAction.Off);
        Assert.Equal((used, used ? FenceEvidence.ObservedOff : FenceEvidence.None), (off.Succeeded, off.Evidence));
        Assert.Equal(used ? ["off", "status"] : [], device.Calls);
    }

    [Fact]
    public async Task A_device_of_one_machine_that_was_asked_for_one_target_answers_for_no_other_one()
    {
        await using var device = new ScriptedDevice("exit 2", plugParameter: "ip");
        Assert.True((await device.RunAsync(FenceAction.Status)).Succeeded);
        var other = await device.RunAsync(FenceAction.Off, target: "n2");
        Assert.Equal((false, FenceEvidence.None, FenceFailure.Configuration), (other.Succeeded, other.Evidence, other.Failure));
        Assert.Equal(["status"], device.Calls);
    }

    [Fact]
    public async Task A_plug_that_would_smuggle_in_a_parameter_is_refused()
    {
        await using var device = new ScriptedDevice(Bar);
        var result = await device.RunAsync(
            new FenceRequest("n1", FenceAction.Off, TimeSpan.FromSeconds(20)) { Plugs = ["7\naction=on"] });
        Assert.Equal((false, FenceFailure.Configuration), (result.Succeeded, result.Failure));
        Assert.Empty(device.Calls);
    }

    [Theory]
    [InlineData("0", 1, false)]
    [InlineData("2", 3, true)]
    public async Task An_order_that_failed_is_repeated_as_often_as_configured(string retries, int orders, bool succeeds)
    {
        // The first two orders fail, the third one works.
        await using var device = new ScriptedDevice("""
            case $action in
            off) echo x >> $HERE/orders; [ $(wc -l < $HERE/orders) -lt 3 ] && { echo 'device busy' >&2; exit 1; }; echo off > $HERE/power ;;
            status) [ -e $HERE/power ] && exit 2 ;;
            esac
            exit 0
            """, settings: [("orderRetries", retries)]);
        var off = await device.RunAsync(FenceAction.Off);
        Assert.Equal(succeeds, off.Succeeded);
        Assert.Equal(orders, device.Calls.Count(call => call == "off"));
    }

    [Theory]
    [InlineData(1, 2)] // The first order fails, and a second would work.
    [InlineData(0, 2)] // The first is taken and has no effect yet.
    [InlineData(1, 0)] // It fails, for a target that is not cut off.
    public async Task An_order_to_let_in_that_may_be_under_way_is_told_as_failed_and_not_repeated(int firstOrder, int statusBefore)
    {
        await using var device = new ScriptedDevice($$"""
            case $action in
            on) [ -e $HERE/ordered ] || { touch $HERE/ordered; exit {{firstOrder}}; }; touch $HERE/in ;;
            status) [ -e $HERE/in ] || exit {{statusBefore}} ;;
            esac
            exit 0
            """, actions: "off on status monitor");

        Assert.False((await device.RunAsync(FenceAction.On, seconds: 4)).Succeeded);
        Assert.Single(device.Calls, call => call == "on");
        Assert.True((await device.RunAsync(FenceAction.On)).Succeeded);
    }

    [Fact]
    public async Task An_order_refused_for_its_credentials_is_not_repeated_because_that_locks_accounts()
    {
        await using var device = new ScriptedDevice(
            """[ $action = off ] && { echo 'login failed' >&2; exit 1; }; exit 0""", settings: [("orderRetries", "5")]);
        Assert.Equal(FenceFailure.Authentication, (await device.RunAsync(FenceAction.Off)).Failure);
        Assert.Equal(["off", "status"], device.Calls);
    }

    [Fact]
    public async Task An_order_without_effect_is_given_again_when_half_of_the_time_is_gone()
    {
        await using var device = new ScriptedDevice("""
            case $action in
            off) [ -e $HERE/asked ] && echo off > $HERE/power; echo yes > $HERE/asked ;;
            status) [ -e $HERE/power ] && exit 2 ;;
            esac
            exit 0
            """);
        Assert.True((await device.RunAsync(FenceAction.Off, seconds: 6)).Succeeded);
        Assert.Equal(2, device.Calls.Count(call => call == "off"));
    }

    [Theory]
    [InlineData("1,web\\n2,data,base\\n3", "off on reboot status monitor list", "1|web|Unknown 2|data,base|Unknown 3||Unknown")]
    [InlineData("1,web,ON\\n2,data,base,OFF\\n3,,UNKNOWN", "off on reboot status monitor list list-status", "1|web|On 2|data,base|Off 3||Unknown")]
    [InlineData("N/A", "off on reboot status monitor list", "")]
    public async Task The_devices_own_list_is_read(string printed, string actions, string expected)
    {
        await using var device = new ScriptedDevice($"printf '{printed}\\n'; exit 0", actions);
        var list = await device.ListAsync();
        Assert.Equal(FenceFailure.None, list.Failure);
        Assert.Equal(expected, string.Join(' ', list.Targets.Select(target => $"{target.Plug}|{target.Alias}|{target.Power}")));
    }

    [Fact]
    public async Task A_list_that_is_not_to_be_had_says_why()
    {
        await using var without = new ScriptedDevice("exit 0");
        Assert.Equal(FenceFailure.Configuration, (await without.ListAsync()).Failure);
        await using var failing = new ScriptedDevice("echo 'Connection refused' >&2; exit 1", "off status list");
        Assert.Equal(FenceFailure.Unreachable, (await failing.ListAsync()).Failure);
    }

    [Theory]
    [InlineData("printf 'n1,\\nn2,\\n'", true)]
    [InlineData("printf 'n2,\\n'", false)]
    [InlineData("exit 1", false)]
    public async Task Missing_as_off_counts_only_for_a_target_that_the_device_lists(string list, bool succeeds)
    {
        await using var device = new ScriptedDevice(
            $"case $action in list) {list} ;; status) exit 2 ;; esac; exit 0",
            "<parameter name=\"missing_as_off\"/>",
            "off on reboot status monitor list",
            "plug",
            [("missing_as_off", "1"), ("allowMissingAsOff", "yes"), ("orderRetries", "0")]);
        foreach (var action in new[] { FenceAction.Off, FenceAction.Status })
        {
            var result = await device.RunAsync(action, seconds: ShortDeadline.Seconds);
            Assert.Equal((succeeds, succeeds ? PowerState.Off : PowerState.Unknown), (result.Succeeded, result.Power));
        }
    }

    [Fact]
    public async Task An_agent_that_takes_missing_for_off_by_default_is_found_out_from_its_metadata()
    {
        await using var device = new ScriptedDevice(
            "[ $action = status ] && exit 2; exit 0",
            "<parameter name=\"missing_as_off\"><content type=\"boolean\" default=\"1\"/></parameter>",
            "off on reboot status monitor list",
            "plug",
            []);
        var off = await device.RunAsync(FenceAction.Off);
        Assert.Equal((false, FenceEvidence.None, FenceFailure.Configuration), (off.Succeeded, off.Evidence, off.Failure));
        Assert.Contains("allowMissingAsOff", off.Detail, StringComparison.Ordinal);
        Assert.Empty(device.Calls);
        Assert.Equal((false, PowerState.Unknown), await StateAsync(device));
    }

    private static async Task<(bool, PowerState)> StateAsync(ScriptedDevice device)
    {
        var status = await device.RunAsync(FenceAction.Status);
        return (status.Succeeded, status.Power);
    }

    [Fact]
    public async Task A_probe_checks_everything_until_it_went_well_once_and_then_only_the_way_to_the_power()
    {
        await using var device = new ScriptedDevice("exit 0", "off on reboot status monitor validate-all");
        var probe = await device.ProbeAsync();
        Assert.True(probe is { IsSound: true, Reach: ProbeVerdict.Good, Credentials: ProbeVerdict.Good, Power: PowerState.On }, probe.Detail);
        await device.ProbeAsync();
        Assert.Equal(["validate-all", "monitor", "status", "status"], device.Calls);
    }

    [Theory]
    [InlineData("validate-all", "invalid ip", FenceFailure.Configuration)]
    [InlineData("monitor", "Connection refused", FenceFailure.Unreachable)]
    [InlineData("status", "login failed", FenceFailure.Authentication)]
    public async Task A_probe_tells_where_the_path_is_broken(string failing, string said, FenceFailure expected)
    {
        await using var device = new ScriptedDevice(
            $"[ $action = {failing} ] && {{ echo '{said}' >&2; exit 1; }}; exit 0", "off on reboot status monitor validate-all");
        var probe = await device.ProbeAsync();
        Assert.Equal((false, expected), (probe.IsSound, probe.Failure));
        Assert.DoesNotContain("off", device.Calls);
    }

    [Theory]
    [InlineData(" lead and trail ", "password=\" lead and trail \"")]
    [InlineData("\"quoted\"", "password=\"\"quoted\"\"")]
    [InlineData("plain\"=#x", "password=plain\"=#x")]
    public async Task A_secret_reaches_the_agent_whole(string secret, string line)
    {
        await using var device = new ScriptedDevice("""printf '%s\n' "$input" > $HERE/input; exit 0""", settings: [("password", "file:password")]);
        device.Secret("password", secret);
        await device.RunAsync(FenceAction.Status);
        Assert.Contains(line, device.Read("input").Split('\n'));
    }
}
