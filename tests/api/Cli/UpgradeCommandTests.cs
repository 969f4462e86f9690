using Cluster.Api.Contract;
using Cluster.Api.Planning;
using Cluster.Api.Server.Tests.Support;
using Cluster.Recovery;
using Google.Protobuf;

namespace Cluster.Api.Cli.Tests;

/// <summary>A cluster at level 12, whose last old node has left.</summary>
public sealed class UpgradeCommandTests
{
    [Fact]
    public async Task The_node_that_holds_the_level_back_is_named_and_keeps_the_hold_from_ending()
    {
        await using ApiFixture api = await StartAsync();

        await ExpectAsync(api, "status", null, "feature level 12; level 13 waits for the upgrade of n3");
        await ExpectAsync(api, "upgrade hold --who Ada", 0, "feature level 12, held by Ada");
        await ExpectAsync(api, "upgrade finalize --who Ada", 1, "not supported by n3");
        await ExpectAsync(api, "upgrade status", 0, "held by Ada");
    }

    [Fact]
    public async Task The_hold_and_the_other_labels_do_not_displace_each_other()
    {
        await using ApiFixture api = await StartAsync();

        await ExpectAsync(api, "nodes set n1 --label rack=a --who Ada", 0, "");
        await ExpectAsync(api, "upgrade hold --who Ada", 0, "held by Ada");
        await ExpectAsync(api, "nodes set n2 --label rack=b --who Bob", 0, "");
        await ExpectAsync(api, "nodes set n3 --no-labels --who Bob", 0, "");
        Assert.All(api.Cluster.Nodes, node => Assert.True(UpgradeProgress.HasHold(node)));

        api.Cluster.Nodes = [.. api.Cluster.Nodes.Select(node => node with { FeatureLevel = 12 })];
        await ExpectAsync(api, "upgrade finalize --who Ada", 0, "feature level 12; no node supports a higher one");
        Assert.Equal(["a", "b"], api.Cluster.Nodes.SelectMany(node => node.Labels.Values));
    }

    [Fact]
    public async Task The_only_node_with_the_hold_is_not_removed()
    {
        await using ApiFixture api = await StartAsync();
        await ExpectAsync(api, "nodes set n3 --label upgrade-hold=Ada --who Ada", 0, "");

        await ExpectAsync(api, "nodes remove n3 --yes --who Ada", 1, "would finalize the upgrade");

        await ExpectAsync(api, "upgrade hold --who Ada", 0, "held by Ada");
        await ExpectAsync(api, "nodes remove n3 --yes --who Ada", 0, "");
    }

    [Fact]
    public async Task The_backup_of_a_later_release_is_accepted_but_not_restored()
    {
        using var folder = new TemporaryFolder();
        await using ApiFixture api = await StartAsync();
        byte[] state = new Membership.Protocol.SavedState { FeatureLevel = 99 }.ToByteArray();
        await BackupFile.StoreAsync(
            folder["b"], file => BackupFile.WriteAsync(file, new("test", "n1", default, 1, 0), state, default));

        await ExpectAsync(api, $"backup --check {folder["b"]}", 0, "feature level 99: restoring it needs");
        await ExpectAsync(api, $"restore {folder["b"]} --data-dir {folder["d"]} --node n1 --yes test --who Ada", 1, "level 99");
    }

    private static Task<ApiFixture> StartAsync()
    {
        var cluster = new FakeCluster { FeatureLevel = 12 };
        cluster.Nodes = [.. cluster.Nodes.Select(node => node with { FeatureLevel = 13 })];
        cluster.Nodes[2] = cluster.Nodes[2] with { FeatureLevel = 12, State = NodeState.Left };
        return ApiFixture.StartAsync(cluster);
    }

    private static async Task ExpectAsync(ApiFixture api, string command, int? code, string text)
    {
        var terminal = new Terminal(api.Address.ToString());
        int ended = await terminal.RunAsync(command.Split(' '));
        Assert.True(ended == (code ?? ended), $"{command}: {ended} {terminal.Error}");
        Assert.Contains(text, terminal.Out + terminal.Error, StringComparison.Ordinal);
    }
}
