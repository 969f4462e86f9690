using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// Locks that this member's users held through a former member on the same node, and have replayed.
/// <para>
/// No generation purges the former member while one of its holders is registered with the daemon, and a user has
/// itself released there only after it is registered for this member and its locks are restored here. So the first generation
/// that purges the former member's locks finds them here, and no master grants in it before this member has sent its claims.
/// If this member ends first, the same holds for its successor. No time enters this argument.
/// </para>
/// <para>
/// The user does not know who mastered its locks, and a master that lives has purged them. So their trees are declared
/// unsettled: every master drops them, and all holders claim their locks at the same new one.
/// </para>
/// </summary>
internal sealed class InheritedLocks(
    LockSpaceView view, LocalLocks locks, PendingWaits waits, AnswerReceiver answers, UnsettledTrees unsettled)
{
    private readonly HashSet<MemberId> _departed = [];

    // Those whose master may have refused them without this member having heard it.
    private BlockList<(ulong Number, MemberId Former)> _unconfirmed = new();
    private BlockList<(ulong Number, MemberId Former)> _stillUnconfirmed = new();

    // So many have passed RefuseIfGivenAway. The next recovery goes on there if this one is broken off.
    private int _judged;

    // Only replayed locks have smaller tokens.
    private FencingToken _firstOwnToken;

    public ReplayMutation Mutation { get; set; }

    /// <summary>Whether locks can be restored: this member has not begun to report what it holds.</summary>
    public bool IsOpen { get; private set; } = true;

    /// <summary>Whether it has replayed locks that no recovery has placed yet. All members must understand replay then.</summary>
    public bool AwaitsRecovery => _unconfirmed.Count > 0 && view.LastCompleted == Generation.Zero;

    /// <summary>Turns a request that was kept back into the lock that its user holds already.</summary>
    public void Restore(ulong number, in RestoredLock held)
    {
        LocalLock? local = Find(number);
        Invariant.Check(IsOpen && local is { IsUnsent: true, IsHeld: false }, "only a request that was never sent is restored");
        waits.End(local);
        local.State = LocalLockState.Held;
        local.IsHeld = true;
        local.Mode = local.Requested;
        local.Token = held.Token;
        local.SentOperation = local.Operation;
        if (!held.Value.IsNone)
        {
            local.Value = new HolderValue { Contents = held.Value, IsValid = held.IsValueValid, Sequence = held.ValueSequence };
        }

        _unconfirmed.Add((number, held.Former));
    }

    /// <summary>A former master may have granted the lock's conversion, so only the next master can cancel it.</summary>
    public void MarkSent(ulong number, MemberId former)
    {
        if (Mutants.IsOn(Mutation, ReplayMutation.ConversionNeverSent))
        {
            return;
        }

        if (Find(number) is { IsUnsent: true } converting)
        {
            converting.SentTo = former;
        }
    }

    public ulong ValueSequenceOf(ulong number) => Find(number)?.Value?.Sequence ?? 0;

    public void NoteDeparted(IReadOnlyList<GroupMember> departed)
    {
        if (IsOpen)
        {
            _departed.UnionWith(departed.Select(member => member.Id));
        }
    }

    /// <summary>At the start of phase 1. The walk unsettles the trees in which a replayed lock needs a master.</summary>
    public IEnumerable<int> Declare()
    {
        if (IsOpen)
        {
            IsOpen = false;
            _firstOwnToken = FencingToken.Compose(view.Generation, 0);
        }

        return WorkSlice.Each(Enumerable.Range(0, _unconfirmed.Count), DeclareAt);
    }

    /// <summary>The walk that prepares <see cref="Confirm"/>, after the last barrier.</summary>
    public IEnumerable<int> Sift()
    {
        _stillUnconfirmed = new();
        return WorkSlice.Each(_unconfirmed, each =>
        {
            if (Find(each.Number) is { } local && unsettled.Contains(local.Route.Name))
            {
                _stillUnconfirmed.Add(each);
            }
        });
    }

    /// <summary>
    /// At the end of a recovery. A master refuses claims as it completes one, and links keep order: whoever has finished a
    /// later recovery with that master has heard all its refusals.
    /// </summary>
    public void Confirm() => _unconfirmed = _stillUnconfirmed;

    /// <summary>The lock is not its user's. It stays in NL, here as at its master, until the user releases it.</summary>
    public void Refuse(ulong number)
    {
        if (Find(number) is not { } local)
        {
            return;
        }

        Invariant.Check(local.Token < _firstOwnToken, "only a replayed lock conflicts with another holder's");
        answers.Revoke(local);
    }

    private void DeclareAt(int place)
    {
        (ulong number, MemberId former) = _unconfirmed[place];
        if (place == _judged)
        {
            _judged++;
            RefuseIfGivenAway(number, former);
        }

        if (Mutants.IsOn(Mutation, ReplayMutation.TreesStaySettled))
        {
            return;
        }

        if (Find(number) is { } local && !view.IsMember(local.Route.Master))
        {
            unsettled.Learn([local.Route.Name]);
        }
    }

    // A start names a member as departed only once, so the locks of any other were purged before this member joined.
    private void RefuseIfGivenAway(ulong number, MemberId former)
    {
        bool isKept = _departed.Contains(former);
        if (Mutants.IsOn(Mutation, ReplayMutation.AnyFormerMember))
        {
            isKept = true;
        }

        if (Find(number) is { } local && (!isKept || local.Token >= _firstOwnToken))
        {
            local.Token = FencingToken.None;
            Refuse(number);
        }
    }

    private LocalLock? Find(ulong number) =>
        locks.TryGetValue(number, out LocalLock? found) && found.State != LocalLockState.Releasing ? found : null;
}
