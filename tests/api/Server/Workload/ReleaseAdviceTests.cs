using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Server.Tests.Workload;

public sealed class ReleaseAdviceTests
{
    [Theory]
    [InlineData("still tainted", "n3", 0)]
    [InlineData("still tainted", "n2", 1)]
    [InlineData("release refused", "n3", 1)]
    public async Task A_taint_that_the_survey_explains_is_not_listed_again(string state, string surveyed, int items)
    {
        ClusterDocument view = await BadStates.Make(state).ReadAsync(TestContext.Current.CancellationToken);

        Assert.Equal(items, ReleaseAdvice.Of(view, [new AttentionDocument(surveyed, "tainted", "wait")]).Count());
    }
}
