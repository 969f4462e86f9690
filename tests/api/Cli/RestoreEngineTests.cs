using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Recovery;
using Cluster.Runtime;
using Google.Protobuf;

namespace Cluster.Api.Cli.Tests;

/// <summary><c>clusterctl restore --engine</c>.</summary>
public sealed class RestoreEngineTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(8, 1, false, "8 nodes are too many")]
    [InlineData(3, 2, false, "votes: 2 for n1 needs weighted votes")]
    [InlineData(2, 1, true, "quorum.twoNode needs two-node mode")]
    public async Task A_backup_that_the_engine_can_not_run_makes_no_folder(int nodes, uint votes, bool twoNode, string reason)
    {
        await WriteBackupAsync(nodes, votes, twoNode);
        Terminal refused = await RestoreAsync(1, "--engine", "dotnext");
        Assert.Contains(reason, refused.Error, StringComparison.Ordinal);
        Assert.Contains("engine 'dotnext'", refused.Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_folder["data"]));

        Assert.Contains("engine is built-in", (await RestoreAsync(0, "--engine", "built-in")).Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_folder_is_made_for_the_engine_and_an_unknown_one_is_wrong_usage()
    {
        await WriteBackupAsync(3, 1, twoNode: false);
        Assert.Contains("dotnext", (await RestoreAsync(2, "--engine", "etcd")).Error, StringComparison.Ordinal);
        Assert.Contains("engine is dotnext", (await RestoreAsync(0, "--engine", "dotnext")).Out, StringComparison.Ordinal);
        Assert.Equal(ConsensusEngine.DotNext, EngineFile.Read(_folder["data"])?.Engine);
    }

    private async Task<Terminal> RestoreAsync(int code, params string[] more)
    {
        var terminal = new Terminal("unused:");
        string[] restore = ["restore", _folder["backup"], "--data-dir", _folder["data"], "--node", "n1"];
        int ended = await terminal.RunAsync([.. restore, "--who", "Ada", "--yes", "test", .. more]);
        Assert.True(ended == code, terminal.Out + terminal.Error);
        return terminal;
    }

    private async Task WriteBackupAsync(int nodes, uint votes, bool twoNode)
    {
        ConfiguredNode[] members =
            [.. Enumerable.Range(1, nodes).Select(id => new ConfiguredNode(new NodeId((uint)id), $"n{id}"))];
        SavedState state = SavedState.Parser.ParseFrom(new ClusterState(members).Save());
        state.FeatureLevel = FeatureLevels.Understood;
        state.Nodes[0].Votes = votes;
        ClusterSettings settings = ClusterSettings.Default with { Quorum = new QuorumPolicy { TwoNode = twoNode } };
        state.Settings = new SavedSettings { Version = 1, Settings = settings.ToSettings() };
        byte[] bytes = state.ToByteArray();
        await using FileStream file = File.Create(_folder["backup"]);
        var head = new BackupHead("test", "n1", DateTimeOffset.UnixEpoch, 0, bytes.Length);
        await BackupFile.WriteAsync(file, head, bytes, CancellationToken.None);
    }
}
