using Cluster.Api.Cli.Import;
using static Cluster.Api.Cli.Tests.Imported;

namespace Cluster.Api.Cli.Tests;

/// <summary>Quorum options and cluster properties.</summary>
public sealed class ImportSettingsTests
{
    [Theory]
    [InlineData(2, "two_node: 1", "twoNode=true", null)]
    [InlineData(2, "two_node: 1\nwait_for_all: 0", "twoNode=true", "quorum.wait_for_all")]
    [InlineData(3, "two_node: 1", "", "quorum.two_node")]
    [InlineData(2, "two_node: 1\nauto_tie_breaker: 1", "", "quorum.auto_tie_breaker")]
    [InlineData(2, "device {\nmodel: net\nnet {\nhost: q\n}\n}", "", "quorum.device.net.host")]
    [InlineData(3, "expected_votes: 5", "", "quorum.expected_votes")]
    [InlineData(3, "two_nod: 1", "", "quorum.two_nod")]
    [InlineData(8, "expected_votes: 8", "votersWanted=9", null)]
    public void Quorum_options_are_carried_over_or_listed(int nodes, string quorum, string expected, string? listed)
    {
        var imported = new Imported(Corosync(nodes, quorum));

        Assert.Equal(expected, imported.Settings("quorum"));
        string[] keys = [.. imported.Result.Notes.All.Select(note => note.Subject).Where(subject => subject.Contains('.'))];
        Assert.Contains("totem.token (default)", keys);
        keys = [.. keys.Where(key => !key.StartsWith("totem.token", StringComparison.Ordinal))];
        Assert.True(listed is null ? keys.Length == 0 : keys.Contains(listed), imported.Report);
    }

    [Theory]
    [InlineData(3, "", "")]
    [InlineData(2, "token: 30000\nconsensus: 36000", "tolerance=66s")]
    [InlineData(4, "token: 8700", "tolerance=22s")]
    [InlineData(5, "token: 5000\ntoken_coefficient: 0\nconsensus: 0", "tolerance=11s")]
    [InlineData(2, "token: 4000000000", "tolerance=600s")]
    public void The_time_that_corosync_waited_becomes_the_tolerance(int nodes, string totem, string expected) => Assert.Equal(
        expected,
        new Imported(Corosync(nodes).Replace("totem {", $"totem {{\n{totem}", StringComparison.Ordinal)).Settings("timing"));

    [Theory]
    [InlineData("stonith-action=off", "fencing", "onDown=off")]
    [InlineData("fencing-action=off fencing-timeout=PT3M", "fencing", "attemptDeadline=180s onDown=off")]
    [InlineData("no-quorum-policy=stop startup-fencing=no", "quorum", "noQuorum=stop startupFencing=ask-operator")]
    [InlineData("no-quorum-policy=ignore", "quorum", "noQuorum=freeze")]
    public void Properties_become_settings(string properties, string section, string expected) =>
        Assert.Equal(expected, Pcs($"pcs property set --force -- {properties}").Settings(section));

    [Fact]
    public void Devices_that_all_leave_a_node_off_set_the_action() =>
        Assert.Equal("attemptDeadline=60s onDown=off", Pcs("d fence_apc pcmk_reboot_action=off").Settings("fencing"));

    [Fact]
    public void Devices_that_Pacemaker_did_not_use_stay_disabled()
    {
        Imported imported = Pcs("d fence_apc", "pcs property set stonith-enabled=false");

        Assert.Equal("true", imported.Device("d", "disabled"));
        imported.AssertNote(NoteKind.ActionNeeded, "stonith-enabled");
    }

    [Theory]
    [InlineData("pcmk_delay_base=n2:10", "0", "twoNode=true twoNodeFavoured=n2")]
    [InlineData("pcmk_delay_max=30", "0", "twoNode=true twoNodeDelay=40s")]
    [InlineData("", "15s", "twoNode=true twoNodeDelay=15s twoNodePriority=priority")]
    public void The_node_that_won_a_fence_race_still_wins(string delays, string priority, string expected) => Assert.Equal(
        expected,
        new Imported(
            Corosync(2, "two_node: 1"),
            pcs: Script($"d fence_apc {delays}", $"pcs property set priority-fencing-delay={priority}")).Settings("quorum"));

    [Fact]
    public void Nodes_without_names_take_them_from_the_cib()
    {
        string corosync = Corosync().Replace("name: n2\n", "", StringComparison.Ordinal);

        Assert.Equal(
            "name=n2 id=2 addresses=127.0.0.2 labels=rack=7",
            Flat(new Imported(corosync, Fixture("cib.xml")).Description["nodes"][1]));
    }

    [Fact]
    public void Without_corosync_conf_names_stand_for_addresses()
    {
        var imported = new Imported(pcs: Script("d fence_apc pcmk_host_list=a,b"));

        Assert.Equal("name=a addresses=a,name=b addresses=b", Flat(imported.Description["nodes"]));
        imported.AssertNote(NoteKind.ActionNeeded, "addresses");
    }
}
