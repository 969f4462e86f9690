using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// Users' operations on their way to the master: at once when it is this member, else as messages. Asks the directory when the
/// master is not known.
/// </summary>
internal sealed class OperationSender(
    LockSpaceView view,
    LocalLocks locks,
    RouteCache routes,
    PendingWaits waits,
    ReliableChannel channel,
    ResourceDirectory directory,
    ResourceMaster ownMaster,
    EarlyService early,
    Canvass canvass,
    AnswerReceiver answers)
{
    private bool _lettingGo;

    /// <summary>False if the lock's operation is kept for <see cref="SendWhatWasKept"/>.</summary>
    public bool MaySend(LocalLock local) => view.IsServing || early.TryRoute(local);

    /// <summary>
    /// False while an operation in this tree would be kept back: the tree is withheld, paused or outside the summary.
    /// </summary>
    public bool IsOpen(Route route) => !ownMaster.Withholds(route.Name) && IsInSummary(route) && !route.IsPaused;

    /// <summary>Sends the operation under way to the master, or finds out first who that is.</summary>
    public void Ask(LocalLock asking)
    {
        if (asking is LocalRangeLock { IsHeld: false, SentOperation: 0 } && !view.Abilities.AllHave(Abilities.Ranges))
        {
            answers.Refuse(asking);
            return;
        }

        Route route = asking.Route;
        if (!IsOpen(route))
        {
            Keep(asking);
            return;
        }

        MemberId master = asking.MustRepeat ? asking.SentTo : FindMaster(route);
        if (master == MemberId.None)
        {
            route.Waiting.Add(asking.Number);
            if (!route.LookupUnderWay && (view.IsServing || canvass.Begin(route.Name)))
            {
                LookUp(route);
            }

            return;
        }

        if (master != view.Self && !_lettingGo && channel.TryHoldBack(master, asking.Number))
        {
            return;
        }

        asking.Repeats += asking.MustRepeat ? 1U : 0;
        asking.MustRepeat = false;
        asking.SentTo = master;
        asking.SentOperation = asking.Operation;
        if (master == view.Self && view.MayServe)
        {
            ownMaster.ServeOwn(asking);
            return;
        }

        LockMessageBody body = asking.IsHeld
            ? new LockMessageBody.Convert(asking.Number, asking.Operation, asking.Requested, asking.Flags)
            {
                Value = asking.Value?.Writing ?? default,
            }
            : asking.ToRequest();
        ownMaster.Submit(master, body);
    }

    /// <summary>False if the release waits for the end of a recovery or of a move.</summary>
    public bool TrySendRelease(LocalLock released)
    {
        if (released.Route.IsPaused)
        {
            // Not in the place of a conversion that it has kept back: it must follow the releases of its sub-locks.
            while (released.Route.Waiting.Remove(released.Number))
            {
                // A cancel has a place of its own.
            }

            released.Route.Waiting.Add(released.Number);
            return false;
        }

        if (!MaySend(released))
        {
            return false;
        }

        var body = new LockMessageBody.Unlock(released.Number)
        {
            Flags = released.Flags,
            Value = released.Value?.Writing ?? default,
        };
        routes.Unlink(released);
        ownMaster.Submit(released.SentTo, body);
        return true;
    }

    public void SendCancel(LocalLock canceled)
    {
        if (!MaySend(canceled))
        {
            return; // told when the recovery is over
        }

        if (canceled.Route.IsPaused)
        {
            canceled.Route.Waiting.Add(canceled.Number);
            return;
        }

        ownMaster.Submit(canceled.SentTo, new LockMessageBody.Cancel(canceled.Number, canceled.Operation));
    }

    /// <summary>Sends what has waited for a lookup or for the end of a move, in its order.</summary>
    public void SendWaiting(Route route)
    {
        ReadOnlySpan<ulong> waiting = route.Waiting is [ulong only] ? stackalloc[] { only } : route.Waiting.ToArray();
        route.Waiting.Clear();
        foreach (ulong number in waiting)
        {
            SendKept(number);
        }
    }

    /// <summary>
    /// After each phase of a recovery, as far as it may go: what was given up meanwhile, sub-locks before their parents; then
    /// what was asked, in the order in which the locks were first asked for.
    /// </summary>
    public void SendWhatWasKept()
    {
        foreach (ulong number in locks.KeptReleases.Reverse().ToArray())
        {
            SendKept(number);
        }

        foreach (ulong number in waits.Numbers())
        {
            SendKept(number);
        }
    }

    /// <summary>The peer has acknowledged messages: sends the operations that waited for room on its link.</summary>
    public void LetGo(PeerLink link)
    {
        _lettingGo = true;
        while ((view.IsServing || early.ServesAll) && channel.TryLetGo(link, out ulong number))
        {
            if (locks.TryGetValue(number, out LocalLock? local) && local.IsUnsent && MaySend(local))
            {
                Ask(local);
            }
        }

        _lettingGo = false;
    }

    /// <summary>Repeats requests that went to a member that is not their master, or that waited for a summary.</summary>
    public void AskAgain(ulong[] refused)
    {
        foreach (ulong number in refused)
        {
            if (locks.TryGetValue(number, out LocalLock? local) && local.IsUnsent && MaySend(local)
                && !local.Route.Waiting.Contains(number))
            {
                Ask(local);
            }
        }
    }

    /// <summary>The directory's answer.</summary>
    public void OnMasterIs(ResourceName resource, MemberId master, ulong tokenFloor)
    {
        // The table shares the route's copy of the name.
        Route? route = routes.Find(resource);
        if (TakesAnswer(route?.Name ?? resource, master, tokenFloor) && route is not null)
        {
            route.LookupUnderWay = false;
            Follow(route, master);
        }
    }

    /// <summary>A peer's answer to a canvass. After the recovery, the directory has been asked in the usual way.</summary>
    public void OnNameAnswered(MemberId from, LockMessageBody.NameAnswered answer)
    {
        bool isUnused = canvass.Count(answer.Resource, answer.Use);
        if (routes.Find(answer.Resource) is not { LookupUnderWay: false, Waiting.Count: > 0 } route || !early.MayCanvass(route))
        {
            return;
        }

        if (isUnused)
        {
            LookUp(route);
        }
        else if (answer.Use == NameUse.Mastered)
        {
            Follow(route, from);
        }
    }

    // The directory counts on a new master, whether or not a user still wants the resource. False if it answers a move: a lookup
    // that is under way is answered by itself.
    private bool TakesAnswer(ResourceName resource, MemberId master, ulong tokenFloor) =>
        master != view.Self || ownMaster.TryAddResource(resource, tokenFloor);

    // A master that is found during a recovery has not completed it, as far as this member knows.
    private void Follow(Route route, MemberId master)
    {
        if (route.Master == MemberId.None && view.IsMember(master))
        {
            (route.Master, route.Since, route.IsValid) = (master, view.LastCompleted, true);
            route.IsFirstUse = master == view.Self && route is { Locks: 1, IsPaused: false };
        }

        SendWaiting(route);
    }

    // Sends the request, conversion, cancel or release that a lock has kept back, or keeps it again. An operation that was sent
    // before it may have ended the lock.
    private void SendKept(ulong number)
    {
        if (!locks.TryGetValue(number, out LocalLock? kept))
        {
            return;
        }

        if (kept.State == LocalLockState.Releasing)
        {
            TrySendRelease(kept);
        }
        else if (kept.IsUnsent)
        {
            if (MaySend(kept))
            {
                Ask(kept);
            }
        }
        else if (kept.State == LocalLockState.Asking && kept.CancelWanted)
        {
            SendCancel(kept);
        }
    }

    // None while it is not known.
    private MemberId FindMaster(Route route)
    {
        if (view.Policy == MasteringPolicy.LowestSlot)
        {
            route.Master = view.Server;
        }
        else if (route.Master == MemberId.None
            && route is { LookupUnderWay: false, Waiting.Count: 0 }
            && ownMaster.Masters(route.Name))
        {
            route.Master = view.Self;
            route.Since = view.Generation;
        }

        return route.Master;
    }

    // An operation in a withheld tree is asked again after the next recovery.
    private void Keep(LocalLock asking)
    {
        Route route = asking.Route;
        if (ownMaster.Withholds(route.Name))
        {
            return;
        }

        if (IsInSummary(route))
        {
            route.Waiting.Add(asking.Number);
        }
        else
        {
            view.Summary!.Keep(asking.Number);
        }
    }

    private bool IsInSummary(Route route)
    {
        if (Mutants.IsOn(view.InterimMutation, InterimMutation.LockBeyondSummary))
        {
            return true;
        }

        return view.Summary?.Allows(route.Name) != false;
    }

    private void LookUp(Route route)
    {
        MemberId member = directory.MemberFor(route.Name);
        if (member == view.Self)
        {
            MemberId master = directory.Answer(route.Name, view.Self);
            if (TakesAnswer(route.Name, master, directory.TokenFloor))
            {
                route.LookupUnderWay = false;
                Follow(route, master);
            }

            return;
        }

        route.LookupUnderWay = true;
        channel.Send(member, new LockMessageBody.Lookup(route.Name) { IsUnused = !view.IsRecovered });
    }
}
