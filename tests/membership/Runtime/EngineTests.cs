using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Recovery;
using Cluster.Runtime.Tests.Support;

namespace Cluster.Runtime.Tests;

/// <summary>The engine is fixed when a cluster is created, and what it lacks is refused.</summary>
public sealed class EngineTests
{
    [Theory]
    [InlineData(ConsensusEngine.BuiltIn, ConsensusEngine.DotNext, false)]
    [InlineData(ConsensusEngine.BuiltIn, ConsensusEngine.DotNext, true)]
    [InlineData(ConsensusEngine.DotNext, ConsensusEngine.BuiltIn, false)]
    public async Task A_data_folder_is_refused_by_the_other_engine(
        ConsensusEngine made, ConsensusEngine other, bool isOfOlderRelease)
    {
        await using TestCluster cluster = new(1, engine: made);
        await cluster[1].StartAsync();
        await cluster[1].KillAsync();
        if (isOfOlderRelease)
        {
            File.Delete(Path.Combine(cluster[1].Options.DataDirectory, "engine"));
        }

        cluster[1].Options = cluster[1].Options with { Engine = other };
        InvalidOperationException refusal = await Assert.ThrowsAsync<InvalidOperationException>(cluster[1].StartAsync);

        Assert.Contains($"set consensus.engine to '{EngineTraits.Of(made).Word}'", refusal.Message, StringComparison.Ordinal);
        cluster[1].Options = cluster[1].Options with { Engine = made };
        await cluster[1].StartAsync();
    }

    [Fact]
    public async Task Peers_of_different_engines_refuse_each_other_with_the_reason()
    {
        await using TestCluster cluster = new(2);
        cluster[2].Options = cluster[2].Options with { Engine = ConsensusEngine.DotNext };
        await Task.WhenAll(cluster.Nodes.Select(node => node.StartAsync()));

        await LoggedAsync(cluster[1], "node 2 runs the consensus engine 'dotnext', and its peer 'built-in'");
        await LoggedAsync(cluster[2], "node 1 runs the consensus engine 'built-in', and its peer 'dotnext'");
        Assert.All(cluster.Nodes, node => Assert.Equal(0, node.Runtime.MessagesReceived));
    }

    [Fact]
    public async Task A_node_does_not_start_with_settings_that_its_engine_lacks()
    {
        await using TestCluster cluster = new(2, engine: ConsensusEngine.DotNext);
        cluster[1].Options = cluster[1].Options with { Quorum = new QuorumPolicy { TwoNode = true } };

        ArgumentException refusal = await Assert.ThrowsAsync<ArgumentException>(cluster[1].StartAsync);

        Assert.Matches("^quorum.twoNode needs two-node mode, which the consensus engine 'dotnext'", refusal.Message);
    }

