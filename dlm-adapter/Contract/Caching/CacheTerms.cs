using Cluster.Locks.Caching;

namespace Cluster.Locks.Contract;

/// <summary>What the options of a request mean to a cache.</summary>
internal sealed class CacheTerms
{
    // They concern the wait alone, so they make no difference to a lock that is held.
    private const LockFlags OfWaiting = LockFlags.NoQueue | LockFlags.NoQueueBast | LockFlags.NoOrder | LockFlags.HeadQue;

    private static readonly LockRequestOptions Plain = new();

    /// <exception cref="ArgumentException">An option is out of its bounds.</exception>
    public CacheTerms(LockRequestOptions options)
    {
        options.Check();
        Options = options;
        LockRequestOptions lasting = options with
        {
            Flags = options.Flags & ~OfWaiting,
            Timeout = null,
            DeadlockPriority = 0,
            DeadlockInterval = null,
            OnBlocking = null,
            Range = null,
            Grow = false,
        };

        // Any option that is not named here keeps a request away from the cache.
        bool isKnown = Plain == lasting with
        {
            Flags = lasting.Flags & ~LockFlags.ValBlk,
            Owner = null,
            OnGlimpse = null,
            NoNoticeTimeout = false,
        };

        // A range lock serves no plain request, however far it has grown: it cannot be converted to use the value block.
        Key = !isKnown ? null
            : options.Range is not null ? lasting with { Range = LockRange.Whole }
            : lasting == Plain ? Plain
            : lasting;
    }

    public static CacheTerms Default { get; } = new(Plain);

    public LockRequestOptions Options { get; }

    /// <summary>What a lock must share with a request to serve it; null if the request is not for the cache.</summary>
    public object? Key { get; }

    public CacheRequest ToRequest(string resource, LockMode mode)
    {
        (ulong first, ulong last) = Options.Range ?? LockRange.Whole;
        return new(resource, mode, Key, (Options.Flags & LockFlags.ValBlk) != 0, first, last) { IsExact = !Options.Grow };
    }
}
