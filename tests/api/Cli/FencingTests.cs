using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Api.Server.Tests.Support;
using Cluster.Fencing;
using Cluster.Fencing.Driver;

namespace Cluster.Api.Cli.Tests;

/// <summary>Fence devices, topology, readiness and plans from the command line.</summary>
public sealed class FencingTests
{
    [Fact]
    public async Task A_device_is_added_shown_changed_and_removed()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(fencing: new FenceBench().Engine);
        Terminal add = New(api);
        Assert.Equal(0, await add.RunAsync(
            "device", "add", "pdu", "--agent", "fake", "--targets", "n2,n3", "-p", "address=10.0.1.9", "-p", "password=file:pdu", "--plug", "n2=3,4", "--level", "2",
            "--delay", "1.5s", "--delay-of", "n3=4s", "--off-timeout", "30s", "--tries", "2", "--who", "ann"));
        Assert.Contains("Added:", add.Out, StringComparison.Ordinal);
        Assert.Contains("file:pdu", add.Out, StringComparison.Ordinal);
        Assert.Contains("plugs of n2: 3, 4", add.Out, StringComparison.Ordinal);
        Assert.Contains("delay: 1500 ms", add.Out, StringComparison.Ordinal);
        Assert.Contains("delay of n3: 4000 ms", add.Out, StringComparison.Ordinal);

        Terminal again = New(api);
        Assert.Equal(1, await again.RunAsync("device", "add", "pdu", "--agent", "fake", "--targets", "n2", "-p", "address=x", "--who", "ann"));
        Assert.Contains("Another change came first", again.Error, StringComparison.Ordinal);

        Terminal set = New(api);
        Assert.Equal(0, await set.RunAsync("device", "set", "pdu", "--tries", "3", "--plug", "n2=", "--unset", "password", "--disable", "--who", "ben"));
        KnownDevice device = api.Cluster.Devices["pdu"];
        Assert.Equal((3u, 30_000u, true, "ben"), (device.Config.Tries, device.Config.OffTimeoutMs, device.Config.Disabled, device.Who));
        Assert.Equal(["address"], device.Config.Parameters.Select(parameter => parameter.Name));
        Assert.Empty(device.Config.Plugs);
        Assert.Equal(("n3", 4000u), (device.Config.TargetDelays.Single().Target, device.Config.TargetDelays.Single().DelayMs));
        Assert.Equal(0, await New(api).RunAsync("device", "set", "pdu", "--delay-of", "n3=", "--who", "ben"));
        Assert.Empty(api.Cluster.Devices["pdu"].Config.TargetDelays);

        Terminal list = New(api);
        Assert.Equal(0, await list.RunAsync("device", "list"));
        Assert.Contains("n2 n3", list.Out, StringComparison.Ordinal);
        Assert.Contains("disabled", list.Out, StringComparison.Ordinal);

