using System.Text.Json;
using Cluster.Api.Cli.Import;
using Cluster.Api.Cli.Supervision;
using Cluster.Api.Contract;
using YamlDotNet.RepresentationModel;
using static Cluster.Api.Cli.Tests.Imported;

namespace Cluster.Api.Cli.Tests;

/// <summary>Resources and constraints. <c>Fixtures/record-services.sh</c> makes <c>services.xml</c> with the real pcs.</summary>
public sealed class ImportServiceTests
{
    private const string Agent = "class='ocf' provider='heartbeat' type='Dummy'";

    [Fact]
    public void A_recorded_group_and_primitive_keep_their_meaning()
    {
        var imported = new Imported(Corosync(), Fixture("services.xml"));

        Assert.Equal(
            "db=nodes=n2,n1 prefer=n2 restarts=2 checkEvery=10s noQuorum=stop resources="
                + "name=disk agent=ocf:heartbeat:Filesystem parameters=device=/dev/disk/by-id/none directory=/srv/it's: #1 "
                + "fstype=ext4 startTimeout=60s stopTimeout=60s checkTimeout=40s,"
                + "name=pg agent=ocf:heartbeat:pgsql parameters=monitor_user=check "
                + "secrets=monitor_password=file:secrets/pg-monitor_password startTimeout=120s stopTimeout=180s checkTimeout=30s,"
                + "name=address agent=ocf:heartbeat:IPaddr2 parameters=cidr_netmask=24 ip=192.0.2.10 "
                + "startTimeout=20s stopTimeout=20s checkTimeout=20s "
                + "off=stopped=true checkEvery=10s noQuorum=stop resources="
                + "name=off agent=ocf:heartbeat:Dummy startTimeout=20s stopTimeout=20s checkTimeout=20s "
                + "site=prefer=n3 failback=true checkEvery=30s onStopFailure=block noQuorum=stop resources="
                + "name=site unit=nginx.service startTimeout=20s stopTimeout=90s checkTimeout=20s",
            Flat(Services(imported)));
        imported.AssertNote(NoteKind.Changed, "monitor intervals of group db");
        imported.AssertNote(NoteKind.Changed, "migration-threshold of primitive site");
        Assert.DoesNotContain("constraint location-db", imported.Report, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("clone state-clone", "promotable")]
    [InlineData("primitive writer", "colocation-writer-state-clone-INFINITY ties it")]
    [InlineData("primitive first", "ties it")]
    [InlineData("primitive second", "ties it")]
    [InlineData("primitive ruled", "has a rule")]
    [InlineData("constraint order_set_ftsd", "Only the constraints of imported")]
    public void What_is_recorded_without_an_equivalent_is_listed(string subject, string reason) =>
        new Imported(Corosync(), Fixture("services.xml")).AssertNote(NoteKind.NotCarriedOver, subject, reason);

    [Fact]
    public void The_file_and_its_secrets_are_written_and_the_report_has_the_steps()
    {
        using TemporaryFolder folder = new();
        var imported = new Imported(Corosync(), Fixture("services.xml"));
        ImportFiles.Write(folder["out"], imported.Result);
        ImportFiles.Write(folder["none"], new Imported(Corosync(), Fixture("cib.xml")).Result);

        string json = ImportReport.Json(imported.Result, "out");
        string visible = imported.Report + json + string.Concat(Directory.GetFiles(folder["out"]).Select(File.ReadAllText));
        Assert.DoesNotContain("hunter2", visible, StringComparison.Ordinal);
        Assert.Equal("hunter2", File.ReadAllText(folder["out/secrets/pg-monitor_password"]));
        Assert.True(File.Exists(folder["out/services.yaml"]));
        Assert.False(File.Exists(folder["none/services.yaml"]));
        Assert.Matches(
            "(?s)disable --now pacemaker.*pg-monitor_password.*enable --now cluster-services.*apply -f out/services.yaml",
            imported.Report);
        using JsonDocument report = JsonDocument.Parse(json);
        Assert.Equal(3, report.RootElement.GetProperty("services").GetArrayLength());
    }

    [Theory]
    [InlineData("n1=100 n2=50", "0", "true", "prefer=n1,n2 failback=true", false)]
    [InlineData("n1=100 n2=50", "100", "true", "prefer=n1,n2", false)]
    [InlineData("n1=100 n2=50", "60", "true", "prefer=n1,n2", true)]
    [InlineData("n1=100 n2=100", "0", "true", "prefer=n1,n2", true)]
    [InlineData("n1=INFINITY", "INFINITY", "true", "prefer=n1", false)]
    [InlineData("n1=INFINITY n1=-INFINITY gone=-INFINITY", "0", "true", "nodes=n2,n3", false)]
    [InlineData("N2=0 n3=0", "0", "false", "nodes=n2,n3", false)]
    public void Scores_become_nodes_and_preferences(string scores, string sticky, string symmetric, string expected, bool isNoted)
    {
        string constraints = string.Concat(scores.Split(' ').Select(score => score.Split('='))
            .Select((pair, at) => $"<rsc_location id='l{at}' rsc='a' node='{pair[0]}' score='{pair[1]}'/>"));
        Imported imported = Cib(
            Primitive(Set("meta_attributes", "resource-stickiness", sticky)),
            $"<constraints>{constraints}</constraints>{Property("symmetric-cluster", symmetric)}");

        Assert.StartsWith($"a={expected} noQuorum=stop ", Flat(Services(imported)), StringComparison.Ordinal);
        Assert.Equal(isNoted, imported.Report.Contains("location scores", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("<rsc_colocation id='c' rsc='x' with-rsc='a' score='10'/>", "ties it")]
    [InlineData("<rsc_order id='c' first='x' then='tagged'/>", "ties it")]
    [InlineData("<rsc_order id='c' first='base' then='x'/>", "ties it")]
    [InlineData("<rsc_ticket id='c' rsc='g' ticket='t'/>", "ticket")]
    [InlineData("<rsc_location id='c' rsc='a' node='n1' score='5'/>", "by a member")]
    [InlineData("<rsc_location id='c' rsc-pattern='^g' node='n1' score='-INFINITY'/>", "pattern")]
    [InlineData("<rsc_location id='c' rsc-pattern='!^x' node='n1' score='-INFINITY'/>", "pattern")]
    [InlineData("<rsc_location id='c' rsc='g' node='n1' score='-5'/>", "neither a preference")]
    [InlineData("<rsc_location id='c' rsc='g' node='n1' score='many'/>", "neither a preference")]
    [InlineData("<rsc_location id='c' rsc='g' node='remote' score='5'/>", "no member")]
    public void A_constraint_that_is_dropped_takes_its_resources_along(string constraint, string reason) => AssertLeftOut(
        Cib(
            $"<template id='base' {Agent}/><group id='g'><primitive id='a' template='base'/></group>",
            $"<constraints>{constraint}</constraints><tags><tag id='tagged'><obj_ref id='a'/></tag></tags>"),
        reason);

    [Theory]
    [InlineData("meta_attributes", "is-managed", "false", "unmanaged")]
    [InlineData("meta_attributes", "remote-node", "hunter2", "no equivalent")]
    [InlineData("meta_attributes", "migration-threshold", "hunter2", "no number")]
    [InlineData("instance_attributes", "pass-word", "hunter2", "no valid service")]
    [InlineData("instance_attributes", "password", "hunter2&#10;", "not one line")]
    public void An_attribute_without_an_equivalent_keeps_a_resource_out(string kind, string name, string value, string reason) =>
        AssertLeftOut(Cib(Primitive(Set(kind, name, value))), reason);

    [Theory]
    [InlineData("<op name='monitor' interval='5' on-fail='ignore'/>", "'on-fail'")]
    [InlineData("<op name='monitor' interval='5'/><op name='monitor' interval='60'/>", "several monitor")]
    [InlineData("<op name='stop' interval='0' timeout='soon'/>", "no duration")]
    [InlineData("<op name='stop' interval='0' timeout='25h'/>", "100ms to 24h")]
    public void An_operation_without_an_equivalent_keeps_a_resource_out(string operations, string reason) =>
        AssertLeftOut(Cib(Primitive($"<operations>{operations}</operations>")), reason);

    [Theory]
    [InlineData("<primitive id='a' class='nagios' type='app'/>", "none of ocf")]
    [InlineData("<primitive id='a' class='ocf' provider='..' type='app'/>", "no valid service")]
    [InlineData("<primitive id='a' class='ocf' provider='heartbeat' type='iSCSILogicalUnit'/>", "scsi_sn")]
    [InlineData("<clone id='c'><primitive id='a' class='systemd' type='app'/></clone>", "several nodes")]
    [InlineData("<bundle id='b'/>", "bundle")]
    [InlineData("<group id='g'/>", "empty")]
    public void A_kind_without_an_equivalent_is_listed(string resource, string reason) => AssertLeftOut(Cib(resource), reason);

    [Fact]
    public void Replication_and_maintenance_mode_keep_a_resource_out()
    {
        string replica = Primitive(Set("instance_attributes", "rep_mode", "sync"));

        AssertLeftOut(Cib(replica.Replace("Dummy", "pgsql", StringComparison.Ordinal)), "calls its tools");
        AssertLeftOut(Cib(Primitive(""), Property("maintenance-mode", "true")), "maintenance-mode");
    }

    [Fact]
    public void A_resource_that_another_service_has_is_left_out_so_that_the_file_applies()
    {
        string first = Primitive(Set("instance_attributes", "ip", "192.0.2.1"));
        Imported imported = Cib(first + first.Replace("id='a'", "id='b'", StringComparison.Ordinal));

        Assert.StartsWith("a=", Flat(Services(imported)), StringComparison.Ordinal);
        Assert.Equal("a", Assert.Single(imported.Result.Services.Keys));
        imported.AssertNote(NoteKind.NotCarriedOver, "primitive b", "a resource of service a");
    }

    [Theory]
    [InlineData("default-action-timeout", "120s")]
    [InlineData("default-resource-stickiness", "100")]
    [InlineData("is-managed-default", "false")]
    public void A_default_of_Pacemaker_1_keeps_a_resource_out(string name, string value) =>
        AssertLeftOut(Cib(Primitive(""), Property(name, value)), $"{name} may apply");

    [Theory]
    [InlineData("test_pass", "hunter2")]
    [InlineData("pass", "hunter2")]
    [InlineData("db_pwd", "hunter2")]
    [InlineData("options", "username=u,password=hunter2")]
    [InlineData("url", "https://u:hunter2@host/")]
    public void A_secret_is_known_by_its_name_or_its_value(string name, string value)
    {
        Imported imported = Cib(Primitive(Set("instance_attributes", name, value)));

        Assert.Equal(value, imported.Result.Secrets[$"a-{name}"]);
        Assert.DoesNotContain("hunter2", Flat(Services(imported)) + imported.Report, StringComparison.Ordinal);
    }

    [Fact]
    public void Templates_and_defaults_are_inherited_and_names_are_made_valid()
    {
        Imported imported = Cib(
            $"<template id='base' {Agent}>{Set("instance_attributes", "fake", "no")}"
                + "<operations><op name='monitor' interval='1min'/></operations></template><primitive id='a.1' template='base'/>",
            $"<rsc_defaults>{Set("meta_attributes", "migration-threshold", "1")}</rsc_defaults>"
                + $"<op_defaults>{Set("meta_attributes", "timeout", "45")}</op_defaults>"
                + Property("no-quorum-policy", "freeze"));

        Assert.Equal(
            "a-1=restarts=0 checkEvery=60s resources=name=a-1 agent=ocf:heartbeat:Dummy parameters=fake=no "
                + "startTimeout=45s stopTimeout=45s checkTimeout=45s",
            Flat(Services(imported)));
        imported.AssertNote(NoteKind.Changed, "primitive a.1");
    }

    internal static string Set(string kind, string name, string value) =>
        $"<{kind}><nvpair name='{name}' value='{value}'/></{kind}>";

    internal static string Property(string name, string value) =>
        $"<crm_config>{Set("cluster_property_set", name, value)}</crm_config>";

    internal static string Primitive(string content) => $"<primitive id='a' {Agent}>{content}</primitive>";

    internal static Imported Cib(string resources, string others = "") =>
        new(Corosync(), $"<cib><configuration><resources>{resources}</resources>{others}</configuration></cib>");

    // Also reads the file as 'service apply' does.
    internal static YamlNode Services(Imported imported)
    {
        YamlNode document = YamlFile.Parse(ImportYaml.Services(imported.Result), "services.yaml")!;
        SortedDictionary<string, ServiceSpec> read = ServiceFile.Of(document, "services.yaml");
        Assert.Equal(imported.Result.Services.Count, read.Count);
        return document["services"];
    }

    internal static void AssertLeftOut(Imported imported, string reason)
    {
        Assert.Empty(imported.Result.Services);
        Assert.Empty(imported.Result.Secrets);
        imported.AssertNote(NoteKind.NotCarriedOver, "", reason);
        Assert.DoesNotContain("hunter2", imported.Report, StringComparison.Ordinal);
    }
}
