using System.Net;
using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Api.Server.Tests.Support;
using Cluster.Membership;

namespace Cluster.Api.Server.Tests;

/// <summary>Writes during the startup grace of a cluster whose third node is absent.</summary>
public sealed class PendingLevelTests
{
    private const string WideLabel = """{"who":"Ada","labels":{"example.org/rack":"r1"}}""";

    [Fact]
    public async Task A_write_that_needs_a_higher_level_learns_that_the_grace_holds_it_back()
    {
        await using ApiFixture api = await StartAsync(FeatureLevels.Understood);

        using HttpResponseMessage response = await api.SendAsync(HttpMethod.Patch, "/v1/nodes/n2", WideLabel);

        JsonElement problem = await ApiFixture.AssertProblemAsync(response, 409, "wrong-state");
        Assert.Contains(
            "when the startup grace (timing.startupGrace) ends, or as soon as the absent nodes join (n3)",
            problem.GetProperty("detail").GetString(),
            StringComparison.Ordinal);
        Assert.NotNull(response.Headers.RetryAfter);
        Assert.Empty(api.Cluster.Commands);
    }

    [Theory]
    [InlineData(FeatureLevels.Understood, """{"who":"Ada","labels":{"rack":"r1"}}""", HttpStatusCode.OK)]
    [InlineData(FeatureLevels.Baseline, WideLabel, HttpStatusCode.Conflict)]
    public async Task The_state_judges_a_write_that_waiting_would_not_help(uint supported, string body, HttpStatusCode status)
    {
        await using ApiFixture api = await StartAsync(supported);

        using HttpResponseMessage response = await api.SendAsync(HttpMethod.Patch, "/v1/nodes/n2", body);

        Assert.Equal(status, response.StatusCode);
        Assert.Single(api.Cluster.Commands);
    }

    private static Task<ApiFixture> StartAsync(uint supportedBySecond)
    {
        var cluster = new FakeCluster { FeatureLevel = FeatureLevels.Baseline };
        cluster.Nodes[0] = cluster.Nodes[0] with { FeatureLevel = FeatureLevels.Understood };
        cluster.Nodes[1] = cluster.Nodes[1] with { FeatureLevel = supportedBySecond };
        cluster.Nodes[2] = cluster.Nodes[2] with { State = NodeState.Absent };
        return ApiFixture.StartAsync(cluster);
    }
}