        Terminal remove = New(api);
        Assert.Equal(2, await remove.RunAsync("device", "remove", "pdu", "--who", "ann"));
        Assert.Equal(0, await New(api).RunAsync("device", "remove", "pdu", "--who", "ann", "--yes"));
        Assert.Empty(api.Cluster.Devices);
    }

    [Fact]
    public async Task What_is_wrong_with_a_device_is_said_and_a_secret_is_not_repeated()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(fencing: new FenceBench().Engine);
        Terminal terminal = New(api);
        Assert.Equal(1, await terminal.RunAsync("device", "add", "bmc", "-a", "fake", "-t", "n2", "-p", "adress=x", "-p", "password=hunter2", "--who", "ann"));
        Assert.Contains("Did you mean 'address'?", terminal.Error, StringComparison.Ordinal);
        Assert.Contains("'password' is a secret in the clear", terminal.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", terminal.Error + terminal.Out, StringComparison.Ordinal);

        Terminal loader = New(api);
        Assert.Equal(1, await loader.RunAsync("device", "add", "x", "-a", "stonith", "-t", "n2", "-p", "PERLLIB=/", "--who", "ann"));
        Assert.Contains("CLUSTER_AGENT_ENV_PERLLIB", loader.Error, StringComparison.Ordinal);

        Terminal halved = New(api);
        Assert.Equal(2, await halved.RunAsync("device", "add", "bmc", "-a", "fake", "-t", "n2", "-p", "hunter2", "--who", "ann"));
        Assert.DoesNotContain("hunter2", halved.Error, StringComparison.Ordinal);
        Assert.Equal(2, await New(api).RunAsync("device", "add", "bmc", "-a", "fake", "-t", "n2", "--delay", "soon", "--who", "ann"));
    }

    [Fact]
    public async Task A_dry_run_changes_nothing()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(fencing: new FenceBench().Engine);
        Terminal terminal = New(api);
        Assert.Equal(0, await terminal.RunAsync("device", "add", "bmc", "-a", "fake", "-t", "n2", "-p", "address=x", "--who", "ann", "--dry-run"));
        Assert.Contains("Nothing was changed", terminal.Out, StringComparison.Ordinal);
        Assert.Empty(api.Cluster.Devices);
    }

    [Fact]
    public async Task The_levels_of_some_nodes_are_said_and_taken_back_and_those_of_others_stay()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(fencing: new FenceBench().Engine);
        foreach (string device in new[] { "bmc", "pdu-a", "pdu-b" })
        {
            Assert.Equal(0, await New(api).RunAsync("device", "add", device, "-a", "fake", "-t", "n2", "-p", "address=x", "--who", "ann"));
        }

        Assert.Equal(0, await New(api).RunAsync("topology", "set", "n3", "1=bmc", "--who", "ann"));
        Terminal set = New(api);
        Assert.Equal(0, await set.RunAsync("topology", "set", "n2", "1=bmc", "2=pdu-a,pdu-b", "--who", "ann"));
        Assert.Contains("1: bmc; 2: pdu-a and pdu-b", set.Out, StringComparison.Ordinal);
        Assert.Equal(0, await New(api).RunAsync("topology", "set", "/n[0-9]+/", "4=pdu-a", "--who", "ann"));
        Assert.Equal(4, api.Cluster.Topology.Levels.Count);
        Assert.Equal(0, await New(api).RunAsync("topology", "clear", "n2", "--who", "ann"));
        Assert.Equal(2, api.Cluster.Topology.Levels.Count);
        Assert.Equal("n[0-9]+", api.Cluster.Topology.Levels[1].Targets.Pattern);
        Terminal nothing = New(api);
        Assert.Equal(1, await nothing.RunAsync("topology", "clear", "n9", "--who", "ann"));
        Assert.Contains("has no entry for 'n9'", nothing.Error, StringComparison.Ordinal);
        Assert.Equal(2, await New(api).RunAsync("topology", "set", "n2", "12=bmc", "--who", "ann"));
    }

    [Fact]
    public async Task A_node_that_is_spoken_of_anew_leaves_the_entry_that_it_shared()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(fencing: new FenceBench().Engine);
        foreach (string device in new[] { "old", "new" })
        {
            Assert.Equal(0, await New(api).RunAsync("device", "add", device, "-a", "fake", "-t", "n2", "-p", "address=x", "--who", "ann"));
        }

        Assert.Equal(0, await New(api).RunAsync("topology", "set", "n1,n2,n3", "1=old", "--who", "ann"));
        Assert.Equal(0, await New(api).RunAsync("topology", "set", "n1", "1=new", "--who", "ann"));
        Assert.Equal(0, await New(api).RunAsync("topology", "clear", "n3", "--who", "ann"));
        Assert.Equal(["n2: old", "n1: new"], api.Cluster.Topology.Levels.Select(level => $"{string.Join(',', level.Targets.Names)}: {string.Join(',', level.Devices)}"));
    }

    [Theory]
    [InlineData("device add pdu -a fake -t n1 -p address=x --plug n1=3 --plug n1=4")]
    [InlineData("topology set n1 2=pdu-a 2=pdu-b")]
    [InlineData("nodes set n1 --label pdu=a --label pdu=b")]
    public async Task A_second_power_supply_does_not_take_the_place_of_the_first(string command)
    {
        await using ApiFixture api = await ApiFixture.StartAsync(fencing: new FenceBench().Engine);
        Terminal terminal = New(api);
        Assert.Equal(2, await terminal.RunAsync([.. command.Split(' '), "--who", "ann"]));
        Assert.Contains("twice", terminal.Error, StringComparison.Ordinal);
        Assert.Equal(0, api.Cluster.Submitted);
    }

    [Fact]
    public async Task Readiness_is_shown_and_its_want_is_an_exit_code()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(fencing: new FenceBench().Engine);
        Assert.Equal(0, await New(api).RunAsync("device", "add", "bmc", "-a", "fake", "-t", "n2", "-p", "address=x", "--who", "ann"));
        api.Cluster.Nodes[1] = api.Cluster.Nodes[1] with { Readiness = FenceReadiness.NotReady, ReadinessBecause = "level 1 works from no member" };
        api.Cluster.Paths["n2"] = [new KnownPath("bmc", 101, "n3", false, "wrong-target", "It belongs to n3.", "SER-3", 0)];
        Terminal all = New(api);
        Assert.Equal(4, await all.RunAsync("readiness"));
        Assert.Contains("level 1 works from no member", all.Out, StringComparison.Ordinal);
        Terminal one = New(api);
        Assert.Equal(4, await one.RunAsync("readiness", "n2"));
        Assert.Contains("bmc from n3: wrong-target: It belongs to n3.", one.Out, StringComparison.Ordinal);
        api.Cluster.Nodes[0] = FakeCluster.Node(1, "n1", NodeState.Up);
        Terminal without = New(api);
        Assert.Equal(4, await without.RunAsync("readiness", "n1", "--json"));
        Assert.Equal("n1", Assert.Single(JsonElement.Parse(without.Out).GetProperty("nodes").EnumerateArray()).GetProperty("node").GetString());
        api.Cluster.Nodes[0] = api.Cluster.Nodes[0] with { FenceLevels = [1], Readiness = FenceReadiness.Ready };
        Assert.Equal(0, await New(api).RunAsync("readiness", "n1"));
        Assert.Equal(1, await New(api).RunAsync("readiness", "n9"));
        Terminal status = New(api);
        Assert.Equal(4, await status.RunAsync("status"));
        Assert.Contains("not-ready", status.Out, StringComparison.Ordinal);
        Assert.Contains("clusterctl readiness n2", status.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_probe_and_the_targets_of_a_device_are_shown()
    {
        var bench = new FenceBench();
        await using ApiFixture api = await ApiFixture.StartAsync(fencing: bench.Engine);
        Assert.Equal(0, await New(api).RunAsync("device", "add", "bmc", "-a", "fake", "-t", "n2", "-p", "address=x", "--who", "ann"));
        Terminal good = New(api);
        Assert.Equal(0, await good.RunAsync("device", "probe", "bmc"));
        Assert.Contains("bmc → n2 from n1", good.Out, StringComparison.Ordinal);
        Assert.Contains("power on", good.Out, StringComparison.Ordinal);
        bench.Probe = _ => FenceProbe.From(FenceResult.Failed(FenceFailure.Authentication, "The BMC refuses the password. Correct it."));
        Terminal bad = New(api);
        Assert.Equal(1, await bad.RunAsync("device", "probe", "bmc", "--target", "n2"));
        Assert.Contains("The BMC refuses the password", bad.Out, StringComparison.Ordinal);
        Terminal targets = New(api);
        Assert.Equal(0, await targets.RunAsync("device", "list-targets", "bmc"));
        Assert.Contains("spare", targets.Out, StringComparison.Ordinal);
        Terminal metadata = New(api);
        Assert.Equal(0, await metadata.RunAsync("device", "metadata", "fake"));
        Assert.Contains("secret: a reference", metadata.Out, StringComparison.Ordinal);
        Assert.Equal(1, await New(api).RunAsync("device", "metadata", "teleport"));
    }

    [Fact]
    public async Task A_plan_is_shown_without_asking_for_a_reason_or_a_name()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        api.Cluster.Plan = new FencePlanDocument
        {
            Node = "n2",
            Kind = FenceKind.Reboot,
            Possible = true,
            Obstacles = ["4 nodes were fenced within the window"],
            Steps =
            [
                new FencePlanStep(FenceAttemptAction.Off, 1, ["bmc"], "n1", 500, 2000, 20_000, true),
                new FencePlanStep(FenceAttemptAction.Off, 2, ["pdu-a", "pdu-b"], "n3", 0, 0, 30_000, null),
            ],
            Then = [new FencePlanStep(FenceAttemptAction.On, 1, ["bmc"], "n1", 0, 0, 20_000, true), new FencePlanStep(FenceAttemptAction.On, 2, ["pdu-a", "pdu-b"], "n1", 0, 0, 20_000, null)],
            WaitBeforeMs = 770,
            WorstCaseMs = 52_770,
            PauseMs = 1000,
            Readiness = FenceReadiness.Degraded,
            Because = "level 1 works from n1",
        };
        Terminal terminal = New(api);
        Assert.Equal(0, await terminal.RunAsync("fence", "n2", "--plan"));
        Assert.Contains("1. level 1: after 500 to 2000 ms off by bmc from n1, within 20000 ms, probed healthy", terminal.Out, StringComparison.Ordinal);
        Assert.Contains("2. if that fails: level 2: off by pdu-a and pdu-b from n3, within 30000 ms, not probed", terminal.Out, StringComparison.Ordinal);
        Assert.Contains("52770 ms", terminal.Out, StringComparison.Ordinal);
        Assert.Contains("4 nodes were fenced within the window", terminal.Out, StringComparison.Ordinal);
        Assert.Equal(0, api.Cluster.Submitted);
        Assert.Equal(2, await New(api).RunAsync("fence", "n2", "--yes"));
    }

    [Fact]
    public async Task An_operation_that_is_held_back_goes_on_by_a_typed_word()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        FenceOperationDocument operation = api.Cluster.AddOperation("n3", FenceOperationPhase.SeekingEvidence);
        api.Cluster.Replace(operation with { Held = new FenceHoldDocument(FenceHoldCause.Attempts, "5 attempts have failed") });
        Terminal status = New(api);
        await status.RunAsync("status");
        Assert.Contains("held back (attempts): 5 attempts have failed", status.Out, StringComparison.Ordinal);
        Terminal wrong = new(api.Address.ToString()) { Interactive = true, Input = "n2\n" };
        Assert.Equal(2, await wrong.RunAsync("fence", "override", $"{operation.Id}", "--reason", "the switch is back", "--who", "ann"));
        Terminal terminal = new(api.Address.ToString()) { Interactive = true, Input = "n3\n" };
        Assert.Equal(0, await terminal.RunAsync("fence", "override", $"{operation.Id}", "--reason", "the switch is back", "--who", "ann"));
        Assert.Contains("5 attempts have failed", terminal.Error, StringComparison.Ordinal);
        Assert.Equal("ann", api.Cluster.Operations.Single().OverriddenBy);
    }

    [Fact]
    public async Task A_node_is_let_in_again()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        Terminal terminal = New(api);
        Assert.Equal(0, await terminal.RunAsync("unfence", "n2", "--reason", "cable mended", "--who", "Zoë B"));
        Assert.Equal("Zoë B", api.Cluster.Commands.Single().FenceOpen.Requester);
        Assert.Equal(Membership.Protocol.FenceKind.On, api.Cluster.Commands.Single().FenceOpen.Kind);
    }

    [Fact]
    public async Task The_history_tells_who_asked_what_was_tried_and_what_was_observed()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        FenceAttemptDocument failed = new()
        {
            Number = 1, Executor = "n1", Level = 1, Action = FenceAttemptAction.Off, State = FenceAttemptState.Failed, Evidence = Evidence.None, Failure = "unreachable",
            Detail = "The BMC does not answer.", Device = "bmc", StartedAt = DateTime.UnixEpoch,
        };
        FenceAttemptDocument done = failed with { Number = 2, Executor = "n2", Level = 2, State = FenceAttemptState.Succeeded, Evidence = Evidence.ObservedOff, Failure = null, Device = "pdu", TookMs = 162 };
        FenceOperationDocument operation = api.Cluster.AddOperation("n3", FenceOperationPhase.Closed, failed, done);
        api.Cluster.Replace(operation with { Requester = "ann", Reason = "it hangs", Evidence = Evidence.ObservedOff, ClosedAt = DateTime.UnixEpoch.AddSeconds(4.2) });
        api.Cluster.AddOperation("n2", FenceOperationPhase.Closed);

        Terminal all = New(api);
        Assert.Equal(0, await all.RunAsync("fence", "history", "--limit", "1"));
        Assert.Contains($"--before {operation.Id + 1}", all.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("ann", all.Out, StringComparison.Ordinal);
        Terminal one = New(api);
        Assert.Equal(0, await one.RunAsync("fence", "history", "n3"));
        string[] lines = one.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(4, lines.Length);
        Assert.Matches("n3 +reboot +ann: it hangs +observed-off +fenced after 4.2 s", lines[1]);
        Assert.Matches(@"1\. off +by bmc from n1, level 1 +failed \(unreachable\): The BMC does not answer\.", lines[2]);
        Assert.Matches(@"2\. off +by pdu from n2, level 2 +observed-off +done in 162 ms", lines[3]);

        Terminal json = New(api);
        Assert.Equal(0, await json.RunAsync("fence", "history", "n3", "--json"));
        Assert.Contains("\"requester\":\"ann\"", json.Out.Replace(" ", "", StringComparison.Ordinal), StringComparison.Ordinal);
        Terminal nothing = New(api);
        Assert.Equal(0, await nothing.RunAsync("fence", "history", "n9"));
        Assert.Contains("holds no such", nothing.Out, StringComparison.Ordinal);

        api.Cluster.UnrecordedFence = new("n9", [failed]);
        Terminal pair = New(api);
        Assert.Equal(0, await pair.RunAsync("fence", "history", "n9"));
        Assert.Matches(@"(?s)n9 +off .*not recorded without quorum.*by bmc from n1, level 1 +failed \(unreachable\)", pair.Out);
    }

    [Fact]
    public async Task Who_asks_for_a_fence_stays_in_the_ledger_and_nobody_is_the_cluster()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        Assert.Equal(0, await New(api).RunAsync("fence", "n3", "--reason", "it hangs", "--who", "ann", "--yes"));
        Assert.Equal("ann", api.Cluster.Commands.Single().FenceOpen.Requester);
        Assert.Equal(1, await New(api).RunAsync("fence", "n3", "--reason", "it hangs", "--who", "cluster", "--yes"));
    }

    private static Terminal New(ApiFixture api) => new(api.Address.ToString());
}
