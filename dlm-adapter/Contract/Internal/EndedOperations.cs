using Cluster.Threading;

namespace Cluster.Locks.Contract;

/// <summary>
/// Operations that ended together. A thread of the pool lets their users go on one after the other, which costs far less than an item of the pool for
/// each. Whoever of them keeps it busy holds up nobody: before each the pool is asked for one more thread for the rest, unless it has been.
/// </summary>
internal sealed class EndedOperations(LockOperation[] ended) : IThreadPoolWorkItem
{
    private int _next;
    private int _isOffered;

    public void Offer()
    {
        if (Interlocked.Exchange(ref _isOffered, 1) == 0)
        {
            Lanes.Callers.Queue(this);
        }
    }

    void IThreadPoolWorkItem.Execute()
    {
        Volatile.Write(ref _isOffered, 0);
        for (int next = Take(); next < ended.Length; next = Take())
        {
            if (next + 1 < ended.Length)
            {
                Offer();
            }

            ended[next].TellUser();
        }
    }

    private int Take() => Interlocked.Increment(ref _next) - 1;
}
