namespace Cluster.Locks.Hosting;

/// <summary>What the users of one member did. Guarded by the host's gate.</summary>
internal sealed class HostCounters(int[] waitBoundsMs)
{
    public long Held { get; set; }

    public long Waiting { get; set; }

    public long Requests { get; set; }

    public long Conversions { get; set; }

    public long Granted { get; set; }

    public long Refused { get; set; }

    public long Notices { get; set; }

    public long MessagesRefused { get; set; }

    public long Recoveries { get; set; }

    public LockWaits Waits { get; } = new(waitBoundsMs);

    /// <summary>A request or conversion has completed that was made at <paramref name="askedAt"/>.</summary>
    public void Count(bool isGranted, bool isNew, uint askedAt)
    {
        Waiting--;
        if (!isGranted)
        {
            Refused++;
            return;
        }

        Granted++;
        Waits.Granted(askedAt);
        if (isNew)
        {
            Held++;
        }
    }

    /// <summary>A lock is given up, with whatever is in flight on it.</summary>
    public void Release(bool isHeld, bool isIdle)
    {
        Held -= isHeld ? 1 : 0;
        Waiting -= isIdle ? 0 : 1;
        Refused += isIdle ? 0 : 1;
    }

    /// <summary>The space has ended: nothing is held any more.</summary>
    public void Clear()
    {
        Held = 0;
        Waiting = 0;
    }
}
