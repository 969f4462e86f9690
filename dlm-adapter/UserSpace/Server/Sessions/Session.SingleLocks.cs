using Cluster.Client;
using Cluster.Locks.Inspection;
using Cluster.Locks.UserSpace.Protocol;

namespace Cluster.Locks.UserSpace.Server;

/// <content>The loss or release of some of the locks, for a client whose unrelated locks share a session.</content>
internal sealed partial class Session
{
    private bool _hasLoggedRefusal;

    /// <summary>The locks and requests that an order selects by resource or alias; null if it is for the whole session.</summary>
    public SessionLock[]? LocksFor(LockQuestion order)
    {
        bool isNamed = Number == (order.Session ?? Number);
        if (isNamed && order.Name is null)
        {
            return null;
        }

        lock (Space.Gate)
        {
            return
            [
                .. _locks.Values.Where(each =>
                    (isNamed || each.Alias == order.Session) && (order.Name is null || each.Resource.Text == order.Name)),
            ];
        }
    }

    /// <summary>An operator's order for some locks. Null: the client can only be told of the session's end.</summary>
    /// <returns>How many of them are held.</returns>
    public int? TryEndLocks(LockQuestion order)
    {
        lock (Space.Gate)
        {
            if (_isEnded || _isHandedOver || _link is null || _unrepeated is not null || !Inquiries.Hello.TakesLockEnded
                || LocksFor(order) is not { } ended)
            {
                return null;
            }

            int held = ended.Count(IsHeld);
            if (order.Topic != LockTopic.EndSessions)
            {
                return held;
            }

            // Giving up a request may grant the next, so the client is told of all first.
            foreach (SessionLock each in ended)
            {
                each.NoteEnded();
                Send(new ServerMessage { LockEnded = new LockEnded { Lock = each.Number, Reason = "an operator has ended it" } });
            }

            foreach (SessionLock asked in Array.FindAll(ended, each => !IsHeld(each)))
            {
                HandleRelease(new ReleaseLock { Lock = asked.Number });
            }

            if (space.Settings.Holders.Action != LateHolder.Wait)
            {
                _ = EndUnlessReleasedAsync(ended, isOrdered: true);
            }

            return held;
        }
    }

    /// <summary>Logs only the first refused lock, because all of a million may be refused. Under the gate.</summary>
    public void LogRefusal(string reason)
    {
        if (!_hasLoggedRefusal)
        {
            _hasLoggedRefusal = true;
            ReplayLog.LockRefused(Space.Logger, Process.Id, Space.Core.Generation.Value, Space.Name, reason);
        }
    }

    /// <summary>A master has refused a replayed lock. False: the client can only be told of the session's end.</summary>
    public bool TryEndRefused(SessionLock refused, string reason)
    {
        lock (Space.Gate)
        {
            if (_isEnded || _isHandedOver || _isInDoubt || !Inquiries.Hello.TakesLockEnded || refused.SubLocks is { Count: > 0 })
            {
                return false;
            }

            if (Find(refused.Number) == refused)
            {
                EndRefused(refused, reason);
            }

            return true;
        }
    }

    /// <summary>Its process has given the session up, and uses only some of its locks. False: it must report again.</summary>
    public bool TryKeepOnly(HashSet<ulong> kept)
    {
        lock (Space.Gate)
        {
            if ((_link is not null && !_isEnded) || !_wasAttached || _isHandedOver || !HasTicket || Space.Loss.IsLost)
            {
                return false;
            }

            End("its client has given it up");
            foreach (SessionLock unused in _locks.Values)
            {
                if (!kept.Contains(unused.Number) && unused.SubLocks is not { Count: > 0 })
                {
                    Drop(unused);
                }
            }

            return true;
        }
    }

    // The client may have missed LockEnded. A refused lock has no token, also in the record that the next lockd restores.
    private void RepeatRefusal(ReplayedLock replayed, SessionLock known)
    {
        if (Inquiries.Hello.TakesLockEnded && replayed.Held is { Token: not 0 }
            && known.Held is { Mode: LockMode.NL, Token.Value: 0 })
        {
            EndRefused(known, $"the replayed lock on '{known.Resource}' was given away meanwhile");
        }
    }

    private void EndRefused(SessionLock refused, string reason)
    {
        refused.NoteEnded();
        Send(new ServerMessage { LockEnded = new LockEnded { Lock = refused.Number, Reason = reason } });
        if (space.Settings.Holders.Action != LateHolder.Wait)
        {
            _ = EndUnlessReleasedAsync([refused], isOrdered: false);
        }
    }

    // The policy for late holders applies to a process, and so to all of its locks.
    private async Task EndUnlessReleasedAsync(SessionLock[] ended, bool isOrdered)
    {
        await Ending.WaitAsync(space.Settings.Holders.Timeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!_isHandedOver && Array.Exists(ended, each => Find(each.Number) == each))
        {
            End(isOrdered ? "it has kept a lock that an operator had ended" : "it has kept a lock that was given away");
            Evict(isOrdered);
        }
    }
}
