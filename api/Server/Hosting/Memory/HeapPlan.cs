namespace Cluster.Api.Server.Hosting.Memory;

/// <summary>
/// When garbage is collected before the collector would. Its youngest generation is large, so that a busy daemon is seldom stopped; a quiet one is to be small all the same, and the
/// collector has no setting for both. Pure; all amounts are bytes.
/// </summary>
internal sealed class HeapPlan
{
    /// <summary>Between two calls of <see cref="Next"/>.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private const long Megabyte = 1024 * 1024;

    /// <summary>Allocated in one period. Heartbeats, an open page and scrapes stay well below it.</summary>
    private const long Busy = Megabyte;

    private const long MostGarbage = Megabyte;
    private const long MostGrowth = 5 * Megabyte;

    /// <summary>Compacting takes about 3 ms a megabyte, and with the sleep before it must stay below the stall threshold of every profile.</summary>
    private const long MostToCompact = 12 * Megabyte;

    /// <summary>A pause in some work, such as the wait for a fence device, is not its end.</summary>
    private const int QuietPeriodsBeforeShrinking = 6;

    private HeapChore _last = HeapChore.Shrink;
    private long _allocated;
    private long _collectedAt;
    private long _shrunkTo;
    private int _quietPeriods;

    /// <summary>What to do now. The heap has been shrunk before the first call.</summary>
    /// <param name="allocated">Since the process began.</param>
    /// <param name="committed">What the heap had of the machine after the last collection.</param>
    /// <param name="alive">What that collection left.</param>
    public HeapChore Next(long allocated, long committed, long alive)
    {
        _shrunkTo = _last == HeapChore.Shrink ? committed : _shrunkTo;
        _quietPeriods = allocated - _allocated < Busy ? _quietPeriods + 1 : 0;
        _allocated = allocated;
        _last = Choose(committed, alive);
        _collectedAt = _last == HeapChore.None ? _collectedAt : allocated;
        return _last;
    }

    private HeapChore Choose(long committed, long alive)
    {
        if (_quietPeriods == 0)
        {
            return HeapChore.None;
        }

        if (_last == HeapChore.CollectAll && alive <= MostToCompact)
        {
            return HeapChore.Shrink;
        }

        // What can't be shrunk is looked at ever more rarely: after half a minute, one, two, four.
        (int turn, int rest) = Math.DivRem(_quietPeriods, QuietPeriodsBeforeShrinking);
        if (committed - _shrunkTo > MostGrowth && rest == 0 && (int.IsPow2(turn) || alive <= MostToCompact))
        {
            return HeapChore.CollectAll;
        }

        return _allocated - _collectedAt >= MostGarbage ? HeapChore.CollectYoung : HeapChore.None;
    }
}
