using Cluster.Locks.Mastering;

namespace Cluster.Locks.Hosting;

/// <content>The users' calls: each passes the gate on its way to <see cref="UserLocks"/>.</content>
internal sealed partial class LockSpaceHost
{
    // The step under way releases a lone caller's lock at another master, and writes no value.
    private bool _isPlainUnlock;

    /// <summary>This member's locks, waiting requests and orphans. Read without the gate, so it may lag.</summary>
    public int LockCount => Users.Count;

    /// <summary>True when this member has no lock and masters none, so that leaving would rebuild nothing.</summary>
    /// <remarks>Read under the gate.</remarks>
    public bool IsUnused => LockCount == 0 && (IsEnded || Core.Counters.MasteredLocks == 0);

    /// <summary>
    /// True when the latest request took the short way. A hint, read without the gate: users of remote locks don't take the gate
    /// a second time just to try.
    /// </summary>
    public bool GrantsAtOnce { get; private set; }

    /// <summary>
    /// Takes a lock on a root the short way, without a report: the grant is in <see cref="HostedLock.Held"/>. After false nothing
    /// has happened; ask with <see cref="Request"/>. Called under the gate.
    /// </summary>
    public bool TryGrantAtOnce(HostedLock asked, ResourceName resource, LockMode mode, LockFlags flags, in WaitTerms terms)
    {
        bool isGranted = TryGrantUnrecorded(asked, resource, mode, flags, terms);
        Users.Counters.Requests += isGranted ? 1 : 0;
        return isGranted;
    }

    /// <summary>Asks for a new lock; the answer comes to <paramref name="asked"/>, perhaps before this returns.</summary>
    /// <param name="asked">The lock.</param>
    /// <param name="resource">What it is on; with a parent the name below the parent's resource.</param>
    /// <param name="mode">The mode wanted.</param>
    /// <param name="flags">How to treat it.</param>
    /// <param name="terms">What happens when it is part of a deadlock.</param>
    /// <param name="parent">The lock that it is to be a sub-lock of.</param>
    public void Request(
        HostedLock asked, ResourceName resource, LockMode mode, LockFlags flags, in WaitTerms terms, HostedLock? parent = null)
    {
        using Courier.Round round = BeginRound();
        lock (Gate)
        {
            Users.Counters.Requests++;
            if (IsEnded)
            {
                asked.OnLost(Loss.Reason!);
                return;
            }

            Observer?.OnRequest(resource);
            if (parent is null && TryGrantUnrecorded(asked, resource, mode, flags, terms))
            {
                asked.OnGranted(asked.Held!.Value);
                return;
            }

            Step(
                (Users, asked, resource, mode, flags, terms, parent),
                static (s, _) => s.Users.Request(s.asked, s.resource, s.mode, s.flags, s.terms, s.parent));
            if (IsEnded && asked.State == HostedLockState.New)
            {
                // This input found the end before the space knew of the lock, so the end has not told it.
                asked.OnLost(Loss.Reason!);
            }
        }
    }

    /// <summary>
    /// Asks for a new lock if it can be had without waiting, neither for another holder nor for another member; else the lock
    /// does not exist afterwards.
    /// </summary>
    public bool TryRequest(HostedLock asked, ResourceName resource, LockMode mode)
    {
        lock (Gate)
        {
            if (IsEnded || Core.IsMasteredElsewhere(resource))
            {
                return false;
            }

            Request(asked, resource, mode, LockFlags.NoQueue, default);
            if (asked.State == HostedLockState.Requesting)
            {
                Release(asked); // no lease, a recovery, or the directory was asked: its answer makes the next try succeed
            }

            return asked.State == HostedLockState.Held;
        }
    }

    /// <inheritdoc cref="LockSpaceCore.TryKeepAlone"/>
    public bool TryKeepAlone(HostedLock held)
    {
        lock (Gate)
        {
            RecordGrants();
            return !IsEnded && Core.TryKeepAlone(Users.IdOf(held));
        }
    }

