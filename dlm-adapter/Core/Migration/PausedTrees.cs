using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// The users' side of a tree that moves (<see cref="TreeMover"/>).
/// <para>
/// A move's messages may arrive arbitrarily late, when the tree has long moved on without this member. So they say nothing about
/// where the tree is now. They say only what became of the locks and requests that this member had at the <em>former master</em>,
/// which sent the pause. The rule: <b>a member takes part in one move of a tree at a time, and the end of a move changes only
/// what named its former master.</b>
/// </para>
/// <para>
/// Each move ends with one <see cref="LockMessageBody.Moved"/>: from the former master if it gave up, else from the new one. A
/// member <em>declines</em> a move by not answering its pause, and the move is then given up. Links keep order, so the next end
/// from that master is that move's. Any other end belongs to the one move that the member takes part in.
/// </para>
/// </summary>
internal sealed class PausedTrees(
    LockSpaceView view,
    LocalLocks locks,
    RouteCache routes,
    PendingWaits waits,
    ReliableChannel channel,
    OperationSender sender)
{
    private readonly SortedDictionary<ResourceName, OpenMove> _open = [];
    private readonly HashSet<(ResourceName Root, MemberId Master)> _declined = [];

    public void OnPause(MemberId from, LockMessageBody.Pause pause)
    {
        // Without a lease it could serve neither as the tree's master nor as its directory. In a recovery, it has not yet told
        // the masters all that it has kept back.
        bool isAble = view.MayServe;
        if (Mutants.IsOn(view.Options.MoveMutations, MoveMutations.MoveWhileRecovering))
        {
            isAble = view.HoldsLease(view.Now);
        }

        ResourceName root = pause.Resource;
        OpenMove? open = _open.GetValueOrDefault(root);
        bool isSecondPause = open is { IsQuiet: false } && open.Former == from;
        if (Mutants.IsOn(view.Options.MoveMutations, MoveMutations.OverlapMoves) && !isSecondPause)
        {
            open = null;
        }

        if (!isAble || (open is not null && !isSecondPause))
        {
            if (!isSecondPause)
            {
                _declined.Add((root, from));
            }

            return;
        }

        Pause(routes.Use(root), from, isQuiet: isSecondPause);
        channel.Send(from, new LockMessageBody.Paused(root, pause.Move));
    }

    /// <summary>This member gives the tree away, and has nothing of its own under way to itself.</summary>
    public void PauseOwn(Route route) => Pause(route, view.Self, isQuiet: true);

    /// <summary>
    /// A move has ended, and <paramref name="master"/> has the tree. What was asked of the former master is in its queues, and
    /// what was kept back is sent now, in its order. Returns the former master; none if this member took no part in the move.
    /// </summary>
    public MemberId End(ResourceName root, MemberId master)
    {
        if (_declined.Remove((root, master)) || !_open.Remove(root, out OpenMove? move))
        {
            return MemberId.None;
        }

        Route route = move.Route;
        route.IsPaused = false;
        if (master != move.Former)
        {
            Redirect(route, move.Former, master);
        }

        if (Mutants.IsOn(view.Options.MoveMutations, MoveMutations.TrustLateMoves))
        {
            (route.Master, route.Since) = (master, view.Generation);
        }

        sender.SendWaiting(route);
        routes.ListIfIdle(route);
        return move.Former;
    }

    /// <summary>Ends all pauses. Returns the trees in which this member has locks: it does not know their master.</summary>
    public ResourceName[] EndAll()
    {
        ResourceName[] unsettled = [.. _open.Where(move => move.Value.Route.Locks > 0).Select(move => move.Key)];
        foreach (OpenMove move in _open.Values)
        {
            move.Route.IsPaused = false;
            routes.ListIfIdle(move.Route);
        }

        _open.Clear();
        _declined.Clear();
        return unsettled;
    }

    private void Pause(Route route, MemberId former, bool isQuiet)
    {
        route.IsPaused = true;
        _open[route.Name] = new OpenMove(route, former, isQuiet);
    }

    private void Redirect(Route route, MemberId former, MemberId master)
    {
        if (route.Master == former)
        {
            route.Master = master;
            route.Since = view.Generation;
        }

        foreach (LocalLock local in waits.LocksOn(route).Concat(locks.KeptReleasesOn(route)))
        {
            bool hasMoved = local.SentTo == former;
            if (Mutants.IsOn(view.Options.MoveMutations, MoveMutations.RedirectAllRequests))
            {
                hasMoved = local.SentTo != MemberId.None;
            }

            if (Mutants.IsOn(view.Options.MoveMutations, MoveMutations.MoveWhileRecovering) && local.MustRepeat)
            {
                hasMoved = false;
            }

            if (hasMoved)
            {
                local.SentTo = master;
            }
        }
    }

    /// <param name="Route">The paused route.</param>
    /// <param name="Former">The master that gives the tree away.</param>
    /// <param name="IsQuiet">This member has answered both pauses, so a further one begins another move.</param>
    private sealed record OpenMove(Route Route, MemberId Former, bool IsQuiet);
}
