using System.Net;
using System.Text.Json;
using Cluster.Api.Cli.Tests;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Tests.Support;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Evidence = Cluster.Api.Contract.Evidence;

namespace Cluster.Api.Server.Tests;

/// <summary>The forecast on a real state, and the views that show it. The simulator compares it with what then happens.</summary>
public sealed class ForecastTests
{
    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(5)]
    [InlineData(100)]
    public async Task In_a_healthy_cluster_each_hang_and_each_cut_fails_over(int size)
    {
        await using ApiFixture api = await ApiFixture.StartAsync(WithService(size));
        var terminal = new Terminal(api.Address.ToString());

        Assert.Equal(0, await terminal.RunAsync(["forecast"]));

        ForecastDocument forecast = await AskAsync(api.Cluster);
        Assert.Equal(size, forecast.Nodes.Count);
        Assert.Equal("n2", forecast.Nodes[0].Hang.Services.Single().Destination);
        Assert.Equal(Evidence.ObservedOff, forecast.Nodes[1].Hang.Evidence);
        Assert.Equal(["bmc-n2"], forecast.Nodes[1].Hang.Devices);
        Assert.Contains(size == 100 ? "name a node" : "service web moves to n2", terminal.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ipmi", null)]
    [InlineData("ipmi exec:fence_virsh", null)]
    [InlineData("ipmi watchdog", Evidence.SelfFenced)]
    [InlineData("redfish poison-pill", Evidence.SelfFenced)]
    [InlineData("ipmi exec:/usr/sbin/fence_apc", Evidence.ObservedOff)]
    public async Task A_loss_of_power_needs_a_level_that_outlasts_the_machine(string agents, Evidence? evidence)
    {
        FakeCluster cluster = WithService(3);
        foreach ((int at, string agent) in agents.Split(' ').Index())
        {
            FenceDeviceConfig device =
                new() { Name = $"d{at}", Agent = agent, Level = at + 1, Targets = new() { Names = { "n1" } } };
            Do(cluster, new() { DeviceConfigure = new() { Device = device, Who = "ada" } });
        }

        NodeForecastDocument node = (await AskAsync(cluster)).Nodes[0];

        Assert.Equal(["d0"], node.Hang.Devices);
        Assert.Equal(evidence ?? Evidence.None, node.PowerLoss.Evidence);
        Assert.Equal(evidence is null ? FailoverObstacle.SharedPower : null, node.PowerLoss.Obstacle?.Kind);
        Assert.Equal(evidence is null ? null : "n2", node.PowerLoss.Services.Single().Destination);
        Assert.True(evidence is null ? node.PowerLoss.AboutMs is null : node.PowerLoss.AboutMs > node.Hang.AboutMs);
    }

    [Fact]
    public async Task In_a_cut_between_two_nodes_the_one_with_the_first_turn_continues()
    {
        ForecastDocument forecast = await AskAsync(WithService(2));

        Assert.Equal("n1", forecast.FirstTurn);
        Assert.All(forecast.Nodes, node => Assert.Equal("n2", node.Cut.Lost));
        Assert.True(forecast.Nodes[0].Hang.AboutMs > forecast.Nodes[1].Hang.AboutMs);
    }

    [Theory]
    [InlineData(2, "maintenance n2", "if n1 fails afterwards, there is no quorum: n2 is in maintenance")]
    [InlineData(2, "drain n2", "if n1 fails afterwards, service web stops: no other node can run it: n2 is drained")]
    [InlineData(3, "drain n1", "if n2 fails afterwards, service web stops")]
    [InlineData(3, "maintenance n1", "service web wait for an operator: n1 is in maintenance")]
    [InlineData(3, "maintenance n2", null)]
    [InlineData(3, "drain n3", null)]
    public async Task Planned_work_names_the_failovers_that_it_ends(int size, string work, string? warning)
    {
        await using ApiFixture api = await ApiFixture.StartAsync(WithService(size));
        (Terminal asks, Terminal acts) = (new(api.Address.ToString()), new(api.Address.ToString()));
        string before = api.Cluster.Picture();

        Assert.Equal(warning is null ? 0 : 4, await asks.RunAsync(["forecast", .. $"--{work}".Split(' ')]));
        Assert.Equal(0, await acts.RunAsync([.. work.Split(' '), "--who", "ada", "--dry-run"]));

        Assert.Contains(warning ?? "ends no failover", asks.Out, StringComparison.Ordinal);
        Assert.Equal(warning is not null, acts.Out.Contains(warning ?? "warning", StringComparison.Ordinal));
        Assert.Equal(before, api.Cluster.Picture());
    }

    [Theory]
    [InlineData(2, "", "settings set quorum.twoNode=false", "if n1 fails afterwards, there is no quorum")]
    [InlineData(3, "", "nodes set n1 --votes 2", "if n1 fails afterwards, there is no quorum")]
    [InlineData(3, "ipmi manual", "device remove ipmi", "if n1 fails afterwards, its locks and service web wait")]
    [InlineData(3, "maintenance", "drain n1", "if n2 fails afterwards")]
    [InlineData(3, "maintenance", "service move web n2", "if n2 fails afterwards")]
    [InlineData(3, "drain", "fence n1 --reason test --yes", "service web stops, because no other node")]
    [InlineData(3, "", "fence n2 --kind off --reason test --yes", "if n1 fails afterwards")]
    [InlineData(4, "", "fence n4 --kind off --reason test --yes", "if n1 fails afterwards, there is no quorum")]
    [InlineData(3, "", "fence n2 --kind reboot --reason test --yes", null)]
    [InlineData(3, "", "nodes set n1 --label a=b", null)]
    [InlineData(3, "", "settings set fencing.onDown=off", null)]
    [InlineData(3, "", "service move web n2", null)]
    public async Task Any_write_names_the_failovers_that_it_ends(int size, string before, string write, string? warning)
    {
        await using ApiFixture api = await ApiFixture.StartAsync(WithService(size));
        var terminal = new Terminal(api.Address.ToString());
        foreach ((int at, string step) in before.Split(' ', StringSplitOptions.RemoveEmptyEntries).Index())
        {
            FenceDeviceConfig device = new() { Name = step, Agent = step, Level = at + 1, Targets = new() { Names = { "n1" } } };
            Do(api.Cluster, step switch
            {
                "maintenance" => new() { NodeConfigure = new() { Node = 2, Who = "ada", Maintenance = true } },
                "drain" => new() { NodeConfigure = new() { Node = 2, Who = "ada", Draining = true } },
                _ => new() { DeviceConfigure = new() { Device = device, Who = "ada" } },
            });
        }

        int code = await terminal.RunAsync([.. write.Split(' '), "--who", "ada", "--dry-run"]);

        string said = terminal.Error + terminal.Out;
        Assert.True(code == 0, said);
        Assert.True(warning is null ? terminal.Error.Length == 0 : said.Contains(warning, StringComparison.Ordinal), said);
    }

    [Theory]
    [InlineData(3, "warning: if n2 fails afterwards, there is no quorum")]
    [InlineData(5, "")]
    public async Task A_leave_names_the_failovers_that_it_ends(int size, string warning)
    {
        await using ApiFixture api = await ApiFixture.StartAsync(Ready(size));
        var terminal = new Terminal(api.Address.ToString());

        Assert.Equal(0, await terminal.RunAsync(["leave", "n1", "--who", "ada"]));

        Assert.StartsWith(warning, terminal.Error, StringComparison.Ordinal);
        Assert.Equal(warning.Length == 0, terminal.Error.Length == 0);
    }

    [Fact]
    public async Task A_drain_or_a_drill_names_the_service_that_it_stops()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(WithService(3));
        Do(api.Cluster, new() { NodeConfigure = new() { Node = 2, Who = "ada", Draining = true } });
        var terminal = new Terminal(api.Address.ToString());
        ForecastDocument drill = await AskAsync(api.Cluster, new() { Write = new() { DrillOpen = new() { Node = 1 } } });
        Assert.StartsWith("service web stops", drill.Plan!.Warning, StringComparison.Ordinal);

        Assert.Equal(0, await terminal.RunAsync(["drain", "n1", "--who", "ada"]));

        Assert.StartsWith("warning: service web stops, because no other node", terminal.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(2, ForecastOutcomes.NoQuorum)]
    [InlineData(3, ForecastOutcomes.NoQuorum)]
    [InlineData(5, ForecastOutcomes.Stops)]
    public async Task After_a_removal_the_remaining_voters_decide(int size, string outcome)
    {
        ForecastDocument forecast = await AskAsync(WithService(size), new() { Remove = "n1" });

        Assert.Equal("n2", forecast.Plan!.Services.Single().Destination);
        Assert.Equal(size - 1, forecast.Nodes.Count);
        Assert.Equal(outcome, forecast.Nodes[0].Hang.Outcome);
    }

    [Theory]
    [InlineData(2, 2u, "n1")]
    [InlineData(3, 1u, "n1")]
    [InlineData(3, 2u, null)]
    public async Task A_maintenance_that_ends_a_failover_needs_attention(int size, uint maintained, string? subject)
    {
        FakeCluster cluster = WithService(size);
        Do(cluster, new() { NodeConfigure = new() { Node = maintained, Who = "ada", Maintenance = true } });
        cluster.ShowObstacles();

        ClusterDocument status = await cluster.ReadAsync(CancellationToken.None);

        AttentionDocument[] items = [.. status.Attention.Where(item => item.Cause == AttentionCauses.NoFailover)];
        Assert.Equal(subject, items.SingleOrDefault()?.Subject);
        Assert.All(items, item => Assert.Equal(AttentionRoles.Planned, new AttentionRoles(status).Of(item)));
    }

    [Theory]
    [InlineData(true, "n1")]
    [InlineData(false, null)]
    public async Task A_pair_without_two_node_mode_needs_attention_for_its_services(bool hasService, string? subject)
    {
        FakeCluster cluster = hasService ? WithService(2) : Ready(2);
        SettingsChange reset = new() { BasedOn = 2, Settings = ClusterSettings.Default.ToSettings(), Who = "ada" };
        Do(cluster, new() { SettingsChange = reset });
        cluster.ShowObstacles();

        ClusterDocument status = await cluster.ReadAsync(CancellationToken.None);

        AttentionDocument? item = status.Attention.SingleOrDefault(each => each.Cause == AttentionCauses.NoFailover);
        Assert.Equal(subject, item?.Subject);
        Assert.Equal(hasService, item?.Remedy.Contains("quorum.twoNode", StringComparison.Ordinal) == true);
    }

    [Theory]
    [InlineData(2, "", 0)]
    [InlineData(2, "manual", 0)]
    [InlineData(2, "", 2)]
    [InlineData(3, "manual", 0)]
    [InlineData(3, "", 1)]
    [InlineData(5, "", 0)]
    public async Task The_simulation_of_one_failure_says_what_the_forecast_says(int size, string agent, uint maintained)
    {
        FakeCluster cluster = WithService(size);
        if (agent.Length > 0)
        {
            FenceDeviceConfig device = new() { Name = "d", Agent = agent, Level = 1, Targets = new() { Names = { "n1" } } };
            Do(cluster, new() { DeviceConfigure = new() { Device = device, Who = "ada" } });
        }

        if (maintained > 0)
        {
            Do(cluster, new() { NodeConfigure = new() { Node = maintained, Who = "ada", Maintenance = true } });
        }

        await using ApiFixture api = await ApiFixture.StartAsync(cluster);
        var terminal = new Terminal(api.Address.ToString());
        FailureForecastDocument hang = (await AskAsync(cluster)).Nodes[0].Hang;

        await terminal.RunAsync(["quorum", "simulate", "--fail", "n1", "--json", .. size == 2 ? (string[])["--two-node"] : []]);

        FailureDocument simulated = JsonSerializer.Deserialize(terminal.Out, ApiJson.Default.QuorumSimulationDocument)!.AtOnce!;
        Assert.Equal(agent.Length == 0 && maintained == 0, hang.Obstacle is null);
        Assert.Equal((hang.KeepsQuorum, hang.Obstacle is null), (simulated.Survived, simulated.NeedHuman.Count == 0));
    }

    [Fact]
    public async Task Nothing_is_forecast_without_quorum_or_of_an_unknown_node()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(new FakeCluster { Quorate = false });
        var terminal = new Terminal(api.Address.ToString());

        Assert.Equal(4, await terminal.RunAsync(["forecast"]));
        Assert.StartsWith("unknown:", terminal.Out, StringComparison.Ordinal);
        using HttpResponseMessage answer = await api.SendAsync(HttpMethod.Get, "/v1/forecast?drain=n9");
        Assert.Equal(HttpStatusCode.NotFound, answer.StatusCode);
    }

    private static Task<ForecastDocument> AskAsync(FakeCluster cluster, ForecastQuestion? question = null) =>
        cluster.ForecastAsync(question ?? new(), CancellationToken.None);

    private static void Do(FakeCluster cluster, Command command)
    {
        CommandOutcome outcome = cluster.Apply(command);
        Assert.True(outcome.Accepted, outcome.Detail);
    }

    /// <summary>The service runs on n1, and only n2 could take it. Two nodes are in two-node mode.</summary>
    private static FakeCluster WithService(int size)
    {
        FakeCluster cluster = Ready(size);
        cluster.RunWebService();
        return cluster;
    }

    private static FakeCluster Ready(int size)
    {
        var cluster = new FakeCluster
        {
            Nodes =
            [
                .. Enumerable.Range(1, size).Select(id => FakeCluster.Node((uint)id, $"n{id}", NodeState.Up, 1)
                    with { Readiness = FenceReadiness.Ready, Voting = id <= 5 }),
            ],
        };
        ClusterSettings settings = ClusterSettings.Default with { Quorum = new() { TwoNode = size == 2 } };
        Do(cluster, new() { SettingsChange = new() { BasedOn = 1, Settings = settings.ToSettings(), Who = "ada" } });
        return cluster;
    }
}
