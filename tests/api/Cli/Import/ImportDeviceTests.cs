using Cluster.Api.Cli.Import;
using Cluster.Api.Cli.Import.Sources;
using static Cluster.Api.Cli.Tests.Imported;

namespace Cluster.Api.Cli.Tests;

/// <summary>One device: its targets, plugs, times and secrets.</summary>
public sealed class ImportDeviceTests
{
    private const string Pdu = "d fence_apc ip=127.0.2.1 ";
    private const string Bmc = "d fence_ipmilan ip=127.0.1.1 username=u pcmk_host_list=n1 ";

    [Theory]
    [InlineData(@"'pcmk_host_list=n1, N2;x\nn3'", "n1,n2,n3", "")]
    [InlineData("'pcmk_host_map=n1:1; N2=2,3\tn3:a\\ b\\;c\\:d'", "n1,n2,n3", "n1=1 n2=2,3 n3=a b;c:d")]
    [InlineData("pcmk_host_list=n1 pcmk_host_map=n2:2", "n1,n2", "n2=2")]
    [InlineData("'pcmk_host_map=n1:1;n1:2'", "n1", "n1=2")]
    [InlineData("pcmk_host_list=n1 pcmk_host_check=status", "n1,n2,n3", "")]
    [InlineData("pcmk_host_check=none pcmk_host_map=n2:2", "n1,n2,n3", "n2=2")]
    [InlineData("pcmk_host_list=n2 port=7", "n2", "n2=7")]
    [InlineData("pcmk_host_map=n2:3 port=dynamic", "n2", "n2=3")]
    public void Host_lists_and_maps_are_read_as_the_fencer_reads_them(string parameters, string targets, string plugs)
    {
        Imported imported = Pcs(Pdu + parameters);

        Assert.Equal((targets, plugs), (imported.Device("d", "targets"), imported.Device("d", "plugs")));
        Assert.Equal("ip=127.0.2.1", imported.Device("d", "parameters"));
    }

    [Theory]
    [InlineData(Pdu + "pcmk_host_map=n1:1,n2:2", "second ':'")]
    [InlineData(Pdu + "'pcmk_host_map=n1:1;n2:01'", "named twice")]
    [InlineData(Pdu + "pcmk_host_list=n1,n2 plug=3", "exactly one node")]
    [InlineData(Pdu + "pcmk_host_map=n1:4 plug=3", "disagree")]
    [InlineData(Pdu + "pcmk_host_list=n1,n2 pcmk_host_argument=none", "no plug")]
    [InlineData(Pdu + "pcmk_host_list=n1 pcmk_host_argument=outlet", "not known to select")]
    [InlineData(Pdu + "pcmk_host_list=n1.example.org", "none of the nodes")]
    [InlineData(Pdu + "pcmk_host_check=sometimes", "invalid")]
    [InlineData(Pdu + "ipaddr=127.0.2.2", "two spellings")]
    [InlineData(Pdu + "username=lrm://", "cibsecret")]
    [InlineData(Pdu + "pcmk_reboot_action=diag", "another action")]
    [InlineData("d fence_ipmilan ip=127.0.1.1", "exactly one node")]
    [InlineData("d fence_compute", "can't prove")]
    [InlineData("d external/ssh hostlist=n1", "no fence_* program")]
    public void A_device_that_could_reach_the_wrong_machine_or_prove_nothing_is_listed(string command, string reason)
    {
        Imported imported = Pcs(command);

        Assert.Empty(imported.Devices);
        imported.AssertNote(NoteKind.ActionNeeded, "device d is left out", reason);
    }

    [Fact]
    public void A_bmc_without_a_host_list_serves_only_the_node_whose_level_names_it() =>
        Assert.Equal("n2", Pcs("d fence_ipmilan ip=127.0.1.1", "pcs stonith level add 1 n2 d").Device("d", "targets"));

    [Fact]
    public void Two_devices_for_one_machine_are_reported() => Pcs(
        "a fence_ipmilan ip=127.0.1.1 pcmk_host_list=n1", "b fence_ipmilan ip=127.0.1.1 pcmk_host_list=n2")
        .AssertNote(NoteKind.ActionNeeded, "devices a, b", "same machine");

