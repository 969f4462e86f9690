using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>No disk of a whole cluster is rolled back, so no other fault may look as if one were.</summary>
internal sealed class FalseRollbackChecker(World world) : Checker(world)
{
    public override string Rule => "rollback";

    public override void Stepped(Daemon daemon)
    {
        if (daemon.Core.Log.RolledBack is [var node, ..])
        {
            Fail($"{node} withholds its vote, but its disk was never rolled back");
        }
    }
}
