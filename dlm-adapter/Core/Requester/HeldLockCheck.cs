using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// A holder sends nothing while it holds a lock, so it would never notice that a fault has taken the lock out of its master's
/// table. This asks the masters about the held locks in turn, one batch each interval, and reports a missing lock as lost.
/// <para>
/// No correct run makes it report anything: while holder and master serve one generation and the route is not paused, a held lock
/// is in the table that its route names. The question is ahead of any release or answer to a pause on the same link.
/// </para>
/// </summary>
internal sealed class HeldLockCheck(
    LockSpaceView view, LocalLocks locks, LockTable table, ReliableChannel channel, AnswerReceiver answers)
{
    private MonotonicTime _dueAt = MonotonicTime.DistantPast;

    // What is left of the pass over all locks.
    private int _packedLeft;
    private int _unpackedLeft;

    // Newer locks are left out, so that one which is held briefly costs no message.
    private ulong _newestOfLastBatch;

    public void Tick()
    {
        if (view.Now >= _dueAt && view.IsServing && locks.Count > 0)
        {
            _dueAt = view.Now + view.Options.CheckHeldLocksEvery;
            foreach ((MemberId master, List<ulong> numbers) in TakeBatch())
            {
                Ask(master, numbers);
            }

            _newestOfLastBatch = locks.NewestNumber;
        }

        if (view.Now < _dueAt && locks.Count > 0)
        {
            view.Arm(_dueAt);
        }
    }

    /// <summary>As master. A question that arrives during a recovery is dropped: its locks have another turn.</summary>
    public void OnCheck(MemberId from, IReadOnlyList<ulong> numbers)
    {
        if (view.IsServing && FindMissing(from, numbers) is { Count: > 0 } missing)
        {
            channel.Send(from, new LockMessageBody.LocksMissing(missing));
        }
    }

    public void OnMissing(IReadOnlyList<ulong> numbers)
    {
        foreach (ulong number in numbers)
        {
            if (locks.TryGetValue(number, out LocalLock? local) && IsRelied(local))
            {
                answers.Lose(local);
            }
        }
    }

    // A lock without a token was reported as lost before.
    private static bool IsRelied(LocalLock local) =>
        local is { IsHeld: true, Undelivered: false }
        && (local.State == LocalLockState.Asking || (local.State == LocalLockState.Held && local.Token != FencingToken.None));

    private void Ask(MemberId master, List<ulong> numbers)
    {
        if (master == view.Self)
        {
            OnMissing(FindMissing(master, numbers));
        }
        else if (view.Abilities.Has(master, Abilities.ExactRoutes) && MayUseLinkTo(master))
        {
            channel.Send(master, new LockMessageBody.CheckLocks(numbers));
        }
    }

    // A large lock space closes its idle links, and a cut that no request meets costs it no member.
    private bool MayUseLinkTo(MemberId master) => !view.MeshLimit.IsExceeded || channel.LinkTo(master) is { IsActive: true };

    private List<ulong> FindMissing(MemberId owner, IReadOnlyList<ulong> numbers) =>
        [.. numbers.Where(number => !table.TryGetLock(new LockId(owner, number), out _))];

    private SortedDictionary<MemberId, List<ulong>> TakeBatch()
    {
        if (_packedLeft == 0 && _unpackedLeft == 0)
        {
            (_packedLeft, _unpackedLeft) = (locks.PackedCount, locks.Count - locks.PackedCount);
        }

        SortedDictionary<MemberId, List<ulong>> batch = [];
        _packedLeft = Math.Min(_packedLeft, locks.PackedCount);
        for (int room = view.Options.BatchSize; room > 0 && _packedLeft + _unpackedLeft > 0; room--)
        {
            if (_packedLeft > 0)
            {
                LockEntry packed = locks.PackedAt(--_packedLeft);
                Add(packed.Master, packed.IdNumber, packed.Token != FencingToken.None);
            }
            else
            {
                _unpackedLeft--;
                if (locks.NextInTurn() is { } local)
                {
                    Add(local.Route.Master, local.Number, IsRelied(local) && !local.Route.IsPaused);
                }
            }
        }

        return batch;

        void Add(MemberId master, ulong number, bool isDue)
        {
            if (isDue && number <= _newestOfLastBatch)
            {
                batch.TryAdd(master, []);
                batch[master].Add(number);
            }
        }
    }
}
