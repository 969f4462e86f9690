using Cluster.Api.Cli.Import;
using static Cluster.Api.Cli.Tests.Imported;

namespace Cluster.Api.Cli.Tests;

/// <summary>Which devices must succeed for which node. The result is never weaker than Pacemaker's.</summary>
public sealed class ImportTopologyTests
{
    private const string A = "a fence_apc ip=127.0.2.1 pcmk_host_list=n1,n2";
    private const string B = "b fence_apc ip=127.0.2.2 pcmk_host_list=n1,n2";
    private const string Level = "pcs stonith level add --force --";

    [Theory]
    [InlineData("n1 1=a 2=b; n2 1=a 2=b", A, B)]
    [InlineData("n1 1=b 2=a; n2 1=b 2=a", A, B + " meta priority=5")]
    [InlineData("n1 1=b 2=a; n2 1=b 2=a", A + " priority=-1", B)]
    [InlineData("n1 2=b; n2 1=a 2=b", A, B, Level + " 2 N1 b id=fl-n1-2")]
    [InlineData("n1 1=a,b; n2 1=a 2=b", A, B, Level + " 1 n1 a", Level + " 1 node%n1 b")]
    [InlineData("n1 1=b,a; n2 1=a 2=b", A, B + " pcmk_delay_base=n1:5", Level + " 1 n1 a b")]
    [InlineData("n1 1=a,b; n2 1=b", A, B, Level + " 1 regexp%^n(1|2)$ a,b", Level + " 1 n2 b")]
    [InlineData("n1 1=a 2=b; n2 1=a,b", A, B, Level + " 1 regexp%2 a b")]
    [InlineData("n1 1=a,b; n2 1=a,b", A, B, Level + " 1 regexp%n[[:digit:]] a b")]
    [InlineData("n1 1=a 2=b; n2 1=a 2=b", A, B, Level + @" 1 regexp%\.1 a b")]
    [InlineData("n1 1=a; n2 1=a", A, "ping fence_heuristics_ping ping_targets=127.0.0.1")]
    [InlineData("n1 1=ping,a; n2 1=a", A, "ping fence_heuristics_ping ping_targets=127.0.0.1", Level + " 1 n1 ping a")]
    public void Levels_are_the_ones_that_Pacemaker_tries(string expected, params string[] commands) =>
        Assert.Equal(expected, Pcs(commands).Topology);

    [Theory]
    [InlineData(Level + " 1 n1 a absent")]
    [InlineData(Level + " 1 n1 a c", "c fence_apc ip=127.0.2.3 pcmk_host_list=n3")]
    [InlineData(Level + " 1 n1 a c", "c fence_apc ip=127.0.2.3 pcmk_host_list=n1 action=on")]
    [InlineData(Level + @" 1 regexp%n\d a", Level + " 1 n2 a")]
    [InlineData(Level + " 1 attrib%rack=7 a b", Level + " 1 n2 a", B)]
    [InlineData(Level + " 1 regexp%1 a b", Level + " 1 regexp%n1 a", B)]
    public void A_node_whose_level_is_in_doubt_gets_no_part_of_it(params string[] commands)
    {
        Imported imported = Pcs([A, .. commands]);

        Assert.DoesNotContain("n1", imported.Topology, StringComparison.Ordinal);
        Assert.Equal("n2", imported.Device("a", "targets"));
        imported.AssertNote(NoteKind.ActionNeeded, "of n1");
        imported.AssertNote(NoteKind.ActionNeeded, "node n1", "no usable fence device");
    }

    [Fact]
    public void Devices_without_a_host_list_are_asked_and_are_alternatives()
    {
        Imported imported = Pcs(
            "a fence_virsh ip=127.0.3.1", "b fence_virsh ip=127.0.3.2 pcmk_host_check=dynamic-list pcmk_host_map=n2:web");

        Assert.Equal("", imported.Topology);
        Assert.Equal(
            "name=a agent=exec:fence_virsh listFromDevice=true level=1 parameters=ip=127.0.3.1 plugs=n1=n1 n2=n2 n3=n3,"
                + "name=b agent=exec:fence_virsh targets=n2 listFromDevice=true level=2 parameters=ip=127.0.3.2 "
                + "plugs=n1=n1 n2=web n3=n3",
            Flat(imported.Fencing["devices"]));
    }

    [Theory]
    [InlineData(Level + " 1 n1 a b")]
    [InlineData(Level + " 1 n1 absent")]
    public void A_list_does_not_make_a_device_suffice_for_a_node_with_a_topology(string level)
    {
        Imported imported = Pcs("a fence_apc ip=127.0.2.1", "b fence_apc ip=127.0.2.2", level);

        Assert.All(imported.Devices, device => Assert.Null(Child(device, "listFromDevice")));
    }

