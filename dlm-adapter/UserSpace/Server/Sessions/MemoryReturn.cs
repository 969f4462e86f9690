namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// Decides how to give memory back after many locks have gone: a quiet process does not collect by itself. A collection stops
/// all threads for a time that grows with what is left, with the dead objects that it passes, and with the pages that it returns.
/// So it waits until little is left, sweeps in the background, and then lets each small collection return a part.
/// </summary>
internal sealed class MemoryReturn
{
    private const int Many = 100_000;
    private const int Few = 20_000;
    private const int CalmChecks = 40;

    // In checks that are left. The sweep has three seconds to end before the compaction.
    private const int SweepAt = 36;
    private const int CompactAt = 30;

    private int _checksLeft;

    /// <summary>Called twice a second, with the number of locks, resources and directory entries.</summary>
    /// <returns>The collection that is due, if any.</returns>
    public (int Generation, GCCollectionMode Mode, bool Compacts)? Next(long entries)
    {
        if (entries >= Many)
        {
            _checksLeft = CalmChecks;
        }

        if (entries > Few || _checksLeft == 0)
        {
            return null;
        }

        return --_checksLeft switch
        {
            SweepAt => (2, GCCollectionMode.Forced, false),
            CompactAt => (2, GCCollectionMode.Forced, true),
            0 => (2, GCCollectionMode.Aggressive, true),
            _ => (0, GCCollectionMode.Forced, false),
        };
    }
}
