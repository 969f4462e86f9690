using System.Diagnostics;
using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Api.Supervision;
using Cluster.Fencing;

namespace Cluster.Api.Cli.Tests;

/// <summary>Agents, units and commands, played by scripts in a temporary folder.</summary>
public sealed class ResourceRunnerTests : IDisposable
{
    private const string OffersValidation =
        """[ $1 = meta-data ] && exec echo '<resource-agent><actions><action name="validate-all"/></actions></resource-agent>'""";

    private const string Metadata = """
        cat <<END
        <?xml version="1.0"?>
        <!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd">
        <resource-agent name="Toy"><parameters>
        <parameter name="address" required="1"><content type="string" default=""/></parameter>
        <parameter name="port"><content type="integer"/></parameter>
        <parameter name="pin" private="1"><content type="string"/></parameter>
        </parameters><actions><action name="start" timeout="20s"/><action name="stop" timeout="2m"/></actions></resource-agent>
        END
        """;

    private static readonly ResourceSpec s_toy = new() { Name = "toy", Agent = "ocf:heartbeat:Toy" };
    private static readonly ResourceSpec s_unit = new() { Name = "db", Unit = "db" };

    private readonly TemporaryFolder _root = new();
    private readonly StringWriter _log = new();

    public ResourceRunnerTests() => Directory.CreateDirectory(_root["resource.d/heartbeat"]);

    private ResourcePrograms Local =>
        new(_root.Path, new SecretSource(_root.Path), name => name == "PATH" ? $"{_root.Path}:/usr/bin:/bin" : null);

    public void Dispose()
    {
        _log.Dispose();
        _root.Dispose();
    }

    [Theory]
    [InlineData(ResourceAction.Start, "start 0 100000")]
    [InlineData(ResourceAction.Probe, "monitor 0 20000")]
    [InlineData(ResourceAction.Check, "monitor 5000 20000")]
    public async Task An_agent_gets_its_parameters_as_data(ResourceAction action, string call)
    {
        const string Hostile = "$(exit 3); `false` 'a\"  *";
        Agent("""
            printf '%s ' "$1" "$OCF_RESKEY_CRM_meta_interval" "$OCF_RESKEY_CRM_meta_timeout" "$OCF_RESOURCE_INSTANCE" >call
            printf %s "$OCF_RESKEY_address" >>call
            """);

        ResourceResult result = await RunAsync(s_toy with { Parameters = Map("address", Hostile) }, action);

        Assert.Equal(ResourceOutcome.Success, result.Outcome);
        Assert.Equal($"{call} web.toy {Hostile}", await File.ReadAllTextAsync(_root["call"]));
    }

    [Theory]
    [InlineData(ResourceAction.Check, 7, ResourceOutcome.NotRunning)]
    [InlineData(ResourceAction.Check, 1, ResourceOutcome.Failed)]
    [InlineData(ResourceAction.Check, 190, ResourceOutcome.Success)]
    [InlineData(ResourceAction.Check, 191, ResourceOutcome.Failed)]
    [InlineData(ResourceAction.Probe, 8, ResourceOutcome.Success)]
    [InlineData(ResourceAction.Start, 7, ResourceOutcome.Failed)]
    [InlineData(ResourceAction.Start, 6, ResourceOutcome.Unusable)]
    public async Task Its_exit_code_decides(ResourceAction action, int code, ResourceOutcome outcome)
    {
        Agent($"echo 'ocf-exit-reason:no disk' >&2; echo more; exit {code}");

        Assert.Equal(new ResourceResult(outcome, "no disk") { IsDegraded = code == 190 }, await RunAsync(s_toy, action));
    }

