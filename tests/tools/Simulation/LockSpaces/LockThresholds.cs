using Cluster.Locks.Mastering;
using Cluster.Simulation.Holders;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.LockSpaces;

/// <summary>The product's timeouts, with thresholds for packing, slices, expiry and moves that a short world crosses.</summary>
internal static class LockThresholds
{
    private static readonly MovingOptions s_eager =
        new() { Period = TimeSpan.FromMilliseconds(300), PeriodsAhead = 1, LeastRate = 1 };

    /// <summary>A world that strains its locks has all of them low. Others mix low ones with the product's.</summary>
    public static LockSpaceOptions OptionsOf(World world, ToyLockHolder process)
    {
        RandomStream ofAll = world.Stream($"lock space {process.Group}");
        LockSpaceOptions mixed = new()
        {
            Self = process.Id,
            Policy = process.Group == world.Plan.Groups[0] ? MasteringPolicy.Directory
                : world.Plan.HasSessions ? MasteringPolicy.DirectoryIfAllCan
                : ofAll.Pick([MasteringPolicy.DirectoryIfAllCan, MasteringPolicy.LowestSlot]),
            IdleResource = TimeSpan.FromMilliseconds(ofAll.Pick([100, 10_000])),
            Moving = ofAll.Pick([s_eager, MovingOptions.Off]),
            BatchSize = ofAll.Pick([2, 256]),
            LocksAtHand = ofAll.Pick([0, 16]),
            SliceSize = world.Plan.Cell is null ? ofAll.Pick([2, 512]) : 512,
            Mutations = world.Mutant.Locks,
            MoveMutations = world.Mutant.Moves,
        };
        return !world.Plan.StrainsLocks ? mixed : mixed with
        {
            IdleResource = TimeSpan.FromMilliseconds(ofAll.Pick([50, 100, 400])),
            Moving = s_eager,
            LocksAtHand = ofAll.Pick([0, 2]),
            SliceSize = ofAll.Pick([1, 2, 5]),
        };
    }
}
