using Cluster.Api.Contract;
using Cluster.Api.Server.Tests.Support;
using Cluster.Api.Supervision;
using Cluster.Fencing;

namespace Cluster.Api.Cli.Tests;

/// <summary><c>clusterctl service</c>, through the real routes to the real replicated state.</summary>
public sealed class ServiceCommandTests : IDisposable
{
    private const string Disk = "{ agent: Filesystem, parameters: { device: /dev/sdz, directory: /srv/a, fstype: ext4 } }";
    private const string Second = "{ name: second, agent: IPaddr2, parameters: { ip: 192.0.2.11 } }";

    private readonly TemporaryFolder _folder = new();
    private FakeCluster _cluster = new() { FeatureLevel = Membership.FeatureLevels.Understood };

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Apply_can_be_tried_and_repeated()
    {
        _cluster.Supervise("n1", "n2");

        Assert.Equal(
            (0, "web would be created.\n  The cluster would start IPaddr2 on one of n1, n2."),
            await ApplyAsync("ip: 192.0.2.10", "--dry-run"));
        Assert.Equal(0, _cluster.Submitted);
        Assert.Equal((0, "web was created."), await ApplyAsync("ip: 192.0.2.10"));
        Assert.Equal((0, "web is unchanged."), await ApplyAsync("ip: 192.0.2.10"));

        Assert.Equal(1, _cluster.Submitted);
        Assert.Matches("web +pending +- +IPaddr2 +n1 has not checked", (await RunAsync("list")).Text);
    }

