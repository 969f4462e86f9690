namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// Decides when to give memory back after many locks have gone: a quiet process does not collect by itself. The collection
/// stops all threads for a time that grows with what is left, so it waits until little is.
/// </summary>
internal sealed class MemoryReturn
{
    private const int Many = 100_000;
    private const int Few = 20_000;
    private const int CalmChecks = 20;

    private int _checksLeft;

    /// <summary>Called twice a second, with the number of locks, resources and directory entries.</summary>
    public bool IsDue(long entries)
    {
        if (entries >= Many)
        {
            _checksLeft = CalmChecks;
        }

        return entries <= Few && _checksLeft > 0 && --_checksLeft == 0;
    }
}
