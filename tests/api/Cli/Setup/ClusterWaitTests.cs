using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Setup;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Cli.Tests;

public sealed class ClusterWaitTests
{
    [Fact]
    public async Task A_daemon_that_is_slow_to_answer_is_awaited_until_the_timeout()
    {
        await using ApiFixture daemon = await ApiFixture.StartAsync();
        daemon.Cluster.ReadFault = new TimeoutException("the loop is busy");
        using ApiClient api = new(Endpoint.Parse($"http://{daemon.Address.Authority}"), new(null, null, null));

        CliException error = await Assert.ThrowsAsync<CliException>(
            () => new ClusterWait(api, TimeSpan.Zero, TextWriter.Null).ForQuorumAsync(default));

        Assert.StartsWith("Timed out", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_degraded_node_is_awaited_and_named_if_it_stays_so()
    {
        await using ApiFixture daemon = await ApiFixture.StartAsync();
        Contract.NodeDocument ready = daemon.Cluster.Nodes[1];
        daemon.Cluster.Nodes[1] = ready with { Readiness = Contract.FenceReadiness.Degraded };
        using ApiClient api = new(Endpoint.Parse($"http://{daemon.Address.Authority}"), new(null, null, null));

        Task<string?> patient = new ClusterWait(api, Eventually.Deadline, TextWriter.Null).ObstacleAsync(default);
        string? atOnce = await new ClusterWait(api, TimeSpan.Zero, TextWriter.Null).ObstacleAsync(default);
        daemon.Cluster.Nodes[1] = ready;

        Assert.StartsWith("only some paths to n2", atOnce, StringComparison.Ordinal);
        Assert.Null(await patient);
    }
}
