using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <content>The calls of this member's users.</content>
public sealed partial class LockSpaceCore
{
    /// <summary>How many bytes a value block has in this lock space.</summary>
    public int ValueBlockSize => _view.Options.ValueBlockSize;

    internal UseExchange Uses { get; }

    /// <summary>
    /// A user asks for a new lock. Its completion (<see cref="LockCompletion.Operation"/> 1) may be in <see cref="Effects"/> at
    /// once.
    /// </summary>
    /// <exception cref="ArgumentException">
    /// The mode is none of the six, the name is empty, the flags do not fit a new request, the terms are out of their bounds, or
    /// the parent is not held by this member or too deep in its tree.
    /// </exception>
    /// <exception cref="InvalidOperationException">The stay is over.</exception>
    /// <param name="resource">What to lock; with a parent the name below the parent's resource.</param>
    /// <param name="mode">The mode wanted.</param>
    /// <param name="flags">How to treat it.</param>
    /// <param name="now">The time.</param>
    /// <param name="terms">Its range, and what happens when it is part of a deadlock.</param>
    /// <param name="parent">A lock that this member's user holds: the new one becomes its sub-lock.</param>
    public LockId Request(
        ResourceName resource,
        LockMode mode,
        LockFlags flags,
        MonotonicTime now,
        in WaitTerms terms = default,
        LockId parent = default)
    {
        if (State == LockSpaceState.Ended)
        {
            throw new InvalidOperationException(
                $"a lock on {resource} was requested, but this membership of the lock space has ended ({EndReason}); join again");
        }

        if (resource == default)
        {
            throw new ArgumentException("a lock was requested without a resource name", nameof(resource));
        }

        if (!LockFlagRules.FitRequest(mode, flags) || !Requester.IsCarried(flags))
        {
            throw new ArgumentException($"a new lock in mode {mode} cannot be requested with the flags {flags}", nameof(flags));
        }

        if (terms.Range is { } range && range.FindFaultOfRequest(flags) is { } fault)
        {
            throw new ArgumentException(fault);
        }

        terms.Check();
        Enter(now);
        return _requester.Request(resource, mode, flags, terms, parent);
    }

    /// <summary>
    /// A user asks for another mode of a granted lock. Completes like a request, with the next <see
    /// cref="LockCompletion.Operation"/>; until then rely only on <see cref="LockCompatibility.WhileConverting"/> (with <see
    /// cref="LockFlags.ConvDeadlk"/>: on nothing; with an alternate mode: on what is left of both).
    /// </summary>
    /// <exception cref="ArgumentException">The terms are out of their bounds.</exception>
    /// <param name="id">The lock.</param>
    /// <param name="mode">The mode wanted.</param>
    /// <param name="flags">How to treat it.</param>
    /// <param name="now">The time.</param>
    /// <param name="terms">What happens when it is part of a deadlock; its owner is that of the lock.</param>
    /// <param name="value">What to leave in the value block: see <see cref="LockTable.Convert"/>.</param>
    public LockCallResult Convert(
        LockId id, LockMode mode, LockFlags flags, MonotonicTime now, in WaitTerms terms = default, ValueContents value = default)
    {
        terms.Check();
        Enter(now);
        return _requester.Convert(id, mode, flags, terms, value);
    }

    /// <summary>
    /// A user gives up a granted lock. Done for the user at once: no completion follows. Busy while an operation is under way,
    /// unless <see cref="LockFlags.ForceUnlock"/> gives that up too. HasSubLocks while there are any: they go first.
    /// </summary>
    /// <param name="id">The lock.</param>
    /// <param name="now">The time.</param>
    /// <param name="flags">As for <see cref="LockTable.Unlock"/>.</param>
    /// <param name="value">What to leave in the value block: see <see cref="LockTable.Unlock"/>.</param>
    public LockCallResult Unlock(
        LockId id, MonotonicTime now, LockFlags flags = LockFlags.None, ValueContents value = default)
    {
        Enter(now);
        return _requester.Unlock(id, flags, value);
    }

    /// <summary>
    /// A user no longer wants what it waits for. A new request completes as Canceled at once; a conversion completes as Canceled,
    /// or as Granted when that came first. Busy when nothing is under way.
    /// </summary>
    public LockCallResult Cancel(LockId id, MonotonicTime now)
    {
        Enter(now);
        return _requester.Cancel(id);
    }

    /// <summary>
    /// The value block as the holder of a lock knows it since its newest grant. None when that was asked for without <see
    /// cref="LockFlags.ValBlk"/>, or when there is no such lock.
    /// </summary>
    /// <param name="id">A lock of this member's.</param>
    /// <param name="isValid">False when the contents are not to be relied on.</param>
    public ValueContents ValueOf(LockId id, out bool isValid) => _requester.ValueOf(id, out isValid);

    /// <summary>The range of a lock of this member's: as granted, or as requested before that. Null for a plain lock.</summary>
    public RangeTerms? RangeOf(LockId id) => _requester.RangeOf(id);

    /// <summary>True when a request for this resource would go to another member, as far as is known here.</summary>
    public bool IsMasteredElsewhere(ResourceName resource) => _view.Policy == MasteringPolicy.LowestSlot
        ? _view.Server != Self
        : _routes.Find(resource) is { } route && route.Master != MemberId.None && route.Master != Self;

    /// <summary>
    /// True when this member masters the lock's resource and nobody else has or wants a lock on it, not even NL. Then it stays
    /// the master until the lock is given up.
    /// </summary>
    public bool TryKeepAlone(LockId id) => _table.IsAlone(id) && _requester.TryKeepTree(id);

    /// <summary>
    /// The shell has numbered its own users of a resource that this member masters, up to this token: those of all others count
    /// on from there.
    /// </summary>
    public void CountTokens(FencingToken last) => _master.CountTokens(last);

    /// <summary>Gives the answer that <see cref="Hosting.HostedLock.OnUseQuestion"/> has put off.</summary>
    internal void AnswerUse(UseQuestion question, LockUse use, MonotonicTime now)
    {
        Enter(now);
        Uses.Answer(question, use);
    }

    private static bool NamesObstacles(LockSpaceOptions options) =>
        options.NotifiesHolders && options.Abilities.HasFlag(Abilities.UseQuestions);
}
