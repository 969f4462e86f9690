using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// A tree moves to another master while its users go on:
/// <list type="number">
/// <item>The old master tells everybody who has locks in the tree, and the new master, to pause: to send nothing more about it. It serves
/// what comes until each has answered; links keep order, so it has heard everything then. It asks once more, so that they have heard everything
/// from it too: nobody is to hear of a lock from the new master what comes after something that is still under way.</item>
/// <item>It sends the tree in blocks and forgets it. From here on it is master no more.</item>
/// <item>The new master has itself entered in the directory. The directory's answer makes it the master: whoever asks there later is sent to
/// somebody who is.</item>
/// <item>It tells all who paused, and they ask it what they have kept back. What waited in the old master's queues waits in its.</item>
/// </list>
/// <para>
/// A user that does not answer in time holds up all others, so the old master gives up then and tells them that it stays.
/// After step 2 it can't give up, so the directory member must answer in step 1 too. <see cref="PausedTrees"/> says who answers.
/// </para>
/// <para>
/// When the group stops meanwhile, nobody can say who got how far. So whoever knows of the move and not of its end tells all members in the next
/// recovery that the tree is not settled (<see cref="LockMessageBody.Unsettled"/>): its masters forget it, and its holders tell a new one what they
/// hold, as if the old one had failed.
/// </para>
/// </summary>
internal sealed class TreeMover(
    LockSpaceView view,
    LockTable table,
    ReliableChannel channel,
    ResourceDirectory directory,
    RouteCache routes,
    ResourceMaster ownMaster,
    OperationSender sender,
    TreeUsage usage,
    PausedTrees pausedTrees,
    UnsettledTrees unsettled)
{
    private static readonly TimeSpan SilentAfter = TimeSpan.FromSeconds(2);

    private readonly SortedDictionary<ResourceName, TreeMove> _moves = [];
    private readonly SortedDictionary<ResourceName, ArrivingTree> _arriving = [];
    private readonly List<LockRecord> _copied = [];
    private MemberId[] _disconnected = [];
    private ulong _lastMove;

    public long TreesGiven { get; private set; }

    public long TreesTaken { get; private set; }

    public int TreesMoving => _moves.Count;

    /// <summary>Whether a move waits for the answers to its pause, or else for its timeout.</summary>
    public bool AwaitsAnswers => _moves.Values.Any(move => !move.IsSent);

    /// <summary>Whether a tree has changed its master since <see cref="EndMovesWith"/>.</summary>
    public bool HasMovedLate { get; private set; }

    /// <summary>The trees that are between two tables, each with every member that may have locks in it.</summary>
    public IEnumerable<(ResourceName Root, MemberId Member)> InTransit =>
        _moves.Where(move => move.Value.IsSent).SelectMany(move => move.Value.Members.Select(member => (move.Key, member)))
            .Concat(_arriving.SelectMany(tree => tree.Value.Members.Select(member => (tree.Key, member))));

    /// <summary>Cuts all moves short. A member that was not told how a move ended does not know the tree's master.</summary>
    public void BeginGeneration()
    {
        unsettled.BeginGeneration(_moves.Keys.Concat(pausedTrees.EndAll()));
        _moves.Clear();
        _arriving.Clear();
        (_disconnected, HasMovedLate) = ([], false);
        usage.Clear();
    }

    public void Tick()
    {
        GiveUpMoves(onlySlow: true);
        usage.Weigh(this);
    }

    /// <summary>No tree leaves any more, and none is taken whose move involves these members.</summary>
    public void EndMovesWith(MemberId[] departed)
    {
        (_disconnected, HasMovedLate) = (departed, false);
        GiveUpMoves(onlySlow: false);
    }

    private void NoteMoved()
    {
        if (_disconnected.Length > 0)
        {
            HasMovedLate = true;
            view.Arm(view.Now);
        }
    }

    public void BeginMove(ResourceName root, MemberId to)
    {
        // After a stop some of those who would have to answer may be gone.
        if (view.State != LockSpaceState.Granting
            || view.Unfenced.Count > 0
            || !view.MayServe
            || _moves.Count >= view.Options.Moving.MostAtOnce
            || _moves.ContainsKey(root))
        {
            return;
        }

        _copied.Clear();
        bool isSmall = table.TryCopyTree(root, view.Options.Moving.MostLocks, _copied);
        Route route = routes.Use(root);
        var move = new TreeMove(to, view.Now + view.Options.Moving.Patience);
        move.Members.Add(to);
        move.Members.Add(directory.MemberFor(root));
        move.Members.UnionWith(_copied.Select(held => held.Id.Owner));
        move.Members.Remove(view.Self);
        if (!isSmall || route.IsPaused || route.LookupUnderWay || route.Keepers > 0 || move.Members.Any(IsSilent))
        {
            routes.ListIfIdle(route);
            return;
        }

        _moves.Add(root, move);
        route.Master = view.Self;
        pausedTrees.PauseOwn(route);
        AskMembers(root, move);
        view.Arm(move.GiveUpAt);
        if (Mutants.IsOn(view.Mutations, LockSpaceMutations.MoveAtOnce))
        {
            SendTree(root, move);
        }
    }

    // Each attempt would pause the tree's users until it is given up.
    private bool IsSilent(MemberId member) => view.Now - channel.SilentSince(member) > SilentAfter;

    private void AskMembers(ResourceName root, TreeMove move)
    {
        move.Number = ++_lastMove;
        move.Unheard.UnionWith(move.Members);
        foreach (MemberId member in move.Members)
        {
            channel.Send(member, new LockMessageBody.Pause(root, move.Number));
        }
    }

    /// <summary>
    /// Whatever this member has said about the tree before is served by now: this came after it, and waited with it.
    /// </summary>
    public void ServePaused(MemberId from, LockMessageBody.Paused paused)
    {
        if (_moves.TryGetValue(paused.Resource, out TreeMove? move)
            && !move.IsSent
            && move.Number == paused.Move
            && move.Unheard.Remove(from)
            && move.Unheard.Count == 0)
        {
            if (move.IsQuiet)
            {
                SendTree(paused.Resource, move);
            }
            else
            {
                move.IsQuiet = true;
                AskMembers(paused.Resource, move);
            }
        }
    }

    /// <summary>Nothing is said any more of what is in it.</summary>
    public bool IsMoving(LockId id) =>
        _moves.Count > 0 && table.TryGetRoot(id, out ResourceName root) && _moves.ContainsKey(root);

    /// <summary>Who was not told of the move of a tree asks the next master.</summary>
    public bool IsPausedFor(MemberId from, ResourceName root) =>
        _moves.Count > 0 && _moves.TryGetValue(root, out TreeMove? move) && (move.IsQuiet || !move.Unheard.Contains(from));

    private void SendTree(ResourceName root, TreeMove move)
    {
        _copied.Clear();
        table.TryCopyTree(root, int.MaxValue, _copied);
        for (int start = 0; start < _copied.Count; start += view.Options.BatchSize)
        {
            var block = new MovedLock[Math.Min(view.Options.BatchSize, _copied.Count - start)];
            for (int i = 0; i < block.Length; i++)
            {
                block[i] = WithValue(start + i);
            }

            channel.Send(move.To, new LockMessageBody.TreeBlock(root, block));
        }

        ulong tokens = table.TokenCounter;
        if (Mutants.IsOn(view.Mutations, LockSpaceMutations.LeaveTokensBehind))
        {
            tokens = 0;
        }

        MemberId[] paused = [.. move.Members.Where(member => member != move.To), view.Self];
        channel.Send(move.To, new LockMessageBody.TreeEnd(root, tokens, paused));
        table.DropTree(root);
        move.IsSent = true;
    }

    // The first lock on each resource brings its value block.
    private MovedLock WithValue(int index)
    {
        LockRecord record = _copied[index];
        if (index > 0 && table.AreOnOneResource(_copied[index - 1].Id, record.Id))
        {
            return new MovedLock(record);
        }

        Span<byte> contents = stackalloc byte[view.Options.ValueBlockSize];
        table.TryReadValue(record.Id, contents, out ulong sequence, out bool isValid);
        return sequence == 0 && isValid
            ? new MovedLock(record)
            : new MovedLock(record) { Value = ValueContents.Copy(contents), ValueSequence = sequence, ValueNotValid = !isValid };
    }

    private void GiveUpMoves(bool onlySlow)
    {
        if (_moves.Count == 0)
        {
            return;
        }

        foreach ((ResourceName root, TreeMove move) in _moves.ToArray())
        {
            if (move.IsSent)
            {
                continue;
            }

            if (onlySlow && view.Now < move.GiveUpAt)
            {
                view.Arm(move.GiveUpAt);
                continue;
            }

            _moves.Remove(root);
            foreach (MemberId member in move.Members)
            {
                channel.Send(member, new LockMessageBody.Moved(root));
            }

            pausedTrees.End(root, view.Self);
        }
    }

    public void OnTreeBlock(LockMessageBody.TreeBlock block) => Arriving(block.Resource).Locks.AddRange(block.Locks);

    public void OnTreeEnd(MemberId from, LockMessageBody.TreeEnd end)
    {
        if (end.Members.Intersect(_disconnected).Any())
        {
            _arriving.Remove(end.Resource);
            return;
        }

        ArrivingTree tree = Arriving(end.Resource);
        tree.TokenCounter = end.TokenCounter;
        tree.Members = end.Members;
        ownMaster.Submit(directory.MemberFor(end.Resource), new LockMessageBody.TakeOver(end.Resource, from));
    }

    public void OnMoved(MemberId master, ResourceName root)
    {
        if (pausedTrees.End(root, master) == view.Self)
        {
            _moves.Remove(root);
            TreesGiven++;
            NoteMoved();
        }
    }

    private ArrivingTree Arriving(ResourceName root)
    {
        if (!_arriving.TryGetValue(root, out ArrivingTree? tree))
        {
            tree = new ArrivingTree();
            _arriving.Add(root, tree);
        }

        return tree;
    }

    /// <summary>As the directory.</summary>
    public void ServeTakeOver(MemberId master, LockMessageBody.TakeOver taken)
    {
        directory.ChangeMaster(taken.Resource, taken.Former, master);
        NoteMoved();
        if (master == view.Self)
        {
            sender.OnMasterIs(taken.Resource, view.Self, directory.TokenFloor);
        }
        else
        {
            channel.Send(master, new LockMessageBody.MasterIs(taken.Resource, master, directory.TokenFloor));
        }
    }

    /// <summary>The directory has made this member the master of a resource. False when no such tree has arrived.</summary>
    public bool TryTakeTree(ResourceName root)
    {
        if (!_arriving.Remove(root, out ArrivingTree? tree))
        {
            return false;
        }

        table.RaiseTokenCounter(tree.TokenCounter);
        foreach (MovedLock moved in tree.Locks)
        {
            table.Restore(moved.Record);
            if (!moved.Value.IsNone)
            {
                table.RestoreValue(moved.Record.Id, moved.Value.Span, moved.ValueSequence, !moved.ValueNotValid);
            }
        }

        table.AddResource(root);
        TreesTaken++;
        NoteMoved();
        foreach (MemberId member in tree.Members)
        {
            channel.Send(member, new LockMessageBody.Moved(root));
        }

        pausedTrees.End(root, view.Self);
        ownMaster.DrainTable();
        return true;
    }
}
