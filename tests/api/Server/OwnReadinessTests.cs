using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Fencing;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Server.Tests;

/// <summary>What a node concludes from its peers' answers. A dash is a peer whose file has no device for it.</summary>
public sealed class OwnReadinessTests
{
    [Theory]
    [InlineData("Ready", true, null)]
    [InlineData("Ready", false, null)]
    [InlineData("- Unknown Ready", true, null)]
    [InlineData("NotReady Ready Ready", true, null)]
    [InlineData("Ready NotReady", true, AttentionCauses.FenceDegraded)]
    [InlineData("Unknown NotReady", true, AttentionCauses.FenceNotReady)]
    [InlineData("- Unknown", true, AttentionCauses.FenceNotProbed)]
    [InlineData("- -", true, AttentionCauses.FenceNotReady)]
    [InlineData("- -", false, AttentionCauses.NoFenceDevice)]
    public async Task The_peers_files_decide(string answers, bool isInOwnFile, string? cause)
    {
        ClusterDocument view = await new FakeCluster().ReadAsync(TestContext.Current.CancellationToken);
        NodeDocument own = view.Nodes[0] with { Readiness = FenceReadiness.Unknown, FenceLevels = isInOwnFile ? [1] : [] };

        own = ReadinessAdvice.Qualify(own, view, OwnReadiness.Combine([.. answers.Split(' ').Select(Answer)]));

        Assert.Equal((cause, cause is null), (own.ReadinessCause, own.Readiness == FenceReadiness.Ready));
    }

    private static FenceReadinessDocument Answer(string word) => word == "-"
        ? new("n1", FenceReadiness.Unknown, null, []) { Levels = [] }
        : new("n1", Enum.Parse<FenceReadiness>(word), null, []) { Levels = [new(1, ["bmc"], null)] };
}
