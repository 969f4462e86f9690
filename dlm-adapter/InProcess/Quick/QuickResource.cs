using Cluster.Locks.Hosting;
using Cluster.Locks.Mastering;
using Cluster.Membership;

namespace Cluster.Locks.InProcess.Quick;

/// <summary>
/// One lock of the space that stands for all quick locks of this process on a resource. While it is open it is held in EX, and who comes and goes is
/// known only here. Once closed it lasts until the last of them has gone.
/// </summary>
internal sealed class QuickResource : HostedLock
{
    private readonly QuickLocks _owner;

    private long _holders;

    // The counter of the newest token, times two; odd once somebody has looked at it.
    private long _tokens;
    private Generation _generation;

    public QuickResource(QuickLocks owner, ResourceName name)
    {
        _owner = owner;
        Name = name;
        Place = new LinkedListNode<QuickResource>(this);
    }

    public ResourceName Name { get; }

    /// <summary>Among the open ones.</summary>
    public LinkedListNode<QuickResource> Place { get; }

    /// <summary>When to ask next whether anybody uses it.</summary>
    public Consensus.MonotonicTime LookAt { get; set; }

    public long Holders => Volatile.Read(ref _holders);

    public bool IsClosed => Holders < 0;

    /// <inheritdoc cref="QuickLocks.MayGrant"/>
    public bool MayBeUsed => _owner.MayGrant;

    /// <summary>The newest token that was given out.</summary>
    public FencingToken LastToken => FencingToken.Compose(_generation, (ulong)Volatile.Read(ref _tokens) >> 1);

    internal override bool AwaitsAnswers => false;

    /// <summary>It was granted; nobody else knows of it yet.</summary>
    public void Begin()
    {
        FencingToken first = Held!.Value.Token;
        _generation = first.Generation;
        _tokens = (long)first.Counter << 1;
    }

    /// <summary>One holder more; false when it is closed, the mode can't be had, or nothing may be granted.</summary>
    public bool TryEnter(LockMode mode)
    {
        long seen = Holders;
        while (seen >= 0 && HolderCounts.TryAdd(seen, mode, out long next))
        {
            long found = Interlocked.CompareExchange(ref _holders, next | HolderCounts.Used, seen);
            if (found == seen)
            {
                // Asked when nobody can come between any more: there is a moment at which the lock is held and the lease runs (S2).
                if (_owner.MayGrant)
                {
                    return true;
                }

                Leave(mode);
                return false;
            }

            seen = found;
        }

        return false;
    }

    /// <summary>A holder changes its mode. Once closed it can only go down.</summary>
    public bool TryChange(LockMode from, LockMode to)
    {
        bool isDown = LockCompatibility.Covers(from, to);
        long seen = Holders;
        while ((isDown || (seen >= 0 && _owner.MayGrant)) && HolderCounts.TryAdd(seen - HolderCounts.Unit(from), to, out long next))
        {
            long found = Interlocked.CompareExchange(ref _holders, next, seen);
            if (found == seen)
            {
                SettleIfClosed(seen);
                return true;
            }

            seen = found;
        }

        return false;
    }

    public void Leave(LockMode mode) => SettleIfClosed(Interlocked.Add(ref _holders, -HolderCounts.Unit(mode)));

    public void Close() => Interlocked.Or(ref _holders, HolderCounts.Closed);

    /// <summary>True when somebody came since this was last asked, or is there.</summary>
    public bool TakeUsed()
    {
        long before = Interlocked.And(ref _holders, ~HolderCounts.Used);
        return (before & HolderCounts.Used) != 0 || !HolderCounts.IsEmpty(before);
    }

    /// <summary>
    /// The counter of the token for who has just come. It is a new one when anybody has looked at the last: two who both looked never find the same
    /// unless they hold the resource together (S6).
    /// </summary>
    public ulong NextToken()
    {
        long seen = Volatile.Read(ref _tokens);
        while ((seen & 1) != 0)
        {
            long found = Interlocked.CompareExchange(ref _tokens, seen + 1, seen);
            seen = found == seen ? seen + 1 : found;
        }

        return (ulong)seen >> 1;
    }

    /// <summary>A holder looks at its token.</summary>
    public FencingToken Show(ulong token)
    {
        Interlocked.Or(ref _tokens, 1);
        return FencingToken.Compose(_generation, token);
    }

    protected internal override void OnGranted(LockGrant held)
    {
        // What was wanted of a closed one may have changed while it was on its way.
        if (IsClosed)
        {
            _owner.Settle(this);
        }
    }

    protected internal override void OnFailed(LockFailure failure, string text, LockGrant? held)
    {
        // Who asked looks at the state.
    }

    protected internal override void OnBlocking(LockMode mode) => _owner.GiveUp(this);

    protected internal override LockUse? OnUseQuestion(UseQuestion question)
    {
        _owner.GiveUp(this);
        return LockUse.InUse; // as far as it is still held
    }

    protected internal override bool IsLostOnlyWithSpace => true;

    protected internal override void OnLost(string reason) => _owner.Lose(this);

    private void SettleIfClosed(long holders)
    {
        if (holders < 0)
        {
            _owner.Settle(this);
        }
    }
}
