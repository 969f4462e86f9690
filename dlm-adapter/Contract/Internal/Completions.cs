using Cluster.Threading;

namespace Cluster.Locks.Contract;

/// <summary>
/// Operations that ended while messages were being read: their users go on when all of that is done, never on a thread that holds a gate. If it is only
/// one, he goes on at once, on the thread that has read the answer.
/// </summary>
internal static class Completions
{
    [ThreadStatic]
    private static List<LockOperation>? t_ended;

    [ThreadStatic]
    private static bool t_isKeeping;

    /// <summary>From here on what ends on this thread is kept until <see cref="Take"/>.</summary>
    public static void Keep() => t_isKeeping = true;

    /// <summary>The only one that ended; null when there was none, or when there were several: then the pool has them.</summary>
    public static LockOperation? Take()
    {
        t_isKeeping = false;
        if (t_ended is not { Count: > 0 } ended)
        {
            return null;
        }

        LockOperation? only = ended.Count == 1 ? ended[0] : null;
        if (only is null)
        {
            new EndedOperations([.. ended]).Offer();
        }

        ended.Clear();
        return only;
    }

    /// <summary>Like <see cref="Take"/>, for a caller that decides where each user goes on.</summary>
    public static void TakeEach<T>(T state, Action<T, IThreadPoolWorkItem> queue)
    {
        t_isKeeping = false;
        if (t_ended is { Count: > 0 } ended)
        {
            foreach (LockOperation each in ended)
            {
                queue(state, each);
            }

            ended.Clear();
        }
    }

    /// <summary>An operation that somebody waits for has ended.</summary>
    public static void Add(LockOperation ended)
    {
        if (t_isKeeping)
        {
            (t_ended ??= []).Add(ended);
        }
        else
        {
            Lanes.Callers.Queue(ended);
        }
    }
}