    [Fact]
    public async Task Apply_during_an_upgrade_names_the_feature_level()
    {
        _cluster = new() { FeatureLevel = Membership.FeatureLevels.Tolerance - 1 };

        Assert.Contains("need feature level 12", (await ApplyAsync("ip: 192.0.2.10")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Apply_needs_a_node_that_consents_and_can_run_it()
    {
        Assert.Contains("enable --now cluster-services", (await ApplyAsync("ip: 192.0.2.10")).Text, StringComparison.Ordinal);
        _cluster.Supervise("n1", "n2");
        _cluster.OnInspect = (_, _) => """{"errors":["IPaddr2: it is not installed"],"warnings":[],"resources":[]}""";

        (int code, string text) = await ApplyAsync("ip: 192.0.2.10");

        Assert.Equal((1, 0), (code, _cluster.Submitted));
        Assert.Contains("it is not installed (on n1, n2)", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("IPaddr2", "ip: 192.0.2.3", "the cluster reaches n3 at its address")]
    [InlineData("IPv6addr", "ipv6addr: '2001:DB8::03/64'", "the cluster reaches n3 at its address")]
    [InlineData("IPaddr2", "ip: 192.0.2.3, network_namespace: blue", "web was created")]
    [InlineData("IPaddr2", "ip: 192.0.2.300", "its address is malformed")]
    [InlineData("IPaddr2", "ip: 192.0.2", "its address is malformed")]
    [InlineData("IPaddr2", "ip: 192.0.2.10/24", "its address is malformed")]
    [InlineData("Filesystem", "directory: /usr/", "one that the system needs")]
    [InlineData("Filesystem", "directory: /var/lib/db", "web was created")]
    public async Task What_is_known_to_be_wrong_is_refused(string agent, string parameters, string answer)
    {
        _cluster.Nodes[2] = _cluster.Nodes[2] with { Addresses = ["192.0.2.3:7100", "[2001:db8::3]:7100"] };
        _cluster.Supervise("n1");
        string file = _folder["web.yaml"];
        await File.WriteAllTextAsync(
            file, $"services:\n  web:\n    resources: [{{ agent: {agent}, parameters: {{ {parameters} }} }}]\n");

        Assert.Contains(answer, (await RunAsync("apply", "-f", file, "--who", "ada")).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 1)]
    public async Task A_service_is_refused_if_its_agent_rejects_it_on_every_node(int rejecting, int code)
    {
        _cluster.Supervise("n1", "n2");
        int asked = 0;
        _cluster.OnInspect = (_, _) => Interlocked.Increment(ref asked) <= rejecting
            ? """{"errors":[],"warnings":["IPaddr2: no such interface"],"resources":[],"rejected":true}"""
            : """{"errors":[],"warnings":[],"resources":[]}""";

        Assert.Equal(code, (await ApplyAsync("ip: 192.0.2.10", "--dry-run")).Code);
    }

    [Fact]
    public async Task An_unchanged_service_is_not_refused_and_force_overrules_the_agent_of_a_stopped_one()
    {
        _cluster.RunWebService();
        _cluster.Nodes[2] = _cluster.Nodes[2] with { Addresses = ["192.0.2.10:7100"] };
        _cluster.OnInspect = (_, _) => """{"errors":[],"warnings":["IPaddr2: usage"],"resources":[],"rejected":true}""";

        Assert.Equal((0, "web is unchanged."), await ApplyAsync("ip: 192.0.2.10"));
        Assert.Equal(1, (await ApplyAsync("ip: 192.0.2.11", "--force")).Code);
        _cluster.ReportWebService("n1", ServicePhase.Stopped);
        Assert.Equal(1, (await ApplyAsync("ip: 192.0.2.11")).Code);
        Assert.Equal((0, "web was changed."), await ApplyAsync("ip: 192.0.2.11", "--force"));
    }

    [Theory]
    [InlineData("monitor_password", "hunter2")]
    [InlineData("pwd", "hunter2")]
    [InlineData("options", "user=ada,password=hunter2")]
    [InlineData("url", "https://ada:hunter2@example.org/")]
    public async Task A_secret_in_plain_text_is_refused_and_not_repeated(string key, string value)
    {
        _cluster.Supervise("n1");

        (int code, string text) = await ApplyAsync($"{key}: {value}");

        Assert.Equal((1, 0), (code, _cluster.Submitted));
        Assert.Contains($"'{key}' is a secret", text, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_running_service_is_neither_removed_nor_given_other_resources()
    {
        _cluster.RunWebService();

        Assert.Contains("service stop web", (await ApplyAsync("ip: 192.0.2.11")).Text, StringComparison.Ordinal);
        Assert.Equal(1, (await RunAsync("remove", "web", "--who", "ada")).Code);
        Assert.Equal((0, "web was changed."), await ApplyAsync("ip: 192.0.2.11", "--force"));

        _cluster.ReportWebService("n1", ServicePhase.Stopped);
        Assert.Equal((0, "web was removed."), await RunAsync("remove", "web", "--who", "ada"));
    }

    [Fact]
    public async Task A_renamed_service_is_refused_while_the_former_exists()
    {
        _cluster.Supervise("n1");
        await ApplyAsync("ip: 192.0.2.10");
        string file = _folder["web.yaml"];
        await File.WriteAllTextAsync(file, (await File.ReadAllTextAsync(file)).Replace("web:", "www:", StringComparison.Ordinal));

        (int code, string text) = await RunAsync("apply", "-f", file, "--who", "ada");

        Assert.Equal((1, 1), (code, _cluster.Submitted));
        Assert.Contains("IPaddr2 has the same 'ip' as a resource of service web", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("unit: nginx", "unit: nginx.service", "unit")]
    [InlineData("agent: Dummy", "agent: ocf:heartbeat:Dummy", "name and parameters")]
    [InlineData("agent: Dummy", "agent: Dummy, name: second", null)]
    [InlineData("agent: F, parameters: { device: d, fstype: x }", "agent: F, parameters: { device: d, fstype: y }", "'device'")]
    [InlineData("agent: R, parameters: { device: eth0, table: 1 }", "agent: R, parameters: { device: eth0 }", null)]
    [InlineData("agent: F, parameters: { device: d, fstype: nfs }", "agent: F, parameters: { device: d, fstype: nfs }", null)]
    [InlineData("agent: L, parameters: { vgname: v, lvname: a }", "agent: L, parameters: { vgname: v, lvname: b }", null)]
    [InlineData("agent: IPaddr2, parameters: { ip: 'fd::1' }", "agent: IPv6addr, parameters: { ipv6addr: 'FD::01' }", "address")]
    [InlineData("start: /a, stop: /b, check: /c", "start: /a, stop: /b, check: /c, name: other", "command")]
    public async Task Two_services_of_a_file_share_no_resource(string one, string other, string? same)
    {
        _cluster.Supervise("n1");
        string file = _folder["two.yaml"];
        await File.WriteAllTextAsync(
            file, $"services:\n  a:\n    resources: [{{ {one} }}]\n  b:\n    resources: [{{ {other} }}]\n");

        (_, string text) = await RunAsync("apply", "-f", file, "--who", "ada");

        Assert.Equal(same is null ? 1 : 0, _cluster.Submitted);
        Assert.Contains(same is null ? "b was created" : $"has the same {same} as", text, StringComparison.Ordinal);
    }

    [Theory]
    [Tier(Tier.Default)]
    [InlineData("VirtualDomain", "config: /srv/a.xml", "config: /srv//a.xml, force_stop: true", "'config'")]
    [InlineData("VirtualDomain", "config: /srv/a.xml", "config: /srv/b.xml", null)]
    [InlineData("redis", "", "", "'config'")]
    [InlineData("redis", "config: /a, rundir: /run/redis", "config: /b, rundir: /run/redis", null)]
    [InlineData("Dummy", "", "", null)]
    [InlineData("Route", "destination: default, table: 1", "destination: default, table: 2", null)]
    [InlineData("iSCSITarget", "iqn: a, incoming_username: ada", "iqn: b, incoming_username: ada", null)]
    [InlineData("dhcpd", "config: /a, chrooted: false", "config: /b, chrooted: false", null)]
    [InlineData("ocf:pacemaker:remote", "server: a", "server: a, port: 3121", "'server' and 'port'")]
    [InlineData("ocf:pacemaker:remote", "server: a", "server: a, port: 3122", null)]
    public async Task The_metadata_of_real_agents_tells_what_is_shared(string agent, string one, string other, string? same)
    {
        var programs = new ResourcePrograms("/usr/lib/ocf", new SecretSource(_folder.Path), _ => null);
        Assert.SkipUnless(File.Exists(programs.PathOf(agent)), $"{agent} is not installed");

        // Under its own provider, an agent that needs Pacemaker is refused before its metadata is read.
        string real = programs.PathOf(agent);
        agent = agent.Replace(":pacemaker:", ":trial:", StringComparison.Ordinal);

        // Only the metadata is real, because this machine lacks what the agents would validate.
        var copies = new ResourcePrograms(_folder.Path, new SecretSource(_folder.Path), _ => null);
        Directory.CreateDirectory(Path.GetDirectoryName(copies.PathOf(agent))!);
        _folder.Script(
            Path.GetRelativePath(_folder.Path, copies.PathOf(agent)),
            $"#!/bin/sh\n[ $1 != meta-data ] || OCF_ROOT=/usr/lib/ocf {real} meta-data\n");
        var reviewer = new ServiceReviewer(copies);
        _cluster.Supervise("n1");
        _cluster.OnInspect = (_, question) => reviewer.Answer(question);
        string first = $"  a: {{ resources: [{{ name: a, agent: '{agent}', parameters: {{ {one} }} }}] }}\n";
        string second = $"  b: {{ resources: [{{ name: b, agent: '{agent}', parameters: {{ {other} }} }}] }}\n";

        string together = await ApplyFileAsync(first + second, "--dry-run");
        await ApplyFileAsync(first);
        string apart = await ApplyFileAsync(second);

        Assert.Contains(same is null ? "b would be created" : $"has the same {same} as", together, StringComparison.Ordinal);
        Assert.Contains(same is null ? "b was created" : $"has the same {same} as", apart, StringComparison.Ordinal);

        async Task<string> ApplyFileAsync(string services, params string[] more)
        {
            await File.WriteAllTextAsync(_folder["two.yaml"], $"services:\n{services}");
            return (await RunAsync(["apply", "-f", _folder["two.yaml"], "--who", "ada", .. more])).Text;
        }
    }

    [Theory]
    [InlineData("srv-db.mount")]
    [InlineData("tftp.socket")]
    public async Task A_unit_that_outlasts_the_supervisor_at_a_poweroff_is_refused(string unit)
    {
        string file = _folder["unit.yaml"];
        await File.WriteAllTextAsync(file, $"services:\n  a:\n    resources: [{{ unit: {unit} }}]\n");

        Assert.Contains("at a poweroff", (await RunAsync("apply", "-f", file, "--who", "ada")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Orders_name_their_outcome()
    {
        _cluster.RunWebService();

        Assert.Equal((0, "web is running on n1."), await RunAsync("start", "web", "--who", "ada", "--wait"));
        Assert.Equal((0, "web is to move to n2."), await RunAsync("move", "web", "--who", "ada"));
        Assert.Equal((0, "web is to stop."), await RunAsync("stop", "web", "--who", "ada"));

        string refusal = (await RunAsync("move", "web", "n3", "--who", "ada")).Text;
        Assert.Contains("n3 runs no supervisor", refusal, StringComparison.Ordinal);
        Assert.Contains("No such service", (await RunAsync("stop", "db", "--who", "ada")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stop_that_fails_needs_attention()
    {
        _cluster.RunWebService();
        Assert.DoesNotContain((await _cluster.ReadAsync(default)).Attention, item => item.Subject == "web");

        _cluster.ReportWebService("n1", ServicePhase.Blocked);

        ClusterDocument status = await _cluster.ReadAsync(default);
        Assert.Equal(AttentionCauses.ServiceBlocked, Assert.Single(status.Attention, item => item.Subject == "web").Cause);
    }

    [Theory]
    [InlineData(9, "web would be created")]
    [InlineData(10, "no supervisor has answered")]
    public async Task Supervisors_get_more_time_while_none_has_answered(int timeouts, string answer)
    {
        _cluster.Supervise("n1");
        var prompt = _cluster.OnInspect;
        _cluster.OnInspect = (member, question) =>
            timeouts-- > 0 ? throw new Runtime.Inspection.InspectionException("no answer within 2 s") : prompt(member, question);

        Assert.Contains(answer, await ApplyKeysAsync("resources: [{ unit: a }]", "--dry-run"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_dry_run_names_a_copy_on_a_node_that_may_not_run_the_service()
    {
        _cluster.Supervise("n1", "n2");
        var reviewer = new ServiceReviewer(new ResourcePrograms(_folder.Path, new SecretSource(_folder.Path), _ => null));
        _cluster.OnInspect = (_, question) => reviewer.Answer(question);

        string text = await ApplyKeysAsync(
            "nodes: n1, resources: [{ name: www, start: /bin/false, stop: /bin/false, check: /bin/true }]", "--dry-run");

        Assert.Contains("would adopt www on n1", text, StringComparison.Ordinal);
        Assert.Contains("would stop www on n2", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("retry: true, followCarrier: true, stopped: true", "web was created")]
    [InlineData("retry: false", "needs feature level 13")]
    [InlineData("conditions: [{ link: eth1 }]", "needs feature level 13")]
    public async Task At_level_12_no_key_is_stored_that_the_former_release_would_refuse(string keys, string answer)
    {
        _cluster = new() { FeatureLevel = Membership.FeatureLevels.Tolerance };
        _cluster.Supervise("n1");

        Assert.Contains(answer, await ApplyKeysAsync($"{keys}, resources: [{{ unit: a }}]"), StringComparison.Ordinal);
        Assert.All((await _cluster.ReadServicesAsync(default)).Services, service => Assert.True(
            service.Definition is { Enabled: false, Spec: { Retry: null, FollowCarrier: null, Stopped: null } }));
    }

    [Fact]
    public async Task A_resource_that_is_added_in_front_restarts_no_other()
    {
        _cluster.RunWebService();

        string text = await ApplyKeysAsync("resources: [{ unit: a }, { agent: IPaddr2, parameters: { ip: 192.0.2.10 } }]");

        Assert.Equal("web was changed.", text);
    }

    [Theory]
    [InlineData("{ unit: a }, " + Disk, "", "stop it first")]
    [InlineData(Disk + ", { unit: a }, { name: other, agent: IPaddr2, parameters: { ip: 192.0.2.11 } }", "", "stop it first")]
    [InlineData("{ unit: a }, " + Second, "", "stop it first")]
    [InlineData("{ unit: a }, " + Second, "--force", "will stop Filesystem on n1")]
    [InlineData(Disk + ", { unit: a }", "", "will stop second on n1")]
    public async Task A_running_service_loses_a_resource_unless_that_would_disturb_the_others(
        string resources, string option, string answer)
    {
        _cluster.Supervise("n1");
        await ApplyKeysAsync($"resources: [{Disk}, {{ unit: a }}, {Second}]");
        _cluster.ReportWebService("n1", ServicePhase.Running);

        string text = await ApplyKeysAsync($"resources: [{resources}]", option.Length == 0 ? [] : [option]);

        Assert.Contains(answer, text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(13, "db", "needs feature level 14")]
    [InlineData(14, "web", "names the service itself")]
    [InlineData(14, "db", "web was created")]
    public async Task Apart_is_kept_out_of_what_released_programs_parse_strictly(uint level, string other, string answer)
    {
        _cluster = new() { FeatureLevel = level };
        _cluster.Supervise("n1");
        var prompt = _cluster.OnInspect;
        _cluster.OnInspect = (member, question) => question.Contains("apart", StringComparison.Ordinal)
            ? """{"errors":["unknown key"],"warnings":[],"resources":[]}"""
            : prompt(member, question);

        Assert.Contains(answer, await ApplyKeysAsync($"apart: {other}, resources: [{{ unit: a }}]"), StringComparison.Ordinal);
        Assert.All(
            (await _cluster.ReadServicesAsync(default)).Services,
            service => Assert.True(service.Definition is { Apart: ["db"], Spec.Apart: null }));
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("\"apart\":[],", false)]
    public async Task A_put_ends_apart_only_with_an_empty_list(string key, bool isKept)
    {
        _cluster = new() { FeatureLevel = 14 };
        _cluster.Supervise("n1");
        await ApplyKeysAsync("apart: db, resources: [{ unit: a }]");
        await using ApiFixture api = await ApiFixture.StartAsync(_cluster);
        string body = $$$"""{"who":"ada","service":{{{{key}}}"resources":[{"unit":"a"}]}}""";
        using StringContent content = new(body, System.Text.Encoding.UTF8, "application/json");

        using HttpResponseMessage response = await api.Client.PutAsync(new Uri("/v1/services/web", UriKind.Relative), content);

        response.EnsureSuccessStatusCode();
        Assert.Equal(isKept, Assert.Single((await _cluster.ReadServicesAsync(default)).Services).Definition.Apart is ["db"]);
    }

    [Fact]
    public async Task A_move_waits_for_a_supervisor_that_is_about_to_report()
    {
        _cluster.RunWebService();
        _cluster.Supervise("n3");
        await using ApiFixture api = await ApiFixture.StartAsync(_cluster);
        var terminal = new Terminal(api.Address.ToString());
        int reads = 0;
        _cluster.OnReadServices = () =>
        {
            if (++reads == 3)
            {
                _cluster.ReportWebService("n3", ServicePhase.Stopped);
            }
        };

        Assert.Equal(0, await terminal.RunAsync(["service", "move", "web", "n3", "--who", "ada"]));
    }

    [Fact]
    public async Task A_drain_names_the_service_that_it_stops()
    {
        _cluster.Supervise("n1", "n2");
        await ApplyKeysAsync("nodes: n1, resources: [{ unit: a }]");
        _cluster.ReportWebService("n1", ServicePhase.Running);
        await using ApiFixture api = await ApiFixture.StartAsync(_cluster);
        var terminal = new Terminal(api.Address.ToString());

        Assert.Equal(0, await terminal.RunAsync(["drain", "n1", "--who", "ada"]));
        Assert.Contains("service web stops, because no other node can run it", terminal.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Unmanage_waits_for_the_holder_and_then_bars_other_orders()
    {
        _cluster.RunWebService();
        Assert.Equal(1, (await RunAsync("unmanage", "web", "--who", "ada", "--timeout", "1")).Code);
        _cluster.ReportWebService("n1", ServicePhase.Running);

        Assert.Equal((0, "web is unmanaged on n1."), await RunAsync("unmanage", "web", "--who", "ada"));
        Assert.Contains("service manage web", (await RunAsync("stop", "web", "--who", "ada")).Text, StringComparison.Ordinal);
        Assert.Equal((0, "web is to be managed again."), await RunAsync("manage", "web", "--who", "ada"));
    }

    private async Task<string> ApplyKeysAsync(string keys, params string[] more)
    {
        await File.WriteAllTextAsync(_folder["web.yaml"], $"services:\n  web: {{ {keys} }}\n");
        return (await RunAsync(["apply", "-f", _folder["web.yaml"], "--who", "ada", .. more])).Text;
    }

    private async Task<(int Code, string Text)> ApplyAsync(string parameter, params string[] more)
    {
        string file = _folder["web.yaml"];
        await File.WriteAllTextAsync(
            file, $"services:\n  web:\n    resources:\n      - agent: IPaddr2\n        parameters:\n          {parameter}\n");
        return await RunAsync(["apply", "-f", file, "--who", "ada", .. more]);
    }

    /// <returns>The output on success, and otherwise the errors.</returns>
    private async Task<(int Code, string Text)> RunAsync(params string[] arguments)
    {
        await using ApiFixture api = await ApiFixture.StartAsync(_cluster);
        var terminal = new Terminal(api.Address.ToString());
        int code = await terminal.RunAsync(["service", .. arguments]);
        return (code, (code == 0 ? terminal.Out : terminal.Error).Trim());
    }
}
