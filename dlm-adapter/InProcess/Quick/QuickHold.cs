using Cluster.Locks.Contract;

namespace Cluster.Locks.InProcess.Quick;

/// <summary>
/// What a <see cref="QuickLock"/> points to. Used again and again: whoever has a lock knows its number, and one that was given up is known by an old one.
/// </summary>
internal sealed class QuickHold
{
    private const int MostFree = 64;
    private const long Step = 2;
    private const long Changing = 1;

    // The thread's free ones, each of which knows how many there are with it.
    [ThreadStatic]
    private static QuickHold? t_free;

    private QuickHold? _nextFree;
    private int _free;
    private long _number;
    private ulong _token;

    public LockMode Mode { get; private set; }

    /// <summary>Null while it is free.</summary>
    public QuickResource? Resource { get; private set; }

    public static QuickLock Take(QuickResource resource, LockMode mode)
    {
        QuickHold taken = t_free ?? new QuickHold();
        t_free = taken._nextFree;
        taken.Resource = resource;
        taken.Mode = mode;
        taken._token = resource.NextToken();
        return new QuickLock(taken, taken._number);
    }

    public bool Is(long number) => (Volatile.Read(ref _number) & ~Changing) == number;

    public FencingToken GetToken(long number)
    {
        FencingToken token = Resource?.Show(_token) ?? default;

        // Or arm64 may read the number first, and then the token of this object's next lock.
        Volatile.ReadBarrier();
        return Is(number) ? token : throw Released();
    }

    public void Release(long number)
    {
        Begin(number, number + Step);
        QuickResource resource = Resource!;
        Resource = null;
        resource.Leave(Mode);
        int free = t_free is { } next ? next._free + 1 : 1;
        if (free <= MostFree)
        {
            _free = free;
            _nextFree = t_free;
            t_free = this;
        }
    }

    public bool TryConvert(long number, LockMode mode)
    {
        Begin(number, number | Changing);
        bool isGranted = Resource!.TryChange(Mode, mode);
        if (isGranted)
        {
            Mode = mode;
            _token = Resource.NextToken();
        }

        Volatile.Write(ref _number, number);
        return isGranted;
    }

    public static LockReleasedException Released() => new("this quick lock was released before, or never taken; take a new one");

    private void Begin(long number, long next)
    {
        long found = Interlocked.CompareExchange(ref _number, next, number);
        if (found == (number | Changing))
        {
            throw new LockBusyException("a conversion of this quick lock is in progress on another thread; wait for it");
        }

        if (found != number)
        {
            throw Released();
        }
    }
}
