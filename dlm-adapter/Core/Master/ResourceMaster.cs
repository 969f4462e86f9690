using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// This member as master: operations go into its table, and what that decides goes to the holders. What may not be served now (no
/// lease, no recovered generation) is kept in order and served later; so is what is asked of its share of the directory.
/// </summary>
internal sealed class ResourceMaster(
    LockSpaceView view,
    LockTable table,
    ReliableChannel channel,
    ResourceDirectory directory,
    AnswerReceiver answers,
    EarlyService early,
    TreeUsage usage)
{
    private readonly Queue<(MemberId From, LockMessageBody Body)> _deferred = new();
    private TreeMover _mover = null!;
    private IEnumerator<int>? _endOfPass;
    private bool _passDue;

    // None of the deferred operations is one that could be served early.
    private bool _isSifted;
    private bool _draining;

    // While the one that is refused for it is told.
    private IReadOnlyList<WaitEdge>? _breaking;

    public int DeferredCount => _deferred.Count;

    private WithheldOperations Withheld => field ??= new WithheldOperations(table);

    /// <summary>Whether no master grants in this tree, because an unfenced member may hold unknown locks in it.</summary>
    public bool Withholds(ResourceName root) => table.Withholds(root);

    /// <summary>Called once, before any input: a move is served in order with all other operations, and makes new ones.</summary>
    public void Connect(TreeMover mover) => _mover = mover;

    /// <summary>Lookups and moves count only in their own generation, and what departed members asked is void.</summary>
    public void BeginGeneration()
    {
        Withheld.ReturnTo(_deferred);
        for (int left = _deferred.Count; left > 0; left--)
        {
            (MemberId from, LockMessageBody body) = _deferred.Dequeue();
            bool concernsDirectory = body is LockMessageBody.Lookup or LockMessageBody.Paused or LockMessageBody.TakeOver;
            if (view.IsMember(from) && !concernsDirectory)
            {
                _deferred.Enqueue((from, body));
            }
        }

        _isSifted = false;
        early.BeginGeneration(isAble: directory.IsKept && !_passDue && !_deferred.Any(each => each.From == view.Self));
    }

    public void DropDeferredOf(MemberId[] departed)
    {
        (MemberId From, LockMessageBody Body)[] others = [.. _deferred.Where(each => !departed.Contains(each.From))];
        _deferred.Clear();
        Array.ForEach(others, _deferred.Enqueue);
    }

    /// <summary>Grants what the recovery has set free, at once or with the next lease.</summary>
    public void GrantAfterRecovery()
    {
        _passDue = true;
        if (view.HoldsLease(view.Now))
        {
            ServeDeferred();
        }
    }

    public void Tick() => TryEndPass();

    /// <summary>True once the last recovery's marks are cleared. The next would take a marked queue for an adopted one.</summary>
    public bool TryEndPass() => view.Slice.TryFinish(ref _endOfPass);

    public void Clear()
    {
        _deferred.Clear();
        table.DropAll();
    }

    /// <summary>Gives an operation of this member to a master or directory member, which may be this one.</summary>
    public void Submit(MemberId to, LockMessageBody body)
    {
        if (to == view.Self)
        {
            ServeOrDefer(to, body);
        }
        else
        {
            channel.Send(to, body);
        }
    }

    public void ServeOrDefer(MemberId from, LockMessageBody body)
    {
        bool hasLease = view.HoldsLease(view.Now);
        if (hasLease && (view.IsServing || early.Serves(from, body)))
        {
            Serve(from, body);
        }
        else
        {
            _deferred.Enqueue((from, body));
            _isSifted &= hasLease;
        }
    }

    /// <summary>During a recovery: serves the deferred operations that need not wait for its end, before any newer one.</summary>
    public void ServeEarly()
    {
        if (_isSifted || !early.ServesAll || !view.HoldsLease(view.Now))
        {
            return;
        }

        _isSifted = true;
        for (int left = _deferred.Count; left > 0; left--)
        {
            (MemberId from, LockMessageBody body) = _deferred.Dequeue();
            ServeOrDefer(from, body);
        }
    }

    public void ServeDeferred()
    {
        if (_passDue)
        {
            _passDue = false;
            table.PassContended();
            _endOfPass = view.Slice.Walk(() => table.RootCount, table.EndPassAt).GetEnumerator();
            Tick();
            DrainTable();
        }

        while (_deferred.TryDequeue(out (MemberId From, LockMessageBody Body) deferred))
        {
            Serve(deferred.From, deferred.Body);
        }
    }

    /// <summary>Serves the request or conversion of one of this member's users, while this member may serve.</summary>
    public void ServeOwn(LocalLock asking)
    {
        usage.CountOwnUse(asking.Route.Name);
        if (asking.IsHeld)
        {
            ValueContents written = asking.Value?.Writing ?? default;
            table.Convert(new LockId(view.Self, asking.Number), asking.Requested, asking.Flags, asking.Operation, written.Span);
            DrainTable();
        }
        else
        {
            ServeRequest(view.Self, asking.ToRequest());
        }
    }

    /// <summary>The directory has made this member the master. False when the resource came as a tree that moved here.</summary>
    public bool TryAddResource(ResourceName resource, ulong tokenFloor)
    {
        table.RaiseTokenCounter(tokenFloor);
        if (_mover.TryTakeTree(resource))
        {
            return false;
        }

        table.AddResource(resource);
        _isSifted &= view.IsRecovered; // Another member's request may have overtaken the directory's answer.
        DrainTable();
        return true;
    }

    /// <summary>Counts a use by this member that never reached the table.</summary>
    public void CountOwnUse(ResourceName root) => usage.CountOwnUse(root);

    /// <inheritdoc cref="LockSpaceCore.CountTokens"/>
    public void CountTokens(FencingToken last)
    {
        if (last.Generation == table.Generation)
        {
            table.RaiseTokenCounter(last.Counter);
        }
    }

    /// <summary>Ends the last wait of a cycle. False when that operation does not wait here.</summary>
    public bool TryBreakDeadlock(IReadOnlyList<WaitEdge> cycle)
    {
        if (table.Withholds(cycle[^1].Waiter)
            || table.BreakDeadlock(cycle[^1].Waiter, cycle[^1].Operation) != LockCallResult.Accepted)
        {
            return false;
        }

        _breaking = cycle;
        if (Mutants.IsOn(view.Mutations, LockSpaceMutations.HideCycles))
        {
            _breaking = null;
        }

        DrainTable();
        _breaking = null;
        return true;
    }

    /// <summary>
    /// What the table decided goes to the holders. A completion for a lock that is gone makes its holder unlock it again, here
    /// and now when the holder is this member: that only adds to the lists being walked.
    /// </summary>
    public void DrainTable()
    {
        if (_draining)
        {
            return;
        }

        _draining = true;
        for (int completed = 0, noticed = 0; completed < table.Completions.Count || noticed < table.Notices.Count;)
        {
            if (completed < table.Completions.Count)
            {
                LockCompletion completion = table.Completions[completed++];
                Complete(completion, ValueContents.Copy(table.ValueOf(completion)));
                continue;
            }

            BlockingNotice notice = table.Notices[noticed++];
            if (!view.Options.NotifiesHolders)
            {
                continue;
            }

            if (notice.Id.Owner == view.Self)
            {
                answers.OnBlocking(notice.Id.Number, notice.BlockedMode);
            }
            else
            {
                channel.Send(notice.Id.Owner, new LockMessageBody.Blocking(notice.Id.Number, notice.BlockedMode));
            }
        }

        table.Completions.Clear();
        table.Notices.Clear();
        _draining = false;
        _ = table.TryGetFirstIdle(out _, out _);
        if (table.EarliestIdle is { } since)
        {
            view.Arm(since + view.Options.IdleResource);
        }
    }

    private void Serve(MemberId from, LockMessageBody body)
    {
        if (table.IsWithheld is not null && Withheld.TryKeep(from, body))
        {
            return;
        }

        switch (body)
        {
            case LockMessageBody.Request request:
                ServeRequest(from, request);
                usage.CountRemoteUse(from, new LockId(from, request.Number));
                break;
            case LockMessageBody.Convert convert:
                usage.CountRemoteUse(from, new LockId(from, convert.Number));
                table.Convert(
                    new LockId(from, convert.Number), convert.Mode, convert.Flags, convert.Operation, convert.Value.Span);
                DrainTable();
                break;
            case LockMessageBody.Cancel cancel:
                table.Cancel(new LockId(from, cancel.Number), cancel.Operation);
                DrainTable();
                break;
            case LockMessageBody.Unlock unlock:
                ServeUnlock(new LockId(from, unlock.Number), unlock.Flags, unlock.Value);
                break;
            case LockMessageBody.Lookup lookup:
                directory.ServeLookup(from, lookup.Resource);
                break;
            case LockMessageBody.Paused paused:
                _mover.ServePaused(from, paused);
                break;
            case LockMessageBody.TakeOver taken:
                _mover.ServeTakeOver(from, taken);
                break;
            default:
                Invariant.Check(false, "only operations on the master and the directory are deferred");
                break;
        }
    }

    private void ServeRequest(MemberId from, LockMessageBody.Request request)
    {
        (ulong number, uint operation) = (request.Number, request.Operation);
        var id = new LockId(from, number);
        if (table.TryGetLock(id, out TableLockView known))
        {
            // Asked again after a recovery in which the holder could not know whether the request had arrived.
            if (known.State == TableLockState.Granted && known.Operation == operation)
            {
                CompleteAgain(id, known);
            }
        }
        else if (request.Parent != 0)
        {
            // When the parent is gone, so is the wish.
            var parent = new LockId(from, request.Parent);
            table.Request(request.Resource, id, request.Mode, request.Flags, operation, parent, range: request.Range);
            DrainTable();
        }
        else if (Masters(request.Resource) && !_mover.IsPausedFor(from, request.Resource))
        {
            table.Request(request.Resource, id, request.Mode, request.Flags, operation, range: request.Range);
            DrainTable();
        }
        else if (from == view.Self)
        {
            answers.OnNotMaster(from, request.Refusal());
        }
        else
        {
            channel.Send(from, request.Refusal());
        }
    }

    public bool Masters(ResourceName resource) =>
        view.Policy == MasteringPolicy.LowestSlot ? view.Server == view.Self : table.Contains(resource);

    // What is still below it was given up before it, and that is on its way.
    private void ServeUnlock(LockId id, LockFlags flags, ValueContents value)
    {
        if (table.Unlock(id, LockFlags.ForceUnlock | flags, value.Span) == LockCallResult.HasSubLocks)
        {
            table.UnlockSubLocks(id);
            table.Unlock(id, LockFlags.ForceUnlock | flags, value.Span);
        }

        DrainTable();
    }

    private void Complete(in LockCompletion completion, ValueContents value)
    {
        IReadOnlyList<WaitEdge>? deadlock = completion.Status == LockStatus.Deadlock ? _breaking : null;
        RangeTerms? range = completion.IsRange ? RangeOf(completion.Id) : null;
        IReadOnlyList<LockId>? obstacles = completion.Status == LockStatus.Again ? table.Obstacles?.Take(completion.Id) : null;
        if (completion.Id.Owner != view.Self)
        {
            channel.Send(
                completion.Id.Owner,
                new LockMessageBody.Completed(
                    completion.Id.Number,
                    completion.Operation,
                    completion.Status,
                    completion.Mode,
                    completion.Token,
                    completion.Demoted,
                    deadlock)
                {
                    Value = value,
                    ValueSequence = completion.ValueSequence,
                    ValueNotValid = completion.ValueNotValid,
                    Range = range,
                    Obstacles = obstacles,
                    IsEarly = !view.IsRecovered,
                });
        }
        else if (!answers.TryComplete(view.Self, view.LastCompleted, completion, value, deadlock, range, obstacles))
        {
            TakeBack(completion.Id.Number);
        }
    }

    // The holder that a test names may have departed: it stays known as long as its locks stay in the table.
    private RangeTerms? RangeOf(LockId id)
    {
        RangeTerms? range = table.RangeOf(id);
        return range?.Conflict is { } conflict ? range with { Conflict = WithNode(conflict) } : range;

        LockConflict WithNode(LockConflict found) =>
            found with { Node = view.FindOwner(found.Member)?.Node ?? default };
    }

    // A grant that its user on this member has given up.
    private void TakeBack(ulong number)
    {
        var body = new LockMessageBody.Unlock(number);
        if (_deferred.Count > 0)
        {
            // The user's own release may be among what is being caught up with, and it may have something for the value block.
            _deferred.Enqueue((view.Self, body));
        }
        else
        {
            ServeOrDefer(view.Self, body);
        }
    }

    // A member that asked before a recovery, and could not know whether it was heard, is answered once more.
    private void CompleteAgain(LockId id, in TableLockView known)
    {
        var completion = new LockCompletion(id, known.Operation, LockStatus.Granted, known.Granted, known.Token, known.Demoted)
        {
            IsRange = known.Range is not null,
        };
        if ((known.Attributes & LockAttributes.UsesValue) == 0)
        {
            Complete(completion, default);
            return;
        }

        Span<byte> contents = stackalloc byte[view.Options.ValueBlockSize];
        table.TryReadValue(id, contents, out ulong sequence, out bool isValid);
        Complete(completion with { ValueSequence = sequence, ValueNotValid = !isValid }, ValueContents.Copy(contents));
    }
}
