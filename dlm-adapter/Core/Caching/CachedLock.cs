using Cluster.Consensus;

namespace Cluster.Locks.Caching;

/// <summary>One lock of the lock space that serves one user after the other. Its <see cref="CacheTable"/> changes it.</summary>
public class CachedLock(CacheRequest request)
{
    private const int FirstBatch = 32;

    public string Resource { get; } = request.Resource;

    /// <summary>The mode that the master has granted, or is being converted down to.</summary>
    public LockMode Mode { get; internal set; } = request.Mode;

    /// <summary>The mode that its present or last user asked for.</summary>
    public LockMode UsedMode { get; internal set; } = request.Mode;

    /// <summary>The range that was granted. The shell sets it at the grant if that is more than was asked for.</summary>
    public (ulong First, ulong Last) Range { get; set; } = (request.First, request.Last);

    /// <summary>It goes back to the master after its present user.</summary>
    public bool IsWanted { get; internal set; }

    /// <summary>
    /// How many tokens to reserve before the next user; 0 if none are needed. Grows with use, so few are wasted.
    /// </summary>
    public int TokensToReserve => LockCompatibility.IsExclusive(Mode) && TokensLeft == 0 ? NextBatch : 0;

    internal object? Terms { get; } = request.Terms;

    internal FencingToken NextToken { get; set; }

    internal int TokensLeft { get; set; }

    internal int NextBatch { get; set; } = FirstBatch;

    internal MonotonicTime IdleSince { get; set; }

    /// <summary>Its place among the unused locks, from its first release on.</summary>
    internal LinkedListNode<CachedLock>? Place { get; set; }

    internal bool IsIdle => Place?.List is not null;

    internal bool IsIndexed { get; set; }

    internal CachedLock? NextOnResource { get; set; }

    /// <summary>Takes back the newest token, that of the grant or of the present use, which no user has seen.</summary>
    public void ReturnToken(FencingToken unseen)
    {
        if (LockCompatibility.IsExclusive(Mode))
        {
            (NextToken, TokensLeft) = (unseen, TokensLeft + 1);
        }
    }
}