    [Fact]
    public void Neighbours_with_one_base_name_in_dlm_conf_must_both_succeed()
    {
        var imported = new Imported(Corosync(), dlm: Fixture("dlm.conf"));

        Assert.Equal("n1 1=pdu-1,pdu-2 2=bmc-n1; n2 1=pdu-1,pdu-2; n3 1=bmc-n3", imported.Topology);
        Assert.Equal("n1=1 n2=2", imported.Device("pdu-2", "plugs"));
        Assert.StartsWith("address=127.0.1.3 ", imported.Device("bmc-n3", "parameters"), StringComparison.Ordinal);
        Assert.Equal("startupGrace=45s", imported.Settings("timing"));
        imported.AssertNote(NoteKind.NotCarriedOver, "lockspace data");
        imported.AssertNote(NoteKind.NotCarriedOver, "protocol");
    }

    [Fact]
    public void Pcs_commands_beside_a_cib_change_nothing_and_differences_are_listed()
    {
        var alone = new Imported(Corosync(), Fixture("cib.xml"));
        var both = new Imported(Corosync(), Fixture("cib.xml"), $"{Fixture("stonith.txt")}\n{Level} 1 n3 pdu-a");

        Assert.Equal(Flat(alone.Fencing), Flat(both.Fencing));
        Assert.Equal(["level 1 of n3"], both.Result.Notes.All.Except(alone.Result.Notes.All).Select(note => note.Subject));
    }

    [Fact]
    public void Sbd_disks_become_a_poison_pill_for_each_node()
    {
        var imported = new Imported(Corosync(2, "two_node: 1"), pcs: Script("sbd fence_sbd"), sbd: Fixture("sbd"));

        const string disks = "devices=/dev/disk/by-id/none-a,/dev/disk/by-id/none-b,/dev/disk/by-id/none-c";
        Assert.Equal("n1 1=sbd-n1; n2 1=sbd-n2", imported.Topology);
        Assert.Equal(("poison-pill", disks), (imported.Device("sbd-n2", "agent"), imported.Device("sbd-n2", "parameters")));
        Assert.Equal(disks, Flat(imported.Description["poisonPill"]));
        Assert.Equal("device=/dev/no-such-watchdog timeout=15s", Flat(imported.Description["watchdog"]));
        Assert.Equal("attemptDeadline=70s", imported.Settings("fencing"));
        imported.AssertNote(NoteKind.NotCarriedOver, "SBD_STARTMODE");
    }

    [Theory]
    [InlineData("n1 1=a; n2 1=a; n3 1=watchdog-n3", A)]
    [InlineData("n1 1=a 2=watchdog-n1; n2 1=a; n3 1=watchdog-n3", A, Level + " 1 n1 a", Level + " 2 n1 watchdog")]
    [InlineData("n2 1=watchdog-n2", "watchdog fence_watchdog pcmk_host_list=n2")]
    [InlineData("n3 1=watchdog-n3", "refused fence_ipmilan ip=127.0.1.1 pcmk_host_list=n1,n2")]
    public void The_watchdog_counts_only_where_it_did(string expected, params string[] commands)
    {
        Imported imported = Pcs([.. commands, "pcs property set stonith-watchdog-timeout=1min"]);

        Assert.Equal(expected, imported.Topology);

        // Three timeouts of 5 s and the margin are the original minute.
        Assert.Equal("margin=45s", Flat(imported.Devices.Last()["parameters"]));
    }

    [Theory]
    [InlineData(2, "pcs property set stonith-watchdog-timeout=10", "SBD_OPTS=", "reset both")]
    [InlineData(3, "pcs property set stonith-watchdog-timeout=10", "SBD_DEVICE=/dev/none", "proves nothing")]
    [InlineData(3, "sbd fence_sbd devices=/dev/none", "SBD_WATCHDOG_DEV=/dev/null", "without a watchdog")]
    [InlineData(3, "sbd fence_sbd devices=/dev/other", "SBD_DEVICE=/dev/none", "not the ones")]
    public void Self_fencing_that_would_prove_nothing_is_left_out(int nodes, string command, string sbd, string reason)
    {
        var imported = new Imported(Corosync(nodes, "two_node: 1"), pcs: Script(command), sbd: sbd);

        Assert.Empty(imported.Devices);
        imported.AssertNote(NoteKind.ActionNeeded, "is left out", reason);
    }

    [Theory]
    [InlineData(2, "two_node: 1", true)]
    [InlineData(2, "", true)]
    [InlineData(3, "", false)]
    public void Nodes_that_would_not_fail_over_are_listed(int nodes, string quorum, bool isListed)
    {
        var imported = new Imported(Corosync(nodes, quorum), pcs: Script("d fence_scsi devices=/dev/none pcmk_host_list=n1,n2"));

        Assert.Equal(isListed, imported.Report.Contains("n1, n2 would not fail over", StringComparison.Ordinal));
    }
}
