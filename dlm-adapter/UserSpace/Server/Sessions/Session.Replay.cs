using Cluster.Locks.Hosting;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Membership;

namespace Cluster.Locks.UserSpace.Server;

/// <content>
/// A client's account of its locks, after a break. If the session was here all along or is restored, its own record counts,
/// and the account shows which messages were lost. If a former lockd has left no record, the account is all there is.
/// </content>
internal sealed partial class Session
{
    private ulong _topPlace;

    // Until the first recovery, if locks were restored.
    private Task? _mastered;

    /// <summary>Takes a replay and attaches its link. Null, or why not.</summary>
    /// <exception cref="InvalidDataException">The replay breaks the protocol.</exception>
    public async Task<Refused?> ReplayAsync(IClientLink link, List<ReplayedLock> account)
    {
        ReplayedLock[] restored = _wasAttached ? [] : [.. account.Where(each => each.Held is not null)];
        HolderTicket? ticket = null;
        if (restored.Length > 0 && Replay!.RefusalOf(Former!.Member, _topPlace, restored) is { } reason)
        {
            return Final(reason);
        }

        if (restored.Length > 0 || _isInDoubt)
        {
            ticket = Holders.Take(Client.Holder, isRecorded: Record is not null);
            if (await ticket.Registration.ConfigureAwait(false) is { } problem)
            {
                Holders.Return(ticket);
                return new Refused { Reason = problem };
            }
        }

        List<TakeLock> requests;
        lock (Space.Gate) // The first recovery must find all of the locks and their conversions, or none.
        {
            (_ticket, _wasUsed) = (_isInDoubt ? _ticket : ticket ?? _ticket, true);
            string? refusal = _isEnded ? null : _wasAttached ? ReleaseUnlisted(account) : Restore(restored);
            if (refusal is not null || _isEnded)
            {
                if (_isInDoubt)
                {
                    Holders.Return(ticket!);
                }

                return _isHandedOver ? new Refused { Reason = SessionReplay.Restarts } : Final(refusal ?? EndReason!);
            }

            if (_isInDoubt)
            {
                EndDoubt(account, ticket!);
            }

            bool isSameSession = _wasAttached;
            Record?.NoteReplay(this);
            Attach(link);
            Send(new ServerMessage { Replayed = new Replayed() });
            Send(new ServerMessage { Draining = new Draining { IsOn = _isAsked } });
            requests = [.. account.Select(each => each.Take).Where(take => !_locks.ContainsKey(take.Lock))];
            CatchUp(account, isSameSession);
            _unasked?.ForEach(Send);
            _unasked = null;
        }

        Links!.NoteResumed();
        foreach (TakeLock request in requests)
        {
            await TakeAsync(request).ConfigureAwait(false);
        }

        return null;
    }

    // As the two below: under the gate. Releases what the client has released in messages that were lost.
    private string? ReleaseUnlisted(List<ReplayedLock> account)
    {
        if (account.Find(each => each.Held is not null && !_locks.ContainsKey(each.Take.Lock)) is { } unknown)
        {
            return $"this session holds no lock {unknown.Take.Lock}";
        }

        HashSet<ulong> listed = [.. account.Select(each => each.Take.Lock)];
        foreach ((ulong number, SessionLock released) in _locks.Where(each => !listed.Contains(each.Key)).ToArray())
        {
            // The lost release may have carried a value, or have given up an adoption, which leaves the orphan.
            LockFlags flags = released is { IsAdoption: true, Operations: 1 } ? LockFlags.Persistent : LockFlags.IvValBlk;
            HandleRelease(new ReleaseLock { Lock = number, Flags = (uint)flags });
        }

        return null;
    }

    private string? Restore(ReplayedLock[] restored)
    {
        if (restored.Length > 0 && !Space.Replay.TakesReplays)
        {
            return $"lock space '{Space.Name}' has recovered without these locks";
        }

        foreach (ReplayedLock each in restored)
        {
            TakeLock take = each.Take.Clone();
            take.Range = each.Held.Range;
            bool isPersistent = ((LockFlags)take.Flags & (LockFlags.Persistent | LockFlags.Orphan)) != 0;
            (take.Mode, take.Flags) = (each.Held.Mode, (uint)(isPersistent ? LockFlags.Persistent : LockFlags.None));
            HandleTake(take, isReplay: true);
            if (!_locks.TryGetValue(take.Lock, out SessionLock? added) || added.State != HostedLockState.Requesting)
            {
                // Nothing of a refused replay stays here: the former member's registration protects all of it.
                string reason = limits.RefusalOfLock(client, isAdoption: false, isReplay: true)
                    ?? $"lock {take.Lock} is not valid";
                ReleaseUnlisted([]);
                return reason;
            }

            added.Operations = each.Operations - (each.Convert is null ? 0u : 1u);
            Space.Replay.Restore(added, each.Held.ToGrant(), each.Held.ValueSequence, new MemberId(Former!.Member));
            Record?.Write(added, each.Operations, each.Convert);
            _mastered = Replay!.Recovered;
        }

        return null;
    }

    private void CatchUp(List<ReplayedLock> account, bool isSameSession)
    {
        // All lost answers first: an operation may cause further answers, and none may be sent twice.
        List<(ReplayedLock Replayed, SessionLock Known)> converting = [];
        foreach (ReplayedLock each in account)
        {
            if (_locks.TryGetValue(each.Take.Lock, out SessionLock? known))
            {
                RepeatRefusal(each, known);
                bool awaitsAnswer = each.Held is null || each.Convert is not null;
                known.SendAgain(withAnswer: awaitsAnswer && known.Operations == each.Operations);
                if (each.Convert is not null)
                {
                    converting.Add((each, known));
                }
            }
        }

        foreach ((ReplayedLock each, SessionLock known) in converting)
        {
            if (known.Operations != each.Operations)
            {
                HandleConvert(each.Convert);
            }

            if (!isSameSession)
            {
                Space.Replay.RestoreConversion(known, new MemberId(Former!.Member));
            }

            if (each.IsCanceled)
            {
                Space.Cancel(known);
            }
        }
    }

    // A value that is written before its lock has a master is lost, and the value block is not valid afterwards.
    private bool MustAwaitMaster(ClientMessage message) =>
        _mastered is { IsCompleted: false }
        && (message.ReleaseLock?.Lock ?? message.ConvertLock?.Lock) is { } number
        && _locks.GetValueOrDefault(number)?.Held is { Value.IsNone: false };

    private async ValueTask<bool> HandleWithMasterAsync(ClientMessage message)
    {
        await Task.WhenAny(_mastered!, Ending).ConfigureAwait(false);
        return Handle(message);
    }
}