    [Fact]
    public async Task A_secret_reaches_only_the_agent_and_its_loss_does_not_fail_the_stop()
    {
        _root.Secret("pin", "hunter2\n");
        Agent("""echo "ocf-exit-reason:wrong $OCF_RESKEY_pin"; [ "$1 $OCF_RESKEY_pin" = "stop hunter2" ]""");
        var runner = new ResourceRunner(Local, _root.Path, _log);
        var start = new ResourceOrder("web", s_toy with { Secrets = Map("pin", "file:pin") }, ResourceAction.Start, 0);

        Assert.Equal("wrong ***", (await runner.RunAsync(start)).Detail);
        File.Delete(_root["pin"]);

        Assert.Equal(ResourceOutcome.Success, (await runner.RunAsync(start with { Action = ResourceAction.Stop })).Outcome);
        Assert.Equal(ResourceOutcome.Unusable, (await runner.RunAsync(start)).Outcome);
        Assert.Equal(ResourceOutcome.Unusable, (await RunAsync(start.Resource, ResourceAction.Stop)).Outcome);
        Assert.DoesNotContain("hunter2", _log.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_action_that_cannot_be_recorded_counts_as_not_called()
    {
        Agent("true");
        var runner = new ResourceRunner(Local, _root["missing"], _log);

        ResourceResult result = await runner.RunAsync(new ResourceOrder("web", s_toy, ResourceAction.Stop, 0));

        Assert.Equal((ResourceOutcome.Failed, false), (result.Outcome, result.WasCalled));
    }

    [Fact]
    public async Task What_a_started_daemon_prints_is_dropped_at_each_check()
    {
        Agent("echo busy");
        await RunAsync(s_toy, ResourceAction.Start);
        Assert.NotEqual(0, new FileInfo(_root["web.start"]).Length);

        await RunAsync(s_toy, ResourceAction.Check);

        Assert.Equal(0, new FileInfo(_root["web.start"]).Length);
    }

    [Fact]
    public async Task An_action_that_hangs_is_killed_before_the_next_begins()
    {
        Agent("""[ "$1" = stop ] || { sleep 600 & wait; }""");

        ResourceResult start = await RunAsync(s_toy with { StartTimeoutMs = 200 }, ResourceAction.Start);

        Assert.Equal(ResourceOutcome.TimedOut, start.Outcome);
        Assert.Equal(ResourceOutcome.Success, (await RunAsync(s_toy, ResourceAction.Stop)).Outcome);
    }

    [Fact]
    public async Task So_is_a_helper_in_a_session_of_its_own()
    {
        Agent("""
            [ "$1" = stop ] && exec sh -c '! grep -qs "^State:.[RSD]" /proc/$(cat helper)/status'
            setsid sh -c 'echo $$ >helper; exec sleep 60' & wait
            """);

        ResourceResult start = await RunAsync(s_toy with { StartTimeoutMs = 2000 }, ResourceAction.Start);

        Assert.Equal(ResourceOutcome.TimedOut, start.Outcome);
        Assert.Equal(ResourceOutcome.Success, (await RunAsync(s_toy, ResourceAction.Stop)).Outcome);
    }

    [Theory]
    [InlineData(ResourceAction.Check, ResourceOutcome.Success)]
    [InlineData(ResourceAction.Start, ResourceOutcome.Failed)]
    public async Task A_stop_is_called_beside_a_stuck_action_and_counts_unless_that_is_a_start(
        ResourceAction action, ResourceOutcome outcome)
    {
        Agent("""[ "$1" = stop ] || exec sleep 600; touch stopped""");
        await RunAsync(s_toy with { StartTimeoutMs = 200, CheckTimeoutMs = 200 }, action);

        // A process that has got no signal stands in for one in uninterruptible I/O.
        using Process stuck = Process.Start(new ProcessStartInfo("setsid", ["sh", "-c", "echo $$; exec cat"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        using StreamWriter input = stuck.StandardInput;
        string record = File.Exists(_root["web.action"]) ? _root["web.action"] : _root["web.harmless"];
        await File.AppendAllTextAsync(record, $" {await stuck.StandardOutput.ReadLineAsync()}");

        Assert.Equal(outcome, (await RunAsync(s_toy, ResourceAction.Stop)).Outcome);
        Assert.True(File.Exists(_root["stopped"]));
        Assert.Equal(outcome, (await RunAsync(s_toy, ResourceAction.Stop)).Outcome);

        // The stall ends during a stop. After a start, only a further stop counts.
        Agent($"[ -e calls ] || kill -9 {stuck.Id}; echo stop >>calls");
        Assert.Equal(ResourceOutcome.Success, (await RunAsync(s_toy, ResourceAction.Stop)).Outcome);
        Assert.Equal(action == ResourceAction.Start ? 2 : 1, (await File.ReadAllLinesAsync(_root["calls"])).Length);
        await Eventually.Ends(stuck.WaitForExitAsync(), "the stuck process to end");
    }

    [Fact]
    public async Task The_next_supervisor_waits_for_the_action_of_the_former()
    {
        Agent("""
            [ "$1" = start ] || exec test -e started
            touch begun; until [ -e go ]; do sleep 0.02; done; touch started
            """);
        Task<ResourceResult> start = RunAsync(s_toy, ResourceAction.Start);
        await Eventually.Holds(() => File.Exists(_root["begun"]), "the start has begun");

        Task<bool> settled = new ActionRecord(_root["web.action"]).SettleAsync();
        Assert.False(settled.IsCompleted);
        await File.WriteAllTextAsync(_root["go"], "");

        Assert.True(await Eventually.Ends(settled, "the start has ended"));
        Assert.True(File.Exists(_root["started"]));
        await start;
    }

    [Theory]
    [InlineData("ActiveState=active ControlGroup=/a", ResourceOutcome.Success)]
    [InlineData("ActiveState=inactive ControlGroup=", ResourceOutcome.NotRunning)]
    [InlineData("ActiveState=failed ControlGroup=", ResourceOutcome.NotRunning)]
    [InlineData("ActiveState=failed ControlGroup=/a", ResourceOutcome.Failed)]
    [InlineData("ActiveState=deactivating ControlGroup=/a", ResourceOutcome.Failed)]
    public async Task A_unit_is_stopped_only_when_nothing_of_it_remains(string properties, ResourceOutcome outcome)
    {
        _root.Script("systemctl", $"#!/bin/sh\nprintf '%s\\n' {properties}\n");

        // The probe of a unit between two states lasts for its whole timeout.
        bool isPending = properties.Contains("deactivating", StringComparison.Ordinal);
        ResourceSpec unit = isPending ? s_unit with { CheckTimeoutMs = 2500 } : s_unit;

        Assert.Equal(outcome, (await RunAsync(unit, ResourceAction.Probe)).Outcome);
    }

    [Fact]
    public async Task A_unit_that_restarts_passes_its_check_and_a_probe_waits_for_it()
    {
        string calls = _root["calls"];
        _root.Script(
            "systemctl",
            $"#!/bin/sh\necho >>{calls}\n[ $(wc -l <{calls}) = 3 ] && echo ActiveState=active || echo ActiveState=activating\n");

        Assert.Equal(ResourceOutcome.Success, (await RunAsync(s_unit, ResourceAction.Check)).Outcome);
        Assert.Single(await File.ReadAllLinesAsync(calls));
        Assert.Equal(ResourceOutcome.Success, (await RunAsync(s_unit, ResourceAction.Probe)).Outcome);
    }

    [Fact]
    public async Task The_holder_takes_over_a_unit_that_is_still_starting()
    {
        _root.Script("systemctl", "#!/bin/sh\necho ActiveState=activating\n");
        var probe = new ResourceOrder("web", s_unit with { CheckTimeoutMs = 2500 }, ResourceAction.Probe, 0);

        ResourceResult result = await new ResourceRunner(Local, _root.Path, _log).RunAsync(probe with { IsTakeover = true });

        Assert.Equal(ResourceOutcome.Success, result.Outcome);
    }

    [Theory]
    [InlineData("loaded", false)]
    [InlineData("not-found", true)]
    [InlineData("masked", true)]
    [InlineData("bad-setting", true)]
    public async Task A_unit_that_systemd_has_not_loaded_is_missing(string state, bool isMissing)
    {
        _root.Script("systemctl", $"#!/bin/sh\nprintf '%s\\n' ActiveState=inactive LoadState={state}\n");

        Assert.Equal(isMissing, (await RunAsync(s_unit, ResourceAction.Probe)).IsMissing);
    }

    [Fact]
    public async Task The_stop_of_a_unit_that_is_uninstalled_succeeds()
    {
        _root.Script("systemctl", "#!/bin/sh\n[ $1 = show ] || exit 5\necho ActiveState=inactive\n");

        Assert.Equal(ResourceOutcome.Success, (await RunAsync(s_unit, ResourceAction.Stop)).Outcome);
        Assert.Equal(ResourceOutcome.Unusable, (await RunAsync(s_unit, ResourceAction.Start)).Outcome);
    }

    [Fact]
    public async Task A_check_shows_that_systemd_has_restarted_the_unit_or_is_doing_so()
    {
        _root.Script("systemctl", $"#!/bin/sh\ncat {_root["state"]}\n");
        var runner = new ResourceRunner(Local, _root.Path, _log);
        List<bool> unsteady = [];

        foreach ((string state, int restarts) in new[] { ("active", 4), ("active", 5), ("active", 5), ("activating", 5) })
        {
            await File.WriteAllLinesAsync(_root["state"], [$"ActiveState={state}", $"NRestarts={restarts}"]);
            unsteady.Add((await runner.RunAsync(new ResourceOrder("web", s_unit, ResourceAction.Check, 1000))).IsUnsteady);
        }

        Assert.Equal([false, true, false, true], unsteady);
    }

    [Fact]
    public async Task A_stop_gets_no_check_level()
    {
        Agent("echo $1 $OCF_CHECK_LEVEL $OCF_RESKEY_OCF_CHECK_LEVEL >>calls");
        ResourceSpec deep = s_toy with { Parameters = Map("OCF_CHECK_LEVEL", "10") };

        await RunAsync(deep, ResourceAction.Check);
        await RunAsync(deep, ResourceAction.Stop);

        Assert.Equal("monitor 10 10\nstop\n", await File.ReadAllTextAsync(_root["calls"]));
    }

    [Fact]
    public async Task An_agent_gets_the_variables_and_signals_that_Pacemaker_gives()
    {
        Agent("""
            sh -c 'kill -PIPE $$'
            echo $? $OCF_RA_VERSION_MINOR $OCF_CHECK_LEVEL $OCF_RESKEY_CRM_meta_name $OCF_RESKEY_CRM_meta_on_node >call
            exit 190
            """);
        var runner = new ResourceRunner(Local, _root.Path, _log);
        var check = new ResourceOrder("web", s_toy with { Parameters = Map("OCF_CHECK_LEVEL", "10") }, ResourceAction.Check, 1);

        Assert.True((await runner.RunAsync(check)).IsDegraded);
        await runner.RunAsync(check with { Node = "n2" });

        Assert.Equal("141 1 10 monitor n2\n", await File.ReadAllTextAsync(_root["call"]));
        Assert.Single(_log.ToString().Split('\n'), line => line.Contains("is degraded", StringComparison.Ordinal));
    }

    [Fact]
    public void A_command_may_be_on_the_disk_of_an_earlier_resource()
    {
        var disk = new ResourceSpec { Name = "disk", Agent = "Filesystem", Parameters = Map("directory", "/srv/db") };
        var app = new ResourceSpec { Name = "app", Start = ["/srv/db/app"], Stop = ["/srv/db/app"], Check = ["/srv/db/app"] };

        Assert.DoesNotContain("app: /srv/db/app is no executable file", Review(disk, app).Errors);
        Assert.Contains("app: /srv/db/app is no executable file", Review(app, disk).Errors);
    }

    [Fact]
    public async Task Commands_get_parameters_as_variables()
    {
        var resource = new ResourceSpec { Name = "app", Check = ["/bin/sh", "-c", "exit $CODE"], Parameters = Map("CODE", "3") };

        Assert.Equal(ResourceOutcome.NotRunning, (await RunAsync(resource, ResourceAction.Probe)).Outcome);
        Assert.Equal(ResourceOutcome.Unusable, (await RunAsync(s_toy, ResourceAction.Probe)).Outcome);
    }

    [Theory]
    [InlineData("address", "")]
    [InlineData("adress", "has no parameter 'adress'; did you mean 'address'?")]
    [InlineData("port", "needs the parameter 'address'")]
    [InlineData("pin", "parameter 'pin' is a secret")]
    public void Parameters_are_validated_against_the_metadata(string name, string error)
    {
        Agent(Metadata);
        var spec = new ServiceSpec { Resources = [s_toy with { Parameters = Map(name, "hunter2"), StartTimeoutMs = 500 }] };

        string answer = new ServiceReviewer(Local).Answer(JsonSerializer.Serialize(spec, ApiJson.Default.ServiceSpec));

        ServiceReview review = JsonSerializer.Deserialize(answer, ApiJson.Default.ServiceReview)!;
        string errors = string.Join('\n', review.Errors);
        Assert.Equal(error.Length == 0, errors.Length == 0);
        Assert.Contains(error, errors, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", errors, StringComparison.Ordinal);
        Assert.True(review.Resources is [{ StartTimeoutMs: 500, StopTimeoutMs: 120_000, CheckTimeoutMs: null }]);
    }

    [Theory]
    [InlineData(false, 0, "fine", false, false)]
    [InlineData(false, 3, "usage", false, false)]
    [InlineData(false, 6, "wrong $OCF_RESKEY_pin", true, true)]
    [InlineData(false, 1, "no route", true, false)]
    [InlineData(false, 5, "couldn't find command: /usr/bin/db", true, true)]
    [InlineData(true, 6, "no folder /srv/db/data", false, false)]
    [InlineData(true, 5, "couldn't find command: /srv/db/bin/db", false, false)]
    [InlineData(true, 5, "couldn't find command: /usr/bin/db", true, false)]
    public void An_agent_validates_what_needs_no_earlier_resource(bool isOnDisk, int code, string text, bool warns, bool rejects)
    {
        _root.Secret("pin", "hunter2\n");
        Agent($"""
            [ $1 = meta-data ] && exec echo '<resource-agent><parameters><parameter name="pin"/></parameters>
                <actions><action name="validate-all"/></actions></resource-agent>'
            echo "ocf-exit-reason:{text}" >&2; exit {code}
            """);
        var disk = new ResourceSpec { Name = "disk", Agent = "Filesystem", Parameters = Map("directory", "/srv/db") };
        ResourceSpec toy = s_toy with { Secrets = Map("pin", "file:pin") };

        ServiceReview review = isOnDisk ? Review(disk, toy) : Review(toy);

        Assert.Equal((warns, rejects), (review.Warnings.Count > 0, review.Rejected));
        Assert.DoesNotContain("toy:", string.Join('\n', review.Errors), StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", string.Join('\n', review.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Invalid STATUSURL http://localhost:80", false)]
    [InlineData("Port number 0 is invalid!", true)]
    public void Nginx_needs_no_status_page(string text, bool rejects)
    {
        _root.Script("resource.d/heartbeat/nginx", $"#!/bin/sh\n{OffersValidation}\necho 'ocf-exit-reason:{text}' >&2; exit 2\n");

        Assert.Equal(rejects, Review(new ResourceSpec { Name = "site", Agent = "nginx" }).Rejected);
    }

    [Fact]
    public async Task A_repeated_question_joins_the_validation_that_is_under_way()
    {
        Agent($"{OffersValidation}\necho call >>calls; exec sleep 600");
        var reviewer = new ServiceReviewer(Local);
        string question = JsonSerializer.Serialize(new ServiceSpec { Resources = [s_toy] }, ApiJson.Default.ServiceSpec);

        string[] answers = await Task.WhenAll(Enumerable.Range(0, 2).Select(_ => Task.Factory.StartNew(
            () => reviewer.Answer(question), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)));

        Assert.Single(await File.ReadAllLinesAsync(_root["calls"]));
        Assert.False(JsonSerializer.Deserialize(answers[1], ApiJson.Default.ServiceReview)!.Rejected);
    }

    [Theory]
    [InlineData("Toy", true)]
    [InlineData("anything", false)]
    public void A_validation_that_is_known_to_create_folders_is_not_called(string agent, bool isCalled)
    {
        _root.Script($"resource.d/heartbeat/{agent}", $"#!/bin/sh\n{OffersValidation}\nexit 6\n");

        Assert.Equal(isCalled, Review(new ResourceSpec { Name = "toy", Agent = agent }).Rejected);
    }

    [Theory]
    [InlineData("'TimeoutStartUSec=2min 30s' TimeoutStopUSec=5s", 160_000, 100_000)]
    [InlineData("TimeoutStartUSec=infinity TimeoutStopUSec=1h ExecStop=save", 86_400_000, 7_210_000)]
    public void A_unit_gets_its_own_timeouts_unless_others_are_given(string properties, long start, long stop)
    {
        _root.Script("systemctl", $"#!/bin/sh\nprintf '%s\\n' LoadState=loaded {properties}\n");
        var unit = new ResourceSpec { Name = "db", Unit = "db" };

        ServiceReview review = Review(unit, unit with { StopTimeoutMs = 500 });

        Assert.Equal(unit with { StartTimeoutMs = start, StopTimeoutMs = stop }, review.Resources[0]);
        Assert.Equal(unit with { StartTimeoutMs = start, StopTimeoutMs = 500 }, review.Resources[1]);
    }

    private ServiceReview Review(params ResourceSpec[] resources)
    {
        string question = JsonSerializer.Serialize(new ServiceSpec { Resources = resources }, ApiJson.Default.ServiceSpec);
        return JsonSerializer.Deserialize(new ServiceReviewer(Local).Answer(question), ApiJson.Default.ServiceReview)!;
    }

    private static Dictionary<string, string> Map(string key, string value) => new() { [key] = value };

    private void Agent(string script) => _root.Script("resource.d/heartbeat/Toy", $"#!/bin/sh\ncd \"$OCF_ROOT\"\n{script}\n");

    private Task<ResourceResult> RunAsync(ResourceSpec resource, ResourceAction action) =>
        new ResourceRunner(Local, _root.Path, _log).RunAsync(new ResourceOrder("web", resource, action, 5000));
}
