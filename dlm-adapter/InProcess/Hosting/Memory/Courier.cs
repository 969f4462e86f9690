namespace Cluster.Locks.Hosting;

/// <summary>
/// Delivers the inboxes that one thread has claimed, after that thread has released its own member's gate. So it never holds two
/// gates, and members that send to each other can't deadlock. A request, its answer and the grant then all run on the caller's
/// thread. Inboxes that are claimed outside a round go to the thread pool.
/// </summary>
internal sealed class Courier
{
    // Enough for a lookup, a request and their answers. A caller is not kept at work for others.
    private const int MaxDeliveries = 16;

    [ThreadStatic]
    private static Courier? t_own;

    private readonly Queue<Inbox> _claimed = new();
    private bool _isOnRound;

    /// <summary>Begins a round on a thread that holds no gate. Within another round it does nothing.</summary>
    public static Round Begin()
    {
        Courier own = t_own ??= new Courier();
        if (own._isOnRound)
        {
            return default;
        }

        own._isOnRound = true;
        return new Round(own);
    }

    /// <summary>Takes over the claim of an inbox.</summary>
    public static void Accept(Inbox claimed)
    {
        if (t_own is { _isOnRound: true } own)
        {
            own._claimed.Enqueue(claimed);
        }
        else
        {
            claimed.LeaveToPool();
        }
    }

    private void Finish()
    {
        try
        {
            for (int made = 0; made < MaxDeliveries && _claimed.TryDequeue(out Inbox? next); made++)
            {
                next.TryDeliver();
            }
        }
        finally
        {
            _isOnRound = false;
            while (_claimed.TryDequeue(out Inbox? left))
            {
                left.LeaveToPool();
            }
        }
    }

    /// <summary>Disposing it delivers what was claimed since it began.</summary>
    internal readonly struct Round(Courier? courier) : IDisposable
    {
        public void Dispose() => courier?.Finish();
    }
}
