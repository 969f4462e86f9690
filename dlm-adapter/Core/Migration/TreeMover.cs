using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <content>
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
/// </para>
/// <para>
/// When the group stops meanwhile, nobody can say who got how far. So whoever knows of the move and not of its end tells all members in the next
/// recovery that the tree is not settled (<see cref="LockMessageBody.Unsettled"/>): its masters forget it, and its holders tell a new one what they
/// hold, as if the old one had failed.
/// </para>
/// </content>
public sealed partial class LockSpaceCore
{
    private readonly SortedDictionary<ResourceName, TreeMove> _moves = [];
    private readonly Dictionary<ResourceName, ArrivingTree> _arriving = [];
    private readonly List<Route> _paused = [];

    // Until a recovery is completed: in one that was broken off, some may have heard of them and others not.
    private readonly SortedSet<ResourceName> _unsettled = [];
    private readonly List<LockRecord> _copied = [];
    private ulong _lastMove;
    private long _treesGiven;
    private long _treesTaken;

    private void BeginMove(ResourceName root, MemberId to)
    {
        // After a stop some of those who would have to answer may be gone.
        if (State != LockSpaceState.Granting || !MayServe || _moves.Count >= _options.Moving.MostAtOnce || _moves.ContainsKey(root))
        {
            return;
        }

        _copied.Clear();
        bool isSmall = _table.TryCopyTree(root, _options.Moving.MostLocks, _copied);
        Route route = UseRoute(root);
        if (!isSmall || route.LookupUnderWay || route.Keepers > 0)
        {
            ListIfIdle(route);
            return;
        }

        var move = new TreeMove(to, _now + _options.Moving.Patience);
        move.Members.Add(to);
        move.Members.UnionWith(_copied.Select(held => held.Id.Owner));
        move.Members.Remove(Self);
        _moves.Add(root, move);
        route.Master = Self;
        Pause(route);
        AskMembers(root, move);
        Arm(move.GiveUpAt);
        if (Mutated(LockSpaceMutations.MoveAtOnce))
        {
            SendTree(root, move);
        }
    }

    private void AskMembers(ResourceName root, TreeMove move)
    {
        move.Number = ++_lastMove;
        move.Unheard.UnionWith(move.Members);
        foreach (MemberId member in move.Members)
        {
            Send(member, new LockMessageBody.Pause(root, move.Number));
        }
    }

    // Whatever this member has said about the tree before is served by now: this came after it, and waited with it.
    private void ServePaused(MemberId from, LockMessageBody.Paused paused)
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

    // Nothing is said any more of what is in it.
    private bool IsMoving(LockId id) => _moves.Count > 0 && _table.TryGetRoot(id, out ResourceName root) && _moves.ContainsKey(root);

    private void SendTree(ResourceName root, TreeMove move)
    {
        _copied.Clear();
        _table.TryCopyTree(root, int.MaxValue, _copied);
        for (int start = 0; start < _copied.Count; start += _options.BatchSize)
        {
            var block = new MovedLock[Math.Min(_options.BatchSize, _copied.Count - start)];
            for (int i = 0; i < block.Length; i++)
            {
                block[i] = WithValue(start + i);
            }

            Send(move.To, new LockMessageBody.TreeBlock(root, block));
        }

        ulong tokens = Mutated(LockSpaceMutations.LeaveTokensBehind) ? 0 : _table.TokenCounter;
        Send(move.To, new LockMessageBody.TreeEnd(root, tokens, [.. move.Members.Where(member => member != move.To), Self]));
        _table.DropTree(root);
        move.IsSent = true;
    }

    // The first lock on each resource brings its value block.
    private MovedLock WithValue(int index)
    {
        LockRecord record = _copied[index];
        if (index > 0 && _table.AreOnOneResource(_copied[index - 1].Id, record.Id))
        {
            return new MovedLock(record);
        }

        Span<byte> contents = stackalloc byte[ValueBlockSize];
        _table.TryReadValue(record.Id, contents, out ulong sequence, out bool isValid);
        return sequence == 0 && isValid
            ? new MovedLock(record)
            : new MovedLock(record) { Value = ValueContents.Copy(contents), ValueSequence = sequence, ValueNotValid = !isValid };
    }

    private void GiveUpSlowMoves()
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

            if (_now < move.GiveUpAt)
            {
                Arm(move.GiveUpAt);
                continue;
            }

            _moves.Remove(root);
            foreach (MemberId member in move.Members)
            {
                Send(member, new LockMessageBody.Moved(root));
            }

            Resume(root, Self);
        }
    }

    private void OnTreeBlock(LockMessageBody.TreeBlock block) => Arriving(block.Resource).Locks.AddRange(block.Locks);

    private void OnTreeEnd(MemberId from, LockMessageBody.TreeEnd end)
    {
        ArrivingTree tree = Arriving(end.Resource);
        tree.TokenCounter = end.TokenCounter;
        tree.Members = end.Members;
        MemberId directory = DirectoryOf(end.Resource);
        var body = new LockMessageBody.TakeOver(end.Resource, from);
        if (directory == Self)
        {
            ServeOrDefer(Self, Generation, body);
        }
        else
        {
            Send(directory, body);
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

    // As the directory.
    private void ServeTakeOver(MemberId master, LockMessageBody.TakeOver taken)
    {
        Invariant.Check(_directory.Find(taken.Resource) == taken.Former, "only its master gives a tree away");
        _directory.Change(taken.Resource, master);
        if (master == Self)
        {
            OnMasterIs(taken.Resource, Self, _forgottenTokens);
        }
        else
        {
            Send(master, new LockMessageBody.MasterIs(taken.Resource, master, _forgottenTokens));
        }
    }

    private void TakeTree(ResourceName root, ArrivingTree tree)
    {
        _table.RaiseTokenCounter(tree.TokenCounter);
        foreach (MovedLock moved in tree.Locks)
        {
            _table.Restore(moved.Record);
            if (!moved.Value.IsNone)
            {
                _table.RestoreValue(moved.Record.Id, moved.Value.Span, moved.ValueSequence, !moved.ValueNotValid);
            }
        }

        _table.AddResource(root);
        _treesTaken++;
        foreach (MemberId member in tree.Members)
        {
            Send(member, new LockMessageBody.Moved(root));
        }

        Resume(root, Self);
        DrainTable();
    }
}
