using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Api.Planning;
using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Tests.Support;
using Cluster.Consensus;

namespace Cluster.Api.Cli.Tests;

/// <summary>What the command line and the API show of the consensus engine, and what they refuse because of it.</summary>
public sealed class EngineTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(EngineKind.BuiltIn, "built-in")]
    [InlineData(EngineKind.Dotnext, "dotnext")]
    public async Task Status_shows_it_and_a_node_that_joins_is_configured_with_it(EngineKind engine, string word)
    {
        await using ApiFixture api = await ApiFixture.StartAsync(new FakeCluster { Engine = engine });
        Assert.Contains($"; engine {word}", (await RunAsync(api, 0, "status")).Out, StringComparison.Ordinal);
        using JsonDocument status = JsonDocument.Parse((await RunAsync(api, 0, "status", "--json")).Out);
        Assert.Equal(word, status.RootElement.GetProperty("engine").GetString());

        await JoinAsync(api, 0);
        Assert.Equal(word, EngineTraits.Of(ConfigurationFile.Load(_folder["new.yaml"]).Engine).Word);
    }

    [Fact]
    public void Every_engine_has_a_name_in_the_API() =>
        Assert.Equal(EngineTraits.All, Enum.GetValues<EngineKind>().Select(kind => kind.Traits()));

    [Theory]
    [InlineData("quorum.twoNode needs two-node mode", "settings set quorum.twoNode=true")]
    [InlineData("quorum.twoNode needs two-node mode", "settings set quorum.twoNode=true --dry-run")]
    [InlineData("quorum.lastManStanding needs", "settings set quorum.lastManStanding=true")]
    [InlineData("quorum.votersWanted (1 voters for 3 nodes) needs non-voting members", "settings set quorum.votersWanted=1")]
    [InlineData("votes: 2 for n2 needs weighted votes", "nodes set n2 --votes 2")]
    [InlineData("votes: 3 for n4 needs weighted votes", "nodes add n4 --address 127.0.0.4:7101 --votes 3")]
    public async Task What_only_the_built_in_engine_can_do_is_refused_with_setting_and_engine(string reason, string command)
    {
        string[] arguments = [.. command.Split(' '), "--who", "Ada"];
        await using ApiFixture builtIn = await ApiFixture.StartAsync();
        await RunAsync(builtIn, 0, arguments);

        await using ApiFixture api = await ApiFixture.StartAsync(new FakeCluster { Engine = EngineKind.Dotnext });
        string error = (await RunAsync(api, 1, arguments)).Error;
        Assert.Contains(reason, error, StringComparison.Ordinal);
        Assert.Contains("engine 'dotnext'", error, StringComparison.Ordinal);
        Assert.Equal(0, api.Cluster.Submitted);
    }

    [Fact]
    public async Task Election_timing_changes_only_where_the_engine_can_be_retimed()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(new FakeCluster { Engine = EngineKind.Dotnext });
        await RunAsync(api, 0, "settings", "set", "timing.leaseMs=900", "--who", "Ada");
        Terminal refused = await RunAsync(api, 1, "settings", "set", "timing.electionTimeoutMaxMs=400", "--who", "Ada");
        Assert.Contains("a change of timing.electionTimeoutMaxMs needs", refused.Error, StringComparison.Ordinal);
        Assert.Equal(1, api.Cluster.Submitted);
    }

    [Fact]
    public async Task The_seventh_node_is_admitted_also_twice_and_the_eighth_is_not()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(new FakeCluster { Engine = EngineKind.Dotnext });
        foreach (int node in (int[])[4, 5, 6, 7, 7])
        {
            await RunAsync(api, 0, "nodes", "add", $"n{node}", "--address", $"127.0.0.{node}:7101", "--who", "Ada");
        }

        using var body = new StringContent(
            """{"who":"Ada","name":"n8","addresses":["127.0.0.8:7101"]}""", System.Text.Encoding.UTF8, "application/json");
        await ApiFixture.AssertProblemAsync(await api.Client.PostAsync("/v1/nodes", body), 409, "engine-limit");
        Assert.Contains("8 nodes are too many", (await JoinAsync(api, 1)).Error, StringComparison.Ordinal);
        Assert.Equal((7, 0u), (api.Cluster.Nodes.Count, (uint)api.Cluster.Tokens.Single().Used));
        Assert.False(File.Exists(_folder["new.yaml"]));
    }

    [Fact]
    public async Task No_node_is_added_that_could_not_vote()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(new FakeCluster { Engine = EngineKind.Dotnext });
        await RunAsync(api, 0, "settings", "set", "quorum.votersWanted=3", "--who", "Ada");
        Assert.Contains("quorum.votersWanted (3 voters for 4 nodes)", (await JoinAsync(api, 1)).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_simulation_says_when_this_cluster_could_not_run_so()
    {
        ClusterDocument cluster = await new FakeCluster { Engine = EngineKind.Dotnext }.ReadAsync(CancellationToken.None);
        var question = new QuorumSimulationRequest { LastManStanding = true };
        Assert.Contains(QuorumQuestion.Answer(question, cluster).Remarks, NamesEngine);
        Assert.DoesNotContain(QuorumQuestion.Answer(question, cluster with { Engine = EngineKind.BuiltIn }).Remarks, NamesEngine);

        static bool NamesEngine(string remark) => remark.Contains("consensus engine", StringComparison.Ordinal);
    }

    private static async Task<Terminal> RunAsync(ApiFixture api, int code, params string[] arguments)
    {
        var terminal = new Terminal(api.Address.ToString());
        Assert.True(await terminal.RunAsync(arguments) == code, terminal.Out + terminal.Error);
        return terminal;
    }

    private async Task<Terminal> JoinAsync(ApiFixture api, int code)
    {
        await File.WriteAllTextAsync(_folder["token"], (await RunAsync(api, 0, "token", "issue", "--who", "Ada")).Out);
        return await RunAsync(
            api, code, "join", "--server", api.Address.ToString(), "--name", "new", "--address", "127.0.0.9:7101",
            "--token", _folder["token"], "--data", _folder["data"], "--config-out", _folder["new.yaml"],
            "--run-dir", _folder.Path);
    }
}
