using System.Net;
using Cluster.Api.Server.Tests.Support;
using Cluster.Recovery;

namespace Cluster.Api.Server.Tests;

public sealed class BackupTests
{
    [Fact]
    public async Task The_state_is_given_as_a_whole_backup()
    {
        using var folder = new TemporaryFolder();
        await using ApiFixture api = await ApiFixture.StartAsync();
        using HttpResponseMessage answer = await api.Client.GetAsync("/v1/backup");
        Assert.Equal((HttpStatusCode.OK, "application/octet-stream"), (answer.StatusCode, answer.Content.Headers.ContentType?.MediaType));

        Backup backup = await BackupFile.StoreAsync(folder["b"], answer.Content.CopyToAsync);
        Assert.Equal(("test", "n1"), (backup.Head.Cluster, backup.Head.Node));
        Assert.Equal(["n1", "n2", "n3"], BackupContents.Of(backup).Nodes);
    }

    [Theory]
    [InlineData(null, 11U, false)]
    [InlineData(null, 12U, true)]
    [InlineData("clusterctl/0.8.0", 12U, false)]
    [InlineData("clusterctl/0.8.0", 13U, true)]
    [InlineData("clusterctl/0.9.0", 13U, false)]
    [InlineData("curl/8.0", 13U, false)]
    public async Task The_level_is_masked_only_for_a_caller_that_would_fail_on_it(string? caller, uint level, bool isMasked)
    {
        using var folder = new TemporaryFolder();
        await using ApiFixture api = await ApiFixture.StartAsync(new FakeCluster { FeatureLevel = level });
        api.Client.DefaultRequestHeaders.UserAgent.Clear();
        api.Client.DefaultRequestHeaders.UserAgent.TryParseAdd(caller);
        using HttpResponseMessage answer = await api.Client.GetAsync("/v1/backup");

        Backup backup = await BackupFile.StoreAsync(folder["b"], answer.Content.CopyToAsync);

        byte[] stored = (await File.ReadAllBytesAsync(folder["b"]))[^(32 + (int)backup.Head.Bytes)..^32];
        Assert.Equal(isMasked, Membership.Protocol.SavedState.Parser.ParseFrom(stored).FeatureLevel == 0);
        Assert.Equal((await api.Cluster.CopyStateAsync(default)).State.ToArray(), backup.State.ToArray());
    }

    [Fact]
    public async Task A_node_that_does_not_answer_gives_none()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        api.Cluster.ReadFault = new TimeoutException("the node's loop did not answer");
        using HttpResponseMessage answer = await api.Client.GetAsync("/v1/backup");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, answer.StatusCode);
    }
}
