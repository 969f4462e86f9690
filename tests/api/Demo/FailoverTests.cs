using Cluster.Tests.DevCluster;

namespace Cluster.Api.Demo.Tests;

/// <summary>The failover of the quick tier: three nodes of real processes, both lock managers, and a power-off by IPMI.</summary>
/// <remarks>It runs alone, because the demo pauses a node for a part of the tolerance and expects it to survive.</remarks>
[Exclusive]
public sealed class FailoverTests
{
    [Fact]
    public Task The_demo_ends_well_and_reports_it() => DemoRun.RunAsync("--stop", "leader", "observed-off");
}
