using System.Text.Json;
using Cluster.Api.Server.Tests.Operations;
using Cluster.Api.Server.Tests.Support;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Cli.Tests;

/// <summary><c>clusterctl fence NODE --drill</c>, and the REST route behind it.</summary>
public sealed class FenceDrillTests
{
    [Fact]
    public async Task A_drill_is_followed_to_its_end_and_each_step_is_printed_once()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(WithDeviceAtLevel2());
        api.Cluster.OnDrillRead = drill =>
        {
            drill.Steps.Add(new DrillEntry { Text = $"step {drill.Steps.Count}" });
            drill.Evidence = Evidence.ObservedOff;
            drill.Result = drill.Steps.Count > 3 ? DrillResult.DrillPassed : DrillResult.DrillRunning;
        };
        var terminal = new Terminal(api.Address.ToString());

        Assert.Equal(0, await terminal.RunAsync(
            "fence", "n2", "--drill", "--level", "2", "--boot-timeout", "60", "--who", "ada", "--idempotency-key", "k", "--yes"));

        Assert.Equal("Drill 70 of n2, level 2:\n  draining n2\n  step 1\n  step 2\n  step 3\n", terminal.Error);
        Assert.Equal("n2: level 2 is proven (evidence: observed-off)\n", terminal.Out);
        Command sent = Assert.Single(api.Cluster.Commands);
        DrillOpen open = sent.DrillOpen;
        Assert.Equal((2u, 2, "ada", "k"), (open.Node, open.Level, open.Who, open.IdempotencyKey));
        Assert.Equal((120_000u, 60_000u), (open.DrainTimeoutMs, open.BootTimeoutMs));
        Assert.Equal(api.Cluster.Nodes[1].Incarnation, open.Incarnation);
        Assert.Equal(FeatureLevels.EarnedEvidence, sent.RequiredLevel);
    }

    [Fact]
    public async Task The_command_ends_with_the_cause_when_the_cluster_cannot_even_time_the_drill_out()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(WithDeviceAtLevel2());
        api.Cluster.OnDrillRead = _ => (api.Cluster.Quorate, api.Cluster.Leader) = (false, null);
        var terminal = new Terminal(api.Address.ToString());

        Assert.Equal(1, await terminal.RunAsync("fence", "n2", "--drill", "--boot-timeout", "1", "--yes"));

        Assert.Contains("waits, because n1 has no quorum", terminal.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failed_drill_exits_with_1_and_names_phase_cause_and_remedy()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(WithDeviceAtLevel2());
        api.Cluster.OnDrillRead = drill =>
            (drill.Result, drill.Phase, drill.Cause, drill.Remedy) =
                (DrillResult.DrillFailed, DrillPhase.DrillChecking, "why", "how");
        var person = new Terminal(api.Address.ToString());
        var program = new Terminal(api.Address.ToString());

        Assert.Equal(1, await person.RunAsync("fence", "n2", "--drill", "--yes"));
        Assert.Equal(1, await program.RunAsync("fence", "n2", "--drill", "--yes", "--json"));

        Assert.Equal(
            "n2: the drill failed while checking\n  cause: why\n  remedy: how\n"
                + "  If the drain stopped lockd and n2 has not rebooted, start it there again.\n",
            person.Out);
        using JsonDocument answer = JsonDocument.Parse(program.Out);
        Assert.Equal("failed", answer.RootElement.GetProperty("state").GetString());
    }

    [Theory]
    [InlineData("fence n2 --drill", 2, "Add --yes")]
    [InlineData("fence n2 --drill --yes --kind off", 2, "'--kind' can't be used with --drill")]
    [InlineData("fence n2 --drill --yes --plan", 2, "'--plan' can't be used with --drill")]
    [InlineData("fence n2 --level 2 --reason test --yes", 2, "'--level' needs --drill")]
    [InlineData("fence n2 --drill --yes --level 0", 1, "from 1 to 9")]
    [InlineData("fence n2 --drill --yes --drain-timeout 99999", 1, "from 1 to 86400")]
    [InlineData("fence n2 --drill --dry-run", 0, "Nothing was changed.")]
    public async Task Nothing_is_submitted(string line, int code, string part)
    {
        await using ApiFixture api = await ApiFixture.StartAsync(WithDeviceAtLevel2());
        var terminal = new Terminal(api.Address.ToString());

        Assert.Equal(code, await terminal.RunAsync(line.Split(' ')));

        Assert.Contains(part, terminal.Out + terminal.Error, StringComparison.Ordinal);
        Assert.Equal(0, api.Cluster.Submitted);
    }

    [Fact]
    public async Task Readiness_shows_when_each_level_was_proven_and_a_failed_drill()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(ExampleCluster.Make());
        api.Cluster.Proofs.Clear();
        var before = new Terminal(api.Address.ToString());
        await before.RunAsync("readiness", "n2");
        Assert.Contains("level 1: never", before.Out, StringComparison.Ordinal);

        api.Cluster.Proofs.Add(("n2", new LevelProof { Level = new DrillLevel { Number = 1 }, AtUnixMs = 1_700_000_000_000 }));
        FenceDrill drill = api.Cluster.AddDrill(new DrillOpen { Node = 2 });
        (drill.Result, drill.Cause, drill.Remedy) = (DrillResult.DrillFailed, "why", "how");
        var after = new Terminal(api.Address.ToString());
        await after.RunAsync("readiness", "n2");

        Assert.Contains("level 1: 2023-11-14", after.Out, StringComparison.Ordinal);
        Assert.Contains("failed while draining: why; how", after.Out, StringComparison.Ordinal);
    }

    private static FakeCluster WithDeviceAtLevel2()
    {
        var cluster = new FakeCluster();
        FenceDeviceConfig bmc = new() { Name = "bmc-n2", Agent = "ipmi", Level = 2, Targets = new() { Names = { "n2" } } };
        cluster.Devices.Add(bmc.Name, new(bmc, 17, "ada", 0));
        return cluster;
    }
}