    /// <inheritdoc cref="LockSpaceCore.CountTokens"/>
    public void CountTokens(FencingToken last)
    {
        lock (Gate)
        {
            RecordGrants();
            Core.CountTokens(last);
        }
    }

    /// <summary>
    /// Asks for another mode; the answer comes to the lock, perhaps before this returns. False, and no answer: the lock is not
    /// held, or something is in flight on it.
    /// </summary>
    public bool Convert(HostedLock held, LockMode mode, LockFlags flags, in WaitTerms terms, ValueContents value = default)
    {
        using Courier.Round round = BeginRound();
        lock (Gate)
        {
            if (held.State != HostedLockState.Held)
            {
                return false;
            }

            Users.Counters.Conversions++;
            if (IsEnded)
            {
                held.OnLost(Loss.Reason!);
                return true;
            }

            Step(
                (Users, held, mode, flags, terms, value),
                static (s, _) => s.Users.Convert(s.held, s.mode, s.flags, s.terms, s.value));
            return true;
        }
    }

    /// <summary>
    /// Asks to give up the conversion in flight; its answer says whether that was in time. Nothing when none is.
    /// </summary>
    public void Cancel(HostedLock held)
    {
        using Courier.Round round = BeginRound();
        lock (Gate)
        {
            if (held.State == HostedLockState.Converting)
            {
                Step((Users, held), static (s, _) => s.Users.Cancel(s.held));
            }
        }
    }

    /// <summary>
    /// Gives up whatever stands: a request in flight, a lock, a lock with a conversion in flight; and its sub-locks before.
    /// No report about any of them follows.
    /// </summary>
    /// <param name="held">The lock.</param>
    /// <param name="flags">
    /// What to do with the value block: <see cref="LockFlags.ValBlk"/>, <see cref="LockFlags.IvValBlk"/> or nothing.
    /// </param>
    /// <param name="value">With ValBlk: what to leave there.</param>
    public void Release(HostedLock held, LockFlags flags = LockFlags.None, ValueContents value = default)
    {
        using Courier.Round round = BeginRound();
        lock (Gate)
        {
            if (held.Exists && !Users.Unrecorded.TryRelease(held))
            {
                _isPlainUnlock = !_options.SharesLoop && !IsEnded && flags == LockFlags.None && held.Parent is null
                    && Users.Counters.Waiting == 0 && Core.IsMasteredElsewhere(held.Resource);
                Step((Users, held, flags, value), static (s, _) => s.Users.Release(s.held, s.flags, s.value));
                _isPlainUnlock = false;
                ReleaseIfEnded(held);
            }
        }
    }

    /// <inheritdoc cref="OrphanTable.Abandon"/>
    /// <returns>True when it became an orphan.</returns>
    public bool Abandon(HostedLock left, int formerProcess, Action<int>? charge)
    {
        lock (Gate)
        {
            bool outlives = Users.Orphans.OutlivesUser(left);
            Step(
                (Users.Orphans, left, formerProcess, charge),
                static (s, _) => s.Orphans.Abandon(s.left, s.formerProcess, s.charge));
            ReleaseIfEnded(left);
            return outlives && !IsEnded;
        }
    }

    // The member had ended before the step, or ended in it.
    private void ReleaseIfEnded(HostedLock held)
    {
        if (IsEnded)
        {
            Users.Release(held);
            _duties.LeaveIfUnused();
        }
    }

    private bool TryGrantUnrecorded(HostedLock asked, ResourceName resource, LockMode mode, LockFlags flags, in WaitTerms terms)
    {
        // The lease is asked last, at the moment of the grant (S2). That is the only clock reading on this path.
        GrantsAtOnce = _steps == 0 && Users.Unrecorded.CanGrant(resource, mode, flags, terms) && _lease.IsHeld;
        if (GrantsAtOnce)
        {
            Users.Unrecorded.Grant(asked, resource, mode, terms.Owner);
        }

        return GrantsAtOnce;
    }

    // Begun before the gate is taken, so that it ends after the gate is released.
    private Courier.Round BeginRound() => _inbox is null || Gate.IsHeldByCurrentThread ? default : Courier.Begin();
}