    [Fact]
    [Tier(Tier.Default)]
    public async Task The_cluster_refuses_what_its_engine_lacks_and_so_does_a_recovery_that_reads_its_log()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1, engine: ConsensusEngine.DotNext);
        TestNode node = cluster[1];
        await Eventually.Holds(() => node.Runtime.ReadAsync((core, _) => core.State.Settings.Version == 1, default), "settings");

        await RefusedAsync(node, "weighted votes", Add(2, votes: 2));
        await RefusedAsync(node, "weighted votes", new() { NodeConfigure = new() { Node = 1, Votes = 2, Who = "ann" } });
        for (uint number = 2; number <= 7; number++)
        {
            Assert.True((await node.Runtime.SubmitAsync(Add(number), TestContext.Current.CancellationToken)).Accepted);
        }

        await RefusedAsync(node, "8 nodes are too many", Add(8));
        await RefusedAsync(node, "quorum.twoNode", Use(new() { TwoNode = true }));
        await RefusedAsync(node, "quorum.lastManStanding", Use(new() { LastManStanding = true }));
        await RefusedAsync(node, "non-voting members", Use(new() { VotersWanted = 5 }));
        await node.KillAsync();
        Assert.Equal(6, SurvivorFolder.Look(node.Options.DataDirectory).Others.Count);

        Command Add(uint number, uint votes = 1) => new()
        {
            NodeAdd = new()
            {
                Node = number,
                Name = $"n{number}",
                Votes = votes,
                Who = "ann",
                Addresses = { $"127.0.0.1:{FreePorts.Take()}" },
            },
        };

        static Command Use(QuorumPolicy quorum) => new()
        {
            SettingsChange = new() { BasedOn = 1, Who = "ann", Settings = new ClusterSettings { Quorum = quorum }.ToSettings() },
        };
    }

    [Theory]
    [InlineData(ConsensusEngine.BuiltIn, ConsensusEngine.DotNext)]
    [InlineData(ConsensusEngine.DotNext, ConsensusEngine.BuiltIn)]
    [Tier(Tier.Full)]
    public async Task A_backup_moves_a_cluster_to_the_other_engine_where_it_can_be_recovered(
        ConsensusEngine from, ConsensusEngine to)
    {
        using TemporaryFolder folder = new();
        await using TestCluster cluster = await TestCluster.StartAsync(engine: from);
        await Eventually.Holds(
            () => cluster[1].Runtime.ReadAsync((core, _) => core.State.Settings.Version == 1, default), "settings");
        (byte[] state, LogIndex index) = await cluster[1].Runtime.ReadAsync(
            (core, _) => (core.State.Save(), core.State.AppliedIndex), TestContext.Current.CancellationToken);
        BackupHead head = new("test", "n1", DateTimeOffset.UtcNow, index.Value, 0);
        await BackupFile.StoreAsync(
            folder["backup"], target => BackupFile.WriteAsync(target, head, state, CancellationToken.None));
        await Task.WhenAll(cluster.Nodes.Select(node => node.KillAsync()));

        foreach (TestNode node in cluster.Nodes)
        {
            node.Options = node.Options with { Engine = to, DataDirectory = folder[node.Name] };
            RestoreOptions options = new() { Node = node.Name, Who = "ann", Stopped = ["n1", "n2", "n3"] };
            FreshFolder.Make(node.Options.DataDirectory, BackupFile.Read(folder["backup"]), options);
            await node.StartAsync();
        }

        await cluster.WaitUntilUpAsync();
        Assert.True(cluster[1].Runtime.Status.AppliedIndex > index);
        Assert.Equal(EngineTraits.Of(to), EngineFile.Read(folder["n1"]));

        await Task.WhenAll(cluster.Nodes.Select(node => node.KillAsync()));
        SurvivorFolder.Recover(folder["n1"], "ann", mark: 1, DateTimeOffset.UtcNow);
        await cluster[1].StartAsync();
        await cluster[1].WaitUntilUpAsync();
        await cluster[1].KillAsync();
    }

    [Fact]
    [Tier(Tier.Full)]
    public async Task A_voter_on_DotNext_that_lost_its_disk_is_brought_in_and_votes_again()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(engine: ConsensusEngine.DotNext);
        await cluster[3].KillAsync();
        Directory.Delete(cluster[3].Options.DataDirectory, recursive: true);

        await cluster[3].StartAsync();

        await cluster[1].WaitForEventAsync(each => each.VotersChanged?.Learners is [3], "the vote to be taken away");
        await cluster[3].WaitUntilUpAsync();
        await cluster[1].WaitForEventAsync(each => each.VotersChanged?.Voters is [1, 2, 3], "the vote to be given back");
    }

    private static Task LoggedAsync(TestNode node, string text) =>
        Eventually.Holds(() => node.Log.Lines.Any(line => line.Contains(text, StringComparison.Ordinal)), text);

    private static async Task RefusedAsync(TestNode node, string reason, Command command)
    {
        CommandOutcome outcome = await Eventually.Ends(node.Runtime.SubmitAsync(command, CancellationToken.None), "the command");
        Assert.Equal(OutcomeCode.Unsupported, outcome.Code);
        Assert.Contains(reason, outcome.Detail, StringComparison.Ordinal);
        Assert.Contains("'dotnext'", outcome.Detail, StringComparison.Ordinal);
    }
}
