using Cluster.Api.Server.Fencing;
using Cluster.Membership;

namespace Cluster.Api.Server.Tests;

public sealed class BuiltInAgentTests
{
    [Fact]
    public void The_core_knows_what_each_built_in_agent_does() =>
        Assert.All(FencePlugIns.With("test", "n1", others: []).Words, word => Assert.NotNull(BuiltInAgents.Find(word)));
}
