using Cluster.Api.Contract;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Cli.Tests;

public sealed class ReleaseHistoryTests
{
    [Fact]
    public async Task The_history_lists_the_steps_and_a_metric_flags_the_node()
    {
        FakeCluster cluster = BadStates.Make("still tainted");
        FenceOperationDocument operation = cluster.AddOperation("n3", FenceOperationPhase.Closed);
        DateTime at = operation.OpenedAt;
        cluster.Replace(operation with { Release = [new("owed", at, ""), new("pods-deleted", at, "[db-0]")] });
        await using ApiFixture api = await ApiFixture.StartAsync(cluster);

        Assert.Matches(
            @"(?s)release +owed.*release +\[db-0\] +pods-deleted",
            await Surfaces.RunAsync(api.Address.ToString(), 0, "fence", "history"));
        Assert.Contains(
            """cluster_node_flags{flag="release-pending",node="n3"} 1""",
            (await api.Client.GetStringAsync("/metrics")).Split('\n'));
    }
}
