using System.Reflection;
using Cluster.Consensus;
using Cluster.Simulation.Machines;

namespace Cluster.Simulation.Tests;

public sealed class ObservedLogTests
{
    /// <summary>The compiler does not miss a member that has a default; simulated nodes would then never do what depends on it.</summary>
    [Fact]
    public void Every_member_of_the_engine_is_passed_through()
    {
        InterfaceMapping map = typeof(ObservedLog).GetInterfaceMap(typeof(IReplicatedLog));

        Assert.All(map.TargetMethods, method => Assert.Equal(typeof(ObservedLog), method.DeclaringType));
    }
}
