using Cluster.Locks.Mastering;
using Cluster.Membership;

namespace Cluster.Locks.LinuxKernel.Posix;

/// <summary>
/// One node in one generation of one lock space: it has the ledger's records decided by their masters.
/// <para>
/// Each generation begins with new members, which claim what their ledgers hold; what the former ones had mastered or sent is
/// void. No master grants before it has every member's claims, and a member that has sent them has left the former generation.
/// A grant counts only once it is in its holder's ledger, and a lock leaves the ledger before it is released. So claims never
/// conflict, and a restarted process is a member like any other. A node's locks pass on only in a generation without it, which
/// starts only when it has left or is proven stopped.
/// </para>
/// </summary>
internal sealed class PosixMember : ILedgerWatcher
{
    private readonly PosixView _view;
    private readonly SpaceLedger _ledger;
    private readonly RangeMember _ranges;
    private readonly Covers _covers;

    // Until the recovery ends, a lock that has left the ledger is still claimed, and would be in the way of these.
    private List<PendingRecord>? _awaitRecovery = [];

    public PosixMember(PosixView view, SpaceLedger ledger, MemberId self, IReadOnlyList<GroupMember> members)
    {
        (_view, _ledger) = (view, ledger);
        _ranges = new RangeMember(view, ledger.Id, self);
        _covers = new Covers(_ranges, view.Mutation);
        if (Mutants.IsOn(view.Mutation, PosixMutation.LocksForgotten))
        {
            ledger.Held.All.ToList().ForEach(held => ledger.Held.Replace(held with { Operation = PlockOperation.Unlock }));
        }

        foreach (PlockRecord held in ledger.Held.All)
        {
            _covers.Restore(held);
        }

        foreach (PendingRecord pending in ledger.Unanswered)
        {
            if (Mutants.IsOn(view.Mutation, PosixMutation.WaitersForgotten) && !pending.IsDecided)
            {
                continue;
            }

            if (!pending.IsDecided)
            {
                Asked(pending);
            }
            else if (!pending.IsReady)
            {
                _covers.Settle(pending);
            }
        }

        _ranges.Start(ledger.Generation, members);
    }

    /// <summary>Call <see cref="Drain"/> after each input to it.</summary>
    public LockSpaceCore Core => _ranges.Core;

    public void Tick() => _ranges.Tick();

    public void Drain() => _ranges.Drain(OnRecovered);

    public void Asked(PendingRecord pending)
    {
        if (_awaitRecovery is not null)
        {
            _awaitRecovery.Add(pending);
        }
        else if (pending.Record.Operation == PlockOperation.Get)
        {
            _ranges.Test(pending.Record, answer => Decide(pending, answer));
        }
        else
        {
            pending.Lock = _ranges.Lock(pending.Record, end => Decide(pending, pending.Record with { Result = ResultOf(end) }));
        }
    }

    public void Withdrawn(PendingRecord pending)
    {
        if (_awaitRecovery?.Remove(pending) != true)
        {
            _ranges.Withdraw(pending.Lock);
        }
    }

    public void Replaced(in RangeChange change, PendingRecord? cause) => _covers.Follow(change, cause);

    private static PlockResult ResultOf(LockStatus status) => status switch
    {
        LockStatus.Granted => PlockResult.Success,
        LockStatus.Again => PlockResult.Again,
        LockStatus.Deadlock => PlockResult.Deadlock,
        _ => PlockResult.NoLocks,
    };

    private void OnRecovered()
    {
        _covers.OnRecovered();
        List<PendingRecord> waiting = _awaitRecovery!;
        _awaitRecovery = null;
        waiting.ForEach(Asked);
    }

    private void Decide(PendingRecord pending, PlockRecord answer) =>
        _view.Commit(new JournalEntry(EntryKind.Decided, answer, _ledger.PlaceOf(pending)));
}
