using Cluster.Api.Cli.Import;
using static Cluster.Api.Cli.Tests.Imported;
using static Cluster.Api.Cli.Tests.ImportServiceTests;

namespace Cluster.Api.Cli.Tests;

/// <summary>The shapes of cluster that the guides of Pacemaker's vendors build.</summary>
public sealed class ImportGuideTests
{
    private const string Units = "<primitive id='a' class='systemd' type='a'/><group id='g'>"
        + "<primitive id='b' class='systemd' type='b'/><primitive id='c' class='systemd' type='c'/></group>";

    private const string Together = "<rsc_colocation id='t' rsc='a' with-rsc='g' score='INFINITY'/>";
    private const string Both = "<resource_set id='s'><resource_ref id='a'/><resource_ref id='g'/></resource_set>";
    private const string Proxy = "<primitive id='p' class='systemd' type='haproxy'/>";

    [Theory]
    [InlineData(Together + "<rsc_order first='a' then='g'/>", "a, b, c", false)]
    [InlineData(Together + "<rsc_order first='g' then='a' first-action='start' kind='Mandatory'/>", "b, c, a", false)]
    [InlineData(Together + "<rsc_order first='b' then='a'/><rsc_order first='a' then='c'/>", "b, a, c", false)]
    [InlineData($"<rsc_order>{Both}</rsc_order><rsc_colocation score='INFINITY'>{Both}</rsc_colocation>", "a, b, c", false)]
    [InlineData(Together, "b, c, a", true)]
    public void A_chain_becomes_one_service(string constraints, string order, bool isOpen)
    {
        Imported imported = Tied(Units, constraints);

        Assert.Contains($"  g: {order}", imported.Report, StringComparison.Ordinal);
        Assert.Single(imported.Result.Services);
        Assert.Equal(isOpen, imported.Report.Contains("leave it open", StringComparison.Ordinal));
        Assert.DoesNotContain("Only the constraints", imported.Report, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("<rsc_colocation id='x' rsc='a' with-rsc='g' score='-INFINITY'/>")]
    [InlineData("<rsc_colocation id='x' rsc='c' with-rsc='a' score='-INFINITY'/>")]
    [InlineData($"<rsc_colocation id='x' score='-INFINITY'>{Both}</rsc_colocation>")]
    public void A_colocation_of_minus_infinity_keeps_services_apart(string constraint)
    {
        Imported imported = Tied(Units, constraint);

        Assert.Equal(("g", "a"), (Flat(Services(imported)["a"]["apart"]), Flat(Services(imported)["g"]["apart"])));
        Assert.Contains("knows no priority", imported.Report, StringComparison.Ordinal);
        Assert.DoesNotContain("Only the constraints", imported.Report, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("<rsc_order first='a' then='g'/>", "ties it")]
    [InlineData("<rsc_colocation rsc='a' with-rsc='g' score='-100'/>", "ties it")]
    [InlineData("<rsc_colocation rsc='a' with-rsc='g' score='-INFINITY' node-attribute='site'/>", "ties it")]
    [InlineData(Together + "<rsc_colocation rsc='a' with-rsc='g' score='-INFINITY'/>", "ties it")]
    [InlineData("<rsc_colocation rsc='a' with-rsc='g' score='100'/>", "ties it")]
    [InlineData("<rsc_colocation rsc='a' with-rsc='g' score='INFINITY' node-attribute='site'/>", "ties it")]
    [InlineData(Together + "<rsc_order first='a' then='g' first-action='stop'/>", "ties it")]
    [InlineData(Together + "<rsc_order first='c' then='a'/><rsc_order first='a' then='b'/>", "contradict")]
    [InlineData(Together + "<rsc_ticket rsc='a' ticket='t'/>", "ticket")]
    public void What_is_no_group_is_left_out_whole(string constraints, string reason) =>
        AssertLeftOut(Tied(Units, constraints), reason);

    [Theory]
    [InlineData("score='-INFINITY'", "ne", "nodes", "n1,n3")]
    [InlineData("score='-INFINITY' boolean-op='or'", "eq", "nodes", "n2")]
    [InlineData("score='50'", "ne", "prefer", "n2")]
    public void A_rule_on_names_places_the_whole_chain(string options, string operation, string key, string nodes)
    {
        string rule = Rule(options, Expression("#uname", operation, "N1") + Expression("#uname", operation, "n3"));

        Assert.Equal(nodes, Flat(Services(Tied(Units, Together + rule))["g"][key]));
    }

    [Theory]
    [InlineData("score='-INFINITY'", "lt", "1", "ping=192.0.2.1,192.0.2.2,192.0.2.3")]
    [InlineData("score='-INFINITY'", "lt", "3", "ping=192.0.2.1,ping=192.0.2.2,ping=192.0.2.3")]
    [InlineData("score-attribute='pingd'", "defined", "", "ping=192.0.2.1,192.0.2.2,192.0.2.3")]
    [InlineData("score='-INFINITY'", "lt", "2", null)]
    [InlineData("score='-INFINITY'", "gt", "0", null)]
    public void A_ping_of_one_or_all_hosts_becomes_a_condition(string score, string operation, string value, string? expected)
    {
        string ping = Cloned("ping", Set("instance_attributes", "host_list", "192.0.2.1 192.0.2.2 192.0.2.3"));

        Imported imported = Tied(ping + Primitive(""), Rule(score, Expression("pingd", operation, value)));

        Assert.Equal(expected, imported.Result.Services.Count == 0 ? null : Conditions(imported));
        imported.AssertNote(expected is null ? NoteKind.NotCarriedOver : NoteKind.Changed, "clone g");
    }

    [Fact]
    public void A_link_monitor_becomes_a_condition() => Assert.Equal("link=eth1", Conditions(Tied(
        Cloned("ethmonitor", Set("instance_attributes", "interface", "eth1")) + Primitive(""),
        Rule("score='-INFINITY'", Expression("ethmonitor-eth1", "ne", "1")))));

    [Fact]
    public void A_cloned_proxy_becomes_a_condition_unless_it_is_promotable_or_follows_the_service()
    {
        string resources = $"<clone id='g'>{Proxy}</clone>{Primitive("")}";
        string promotable = $"<clone id='g'>{Proxy}{Set("meta_attributes", "promotable", "true")}</clone>{Primitive("")}";

        Imported imported = Tied(resources, Together + "<rsc_order id='o' first='a' then='g' kind='Optional'/>");

        Assert.Equal("unit=haproxy.service", Conditions(imported));
        imported.AssertNote(NoteKind.ActionNeeded, "clone g", "only checked");
        imported.AssertNote(NoteKind.NotCarriedOver, "rsc_order o", "started after");
        AssertLeftOut(Tied(promotable, Together), "ties it");
        AssertLeftOut(Tied(resources, "<rsc_colocation rsc='g' with-rsc='a' score='INFINITY'/>"), "ties it");
    }

    [Theory]
    [InlineData("clone", "<rsc_colocation rsc='a' with-rsc='g' with-rsc-role='Promoted' score='INFINITY'/>"
        + "<rsc_order first='g' first-action='promote' then='a' then-action='start'/>")]
    [InlineData("master", "<rsc_colocation score='INFINITY'><resource_set><resource_ref id='a'/></resource_set>"
        + "<resource_set role='Master'><resource_ref id='g'/></resource_set></rsc_colocation>")]
    public void The_promoted_role_of_DRBD_becomes_the_first_resource(string kind, string ties)
    {
        Imported imported = Tied(Primitive("") + Drbd(kind, primaries: 1), ties);

        Assert.True(imported.Report.Contains(": g, a", StringComparison.Ordinal), imported.Report);
        Assert.Matches("agent=ocf:clusterd:drbd .*resource=r0", Flat(Services(imported)));
        Assert.DoesNotContain("noQuorum", Flat(Services(imported)), StringComparison.Ordinal);
        imported.AssertNote(NoteKind.ActionNeeded, $"{kind} g", "fence-peer handler");
    }

    [Fact]
    public void DRBD_with_a_configuration_file_of_its_own_is_left_out_with_that_reason()
    {
        string clone = Drbd("clone", primaries: 1)
            .Replace("</primitive>", $"{Set("instance_attributes", "drbdconf", "/etc/db.conf")}</primitive>");

        Imported imported =
            Tied(Primitive("") + clone, "<rsc_colocation rsc='a' with-rsc='g' with-rsc-role='Master' score='INFINITY'/>");

        Assert.Empty(imported.Result.Services);
        imported.AssertNote(NoteKind.ActionNeeded, "drbdconf", "/etc/drbd.conf");
    }

    [Theory]
    [InlineData("<rsc_location id='l' rsc='g' role='Promoted' node='n1' score='100'/>")]
    [InlineData("<rsc_location id='l' rsc='g'><rule role='Master' score='100'>"
        + "<expression attribute='#uname' operation='eq' value='n1'/></rule></rsc_location>")]
    public void A_location_of_the_promoted_role_of_DRBD_places_the_service(string location)
    {
        const string OnPrimary = "<rsc_colocation rsc='a' with-rsc='g' with-rsc-role='Master' score='INFINITY'/>";

        Imported imported = Tied(Primitive("") + Drbd("clone", primaries: 1), OnPrimary + location);

        Assert.Matches(@"prefer\W+(0\W+)?n1", Flat(Services(imported)));
    }

    [Fact]
    public void DRBD_with_two_primaries_or_an_outdated_peer_is_left_out()
    {
        const string OnPrimary = "<rsc_colocation rsc='a' with-rsc='g' with-rsc-role='Master' score='INFINITY'/>";
        const string Fenced = "<rsc_location id='drbd-fence-by-handler-r0-g' rsc='g'><rule role='Master' score='-INFINITY'>"
            + "<expression attribute='#uname' operation='ne' value='n1'/></rule></rsc_location>";

        Assert.Empty(Tied(Primitive("") + Drbd("clone", primaries: 2), OnPrimary).Result.Services);
        Imported outdated = Tied(Primitive("") + Drbd("clone", primaries: 1), OnPrimary + Fenced);
        Assert.Empty(outdated.Result.Services);
        Assert.Contains("lacks the current data of r0", outdated.Report, StringComparison.Ordinal);
    }

    [Fact]
    public void A_guest_on_a_cluster_file_system_needs_the_mount_and_moves_cold()
    {
        string mount = Set("instance_attributes", "fstype", "gfs2") + Set("instance_attributes", "directory", "/vm");

        Imported imported = Tied(
            Cloned("Filesystem", mount) + Primitive(Set("meta_attributes", "allow-migrate", "true")),
            Together + "<rsc_order first='g' then='a'/>");

        Assert.Equal("check=/bin/mountpoint,-q,/vm", Conditions(imported));
        imported.AssertNote(NoteKind.Changed, "allow-migrate", "no live migration");
    }

    [Fact]
    public void An_init_script_becomes_commands_and_a_stopped_member_stops_its_service()
    {
        string stopped = Primitive(Set("meta_attributes", "target-role", "Stopped"));

        Imported imported = Cib($"<group id='g'><primitive id='s' class='lsb' type='app'/>{stopped}</group>");

        Assert.Matches(
            "^g=stopped=true .* start=/etc/init.d/app,start stop=/etc/init.d/app,stop check=/etc/init.d/app,status ",
            Flat(Services(imported)));
        imported.AssertNote(NoteKind.ActionNeeded, "target-role of group g");
    }

    [Fact]
    public void The_deepest_check_and_a_failure_timeout_are_taken_and_listed()
    {
        Imported imported = Cib(Primitive(
            "<operations><op name='monitor' interval='5'/><op name='monitor' interval='60' timeout='45'>"
                + $"{Set("instance_attributes", "OCF_CHECK_LEVEL", "20")}</op></operations>"
                + Set("meta_attributes", "failure-timeout", "60s")));

        Assert.Matches("checkEvery=5s .*OCF_CHECK_LEVEL=20 .*checkTimeout=45s", Flat(Services(imported)));
        imported.AssertNote(NoteKind.Changed, "check level of a");
        imported.AssertNote(NoteKind.Changed, "failure-timeout");
    }

    [Fact]
    public void A_disk_device_without_the_settings_of_sbd_asks_for_them() => Assert.Contains(
        "--sbd /etc/default/sbd",
        new Imported(Corosync(2, "two_node: 1"), pcs: Script("disk fence_sbd")).Report,
        StringComparison.Ordinal);

    private static Imported Tied(string resources, string ties) => Cib(resources, $"<constraints>{ties}</constraints>");

    private static string Conditions(Imported imported) => Flat(Services(imported)["a"]["conditions"]);

    private static string Cloned(string agent, string content) =>
        $"<clone id='g'><primitive id='p' class='ocf' provider='heartbeat' type='{agent}'>{content}</primitive></clone>";

    private static string Drbd(string kind, int primaries) =>
        $"<{kind} id='g'><primitive id='p' class='ocf' provider='linbit' type='drbd'>"
        + $"{Set("instance_attributes", "drbd_resource", "r0")}</primitive>{Set("meta_attributes", "promotable", "true")}"
        + $"{Set("meta_attributes", "promoted-max", $"{primaries}")}</{kind}>";

    private static string Rule(string options, string content) =>
        $"<rsc_location id='l' rsc='a'><rule {options}>{content}</rule></rsc_location>";

    private static string Expression(string attribute, string operation, string value) =>
        $"<expression attribute='{attribute}' operation='{operation}' value='{value}'/>";
}