    [Fact]
    public void Another_host_argument_makes_a_device_for_each_node()
    {
        Imported imported = Pcs("d fence_mpath devices=/dev/none pcmk_host_argument=key 'pcmk_host_map=n1:a1;n2:a2'");

        Assert.Equal("n1 1=d-n1; n2 1=d-n2", imported.Topology);
        Assert.Equal("devices=/dev/none key=a2", imported.Device("d-n2", "parameters"));
    }

    [Fact]
    public void A_map_that_fence_kdump_never_saw_is_not_used() =>
        Assert.Equal("", Pcs("d fence_kdump pcmk_host_map=n1:127.0.0.9").Device("d", "plugs"));

    [Theory]
    [InlineData("password=p lanplus=1", "ipmi")]
    [InlineData("passwd=p lanplus=true cipher=17 privlvl=OPERATOR ipport=6230 method=onoff delay=3", "ipmi")]
    [InlineData("password=p", "exec:fence_ipmilan")]
    [InlineData("lanplus=1", "exec:fence_ipmilan")]
    [InlineData("password=p lanplus=1 cipher=1", "exec:fence_ipmilan")]
    [InlineData("password=p lanplus=1 target=0x82", "exec:fence_ipmilan")]
    [InlineData("password=p lanplus=1 power_wait=4", "exec:fence_ipmilan")]
    [InlineData("password=123456789012345678901 lanplus=1", "exec:fence_ipmilan")]
    public void The_built_in_agent_is_used_only_where_it_does_the_same(string parameters, string agent) =>
        Assert.Equal(agent, Pcs(Bmc + parameters).Device("d", "agent"));

    [Fact]
    public void The_ipmi_plug_in_of_cluster_glue_becomes_an_agent_that_reads_the_power()
    {
        Imported imported = Pcs("d external/ipmi hostname=n2 ipaddr=127.0.1.2 userid=u passwd=p interface=lanplus priv=OPERATOR");

        Assert.Equal(
            "name=d agent=ipmi targets=n2 parameters=address=127.0.1.2 password=file:secrets/d privilege=operator user=u",
            Flat(imported.Fencing["devices"]));
    }

    [Theory]
    [InlineData("pcmk_delay_base=5 pcmk_delay_max=PT15S", "delay=5s delayMax=15s")]
    [InlineData("pcmk_delay_base=20 pcmk_delay_max=10", "delay=10s")]
    [InlineData("delay=3 pcmk_delay_max=10", "delay=3s delayMax=13s")]
    [InlineData("'pcmk_delay_base=N1:1min;n2:0 n9:4' delay=2", "delay=2s delayOf=n1=62s n2=2s")]
    [InlineData("pcmk_off_timeout=30 pcmk_reboot_timeout=2m pcmk_on_timeout=1500ms", "offTimeout=120s onTimeout=1500ms")]
    [InlineData("pcmk_monitor_timeout=120 pcmk_reboot_retries=4", "statusTimeout=120s tries=4")]
    [InlineData("pcmk_action_limit=-1 op start timeout=20 monitor interval=1h", "concurrency=1000 probeEvery=3600s")]
    [InlineData("meta target-role=stopped", "disabled=true")]
    public void Delays_and_timeouts_keep_their_length(string parameters, string expected) => Assert.Equal(
        $"name=d agent=exec:fence_apc targets=n1,n2 parameters=ip=127.0.2.1 {expected}",
        Flat(Pcs($"{Pdu} pcmk_host_list=n1,n2 {parameters}").Fencing["devices"]));

    [Theory]
    [InlineData("90", 90_000)]
    [InlineData(" 5 S ", 5_000)]
    [InlineData("250msec", 250)]
    [InlineData("3000us", 3)]
    [InlineData("2min", 120_000)]
    [InlineData("1.9m", 60_000)]
    [InlineData("1hr", 3_600_000)]
    [InlineData("P1DT1H1M1S", 90_061_000)]
    [InlineData("P", null)]
    [InlineData("-5", null)]
    [InlineData("5 days", null)]
    public void Durations_are_read_as_Pacemaker_reads_them(string text, int? milliseconds) =>
        Assert.Equal(milliseconds, (int?)PacemakerValues.Duration(text)?.TotalMilliseconds);

