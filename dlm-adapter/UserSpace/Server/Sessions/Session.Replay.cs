using Cluster.Locks.Hosting;
using Cluster.Locks.Mastering;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Membership;

namespace Cluster.Locks.UserSpace.Server;

/// <content>
/// A client's account of its locks, after a break. If the session was here all along or is restored, its own record counts,
/// and the account shows which messages were lost. If a former lockd has left no record, the account is all there is.
/// </content>
internal sealed partial class Session
{
    // Until the first recovery, if locks were restored.
    private Task? _mastered;

    // The locks whose lost messages are yet to be repeated. For them the link still counts as broken. Under the gate.
    private HashSet<ulong>? _unrepeated;

    /// <summary>Takes a replay and attaches its link. Null, or why not.</summary>
    /// <exception cref="InvalidDataException">The replay breaks the protocol.</exception>
    public async Task<Refused?> ReplayAsync(IClientLink link, List<ReplayedLock> account)
    {
        if (account.Count + Locks > LockSpaceHost.SliceSize)
        {
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding); // The loop must not wait for this.
        }

        ReplayedLock[] restored = _wasAttached ? [] : [.. account.Where(each => each.Held is not null)];
        HolderTicket? ticket = null;
        if (restored.Length > 0 && Replay!.RefusalOf(Former!.Member, TopPlace, restored) is { } reason)
        {
            return Final(reason);
        }

        if (restored.Length > 0 || _isInDoubt)
        {
            ticket = await Holders.TakeAsync(Client.Holder, isRecorded: Record is not null).ConfigureAwait(false);
            if (ticket.Problem is { } problem)
            {
                Holders.Return(ticket);
                return new Refused { Reason = problem };
            }
        }

        // No message of the client is read meanwhile, so the session gets no new lock, and these need no gate.
        bool isSameSession = _wasAttached;
        HashSet<ulong> listed = [.. account.Select(each => each.Take.Lock)];
        SessionLock[] unlisted = [.. _locks.Where(each => !listed.Contains(each.Number))];
        ReplayedLock? unknown = account.Find(each => each.Held is not null && !_locks.ContainsKey(each.Take.Lock));
        string? refusal = isSameSession && unknown is not null ? $"this session holds no lock {unknown.Take.Lock}" : null;
        List<TakeLock> requests = [];
        Refused? refused = null;
        IEnumerable<int> walk = refusal is null
            ? UntilEnded(unlisted, ReleaseUnlisted).Concat(_isInDoubt ? UntilEnded(account, ResolveDoubt) : []).Concat(Answer())
            : Answer();

        // The first recovery must find all restored locks and their conversions, or none, so that walk never pauses.
        using IEnumerator<int> steps = walk.Where(_ => restored.Length == 0).GetEnumerator();
        await Space.GateQueue.WalkAsync(steps).ConfigureAwait(false);
        if (refused is not null)
        {
            return refused;
        }

        Links!.NoteResumed();
        foreach (TakeLock request in requests)
        {
            await TakeAsync(request).ConfigureAwait(false);
        }

        return null;

        IEnumerable<int> Answer()
        {
            (_ticket, _wasUsed) = (_isInDoubt ? _ticket : ticket ?? _ticket, true);
            refused = Admit(link, ticket, _isEnded ? null : refusal ?? Restore(restored));
            if (refused is null)
            {
                foreach (int step in CatchUp(account, listed, requests, isSameSession))
                {
                    yield return step;
                }
            }
        }
    }

    private IEnumerable<int> UntilEnded<T>(IEnumerable<T> entries, Action<T> visit) =>
        WorkSlice.Each(entries.TakeWhile(_ => !_isEnded), visit);

    // As the four below: under the gate.
    private Refused? Admit(IClientLink link, HolderTicket? ticket, string? refusal)
    {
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
            EndDoubt(ticket!);
        }

        Record?.NoteReplay(this);
        Attach(link);
        Send(new ServerMessage { Replayed = new Replayed() });
        Send(new ServerMessage { Draining = new Draining { IsOn = _isAsked } });
        return null;
    }

    // The client's release was lost. It may have carried a value, or have given up an adoption, which leaves the orphan.
    private void ReleaseUnlisted(SessionLock released)
    {
        LockFlags flags = released is { IsAdoption: true, Operations: 1 } ? LockFlags.Persistent : LockFlags.IvValBlk;
        HandleRelease(new ReleaseLock { Lock = released.Number, Flags = (uint)flags });
    }

    private string? Restore(ReplayedLock[] restored)
    {
        if (restored.Length > 0 && Replay!.RefusalNow(Former!.Member) is { } refusal)
        {
            return refusal;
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
                Array.ForEach([.. _locks], ReleaseUnlisted);
                return reason;
            }

            added.Operations = each.Operations - (each.Convert is null ? 0u : 1u);
            Space.Replay.Restore(added, each.Held.ToGrant(), each.Held.ValueSequence, new MemberId(Former!.Member));
            Record?.Write(added, each.Operations, each.Convert);
            _mastered = Replay!.Recovered;
        }

        return null;
    }

    private IEnumerable<int> CatchUp(
        List<ReplayedLock> account, HashSet<ulong> unrepeated, List<TakeLock> requests, bool isSameSession)
    {
        // All lost answers first: an operation may cause further answers, and none may be sent twice.
        List<(ReplayedLock Replayed, SessionLock Known)> converting = [];
        List<ServerMessage> unasked = _unasked ??= [];
        _unrepeated = unrepeated;
        foreach (int step in UntilEnded(account, RepeatAnswers))
        {
            yield return step;
        }

        _unrepeated = null;
        _unasked = null;
        foreach (int step in UntilEnded(converting, each => RepeatConversion(each.Replayed, each.Known, isSameSession)))
        {
            yield return step;
        }

        unasked.ForEach(Send);

        void RepeatAnswers(ReplayedLock each)
        {
            unrepeated.Remove(each.Take.Lock);
            if (!_locks.TryGetValue(each.Take.Lock, out SessionLock? known))
            {
                requests.Add(each.Take);
                return;
            }

            RepeatRefusal(each, known);
            bool awaitsAnswer = each.Held is null || each.Convert is not null;
            known.SendAgain(withAnswer: awaitsAnswer && known.Operations == each.Operations);
            if (each.Convert is not null)
            {
                converting.Add((each, known));
            }
        }
    }

    private void RepeatConversion(ReplayedLock replayed, SessionLock known, bool isSameSession)
    {
        if (known.Operations != replayed.Operations)
        {
            HandleConvert(replayed.Convert);
        }

        if (!isSameSession)
        {
            Space.Replay.RestoreConversion(known, new MemberId(Former!.Member));
        }

        if (replayed.IsCanceled)
        {
            Space.Cancel(known);
        }
    }

    // Only messages about a lock look at the set, and those are sent under the gate.
    private bool AwaitsRepeat(ServerMessage message)
    {
        ulong? about = message.AskValue is { } asked
            ? Math.Max(asked.Lock, asked.Obstacle)
            : message.Granted?.Lock ?? message.Failed?.Lock ?? message.Blocking?.Lock ?? message.LockEnded?.Lock;
        return about is not null && _unrepeated?.Contains(about.Value) == true;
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
