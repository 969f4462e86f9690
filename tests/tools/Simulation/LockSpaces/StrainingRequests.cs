using Cluster.Locks;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.LockSpaces;

/// <summary>
/// What users ask for besides in a world that strains its locks. Each machine reads one resource most, and soon another, so the
/// trees move. Further names are used so seldom that they expire in between.
/// </summary>
internal static class StrainingRequests
{
    private const int RareNames = 8;

    private static readonly long s_turn = SimTime.Ms(900);

    /// <summary>Null if the user is to make an ordinary request.</summary>
    public static (ResourceName Resource, LockMode Mode)? Draw(World world, Machine machine, RandomStream random)
    {
        if (!world.Plan.StrainsLocks || random.Chance(0.4))
        {
            return null;
        }

        ResourceName resource = random.Chance(0.2)
            ? ResourceName.Create($"rare{random.Below(RareNames)}")
            : LockWorkload.Resources[(machine.Number + (world.Now / s_turn)) % LockWorkload.Resources.Length];
        return (resource, random.Pick([LockMode.NL, LockMode.CR]));
    }
}