    [Theory]
    [InlineData("passwd=hunter2", "passwd", "hunter2")]
    [InlineData("snmp-priv-passwd=hunter2", "snmp-priv-passwd", "hunter2")]
    [InlineData("password=file:hunter2", "password", "file:hunter2")]
    [InlineData("'password=\"hunter2\" '", "password", "hunter2")]
    [InlineData("passwd=other 'password_script=echo hunter2'", "password", "hunter2")]
    [InlineData("'passwd_script=vault read --token hunter2'", "passwd", null)]
    [InlineData("password=lrm://", "password", null)]
    public void A_secret_goes_into_a_file_or_is_asked_for(string parameters, string name, string? secret)
    {
        Imported imported = Pcs($"{Pdu} pcmk_host_list=n1 {parameters}");

        Assert.Equal($"ip=127.0.2.1 {name}=file:secrets/d", imported.Device("d", "parameters"));
        Assert.Equal(secret, imported.Result.Secrets.GetValueOrDefault("d"));
        Assert.Equal(secret is null, imported.Report.Contains("Write it into secrets/d", StringComparison.Ordinal));
        Assert.DoesNotContain("hunter2", imported.Report + ImportYaml.Fencing(imported.Result), StringComparison.Ordinal);
    }

    [Fact]
    public void A_password_script_that_is_a_path_is_kept() => Assert.Equal(
        "ip=127.0.2.1 password_script=/root/pw.sh", Pcs($"{Pdu} password_script=/root/pw.sh").Device("d", "parameters"));

    [Theory]
    [InlineData("pcmk_list_action=x", "pcmk_list_action")]
    [InlineData("agent=/bin/false", "agent")]
    [InlineData("missing_as_off=1", "missing_as_off")]
    [InlineData("pcmk_off_timeout=soon", "pcmk_off_timeout")]
    [InlineData("op monitor timeout=90 interval=1m", "monitor timeout")]
    [InlineData("meta provides=unfencing", "provides")]
    [InlineData("meta resource-stickiness=1", "resource-stickiness")]
    public void What_has_no_equivalent_is_listed_and_not_passed_on(string parameters, string name)
    {
        Imported imported = Pcs(Pdu + parameters);

        Assert.Equal("ip=127.0.2.1", imported.Device("d", "parameters"));
        imported.AssertNote(NoteKind.NotCarriedOver, $"{name} of d");
    }

    [Fact]
    public void An_unknown_agent_that_provides_unfencing_is_a_fabric_device() =>
        Assert.Equal("agentKind=fabric", Pcs("d fence_own meta provides=unfencing").Device("d", "parameters"));

    [Fact]
    public void Templates_references_scores_groups_and_rules_count_as_in_the_scheduler()
    {
        var imported = new Imported(Corosync(), """
            <cib><configuration><resources>
              <template id="t" class="stonith" type="fence_apc"><instance_attributes id="shared">
                <nvpair id="user" name="username" value="u"/><nvpair id="t2" name="ip" value="127.0.2.1"/>
              </instance_attributes></template>
              <group id="g">
                <meta_attributes id="gm"><nvpair id="g1" name="target-role" value="Stopped"/></meta_attributes>
                <primitive id="a" template="t">
                  <instance_attributes id="low" score="1"><nvpair id="a1" name="ip" value="127.0.2.2"/></instance_attributes>
                  <instance_attributes id="high" score="2"><nvpair id="a2" name="ip" value="127.0.2.3"/></instance_attributes>
                </primitive>
              </group>
              <primitive id="b" class="stonith" type="fence_apc"><instance_attributes id-ref="shared"/></primitive>
              <primitive id="c" template="t"><instance_attributes id="ruled"><rule id="r"/></instance_attributes></primitive>
            </resources></configuration></cib>
            """);

        Assert.Equal(("ip=127.0.2.3 username=u", "true"), (imported.Device("a", "parameters"), imported.Device("a", "disabled")));
        Assert.Equal("ip=127.0.2.1 username=u", imported.Device("b", "parameters"));
        imported.AssertNote(NoteKind.ActionNeeded, "device c is left out", "rule");
    }
}
