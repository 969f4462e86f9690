using Cluster.Consensus;
using Cluster.Locks.Mastering;
using Cluster.Membership;

namespace Cluster.Locks.LinuxKernel.Posix;

/// <summary>
/// One node's POSIX locks in all lock spaces, without I/O. <see cref="PosixDriver"/> carries out its effects. An input about a
/// lock space that is not open is ignored.
/// </summary>
internal sealed class PosixCore
{
    private readonly PosixView _view;

    public PosixCore(PosixView view)
    {
        _view = view;
        foreach (SpaceLedger space in view.Ledger.Spaces)
        {
            Finish(space);
        }
    }

    public SpaceLedger? LedgerOf(uint space) => _view.Ledger.Find(space);

    /// <summary>For looking at; null while no generation runs.</summary>
    public LockSpaceCore? RangesOf(uint space) => MemberOf(LedgerOf(space))?.Core;

    /// <summary>Comes before each input. Nothing is granted from the lease's deadline on.</summary>
    public void Advance(MonotonicTime now, MonotonicTime leaseDeadline)
    {
        _view.Now = now;
        if (leaseDeadline > _view.LeaseDeadline)
        {
            _view.LeaseDeadline = leaseDeadline;
            foreach (SpaceLedger space in _view.Ledger.Spaces)
            {
                MemberOf(space)?.Core.SetLease(leaseDeadline, now);
                Finish(space);
            }
        }
    }

    /// <summary>The kernel joins a lock space, so it has no locks there. Records wait until a generation has recovered.</summary>
    public void Open(uint space)
    {
        Close(space);
        _view.Commit(new JournalEntry(EntryKind.Begun, new PlockRecord { Space = space }));
    }

    /// <summary>The kernel has left: its locks are forgotten, and undecided records are refused.</summary>
    public void Close(uint space)
    {
        if (LedgerOf(space) is not null)
        {
            _view.Commit(new JournalEntry(EntryKind.Closed, new PlockRecord { Space = space }));
        }
    }

    /// <summary>A generation that a former process has begun is ignored: what it mastered there is lost.</summary>
    public void Start(uint space, Generation generation, MemberId self, IReadOnlyList<GroupMember> members)
    {
        if (LedgerOf(space) is { } ledger && generation > ledger.Generation)
        {
            _view.Commit(new JournalEntry(EntryKind.Begun, new PlockRecord { Space = space, First = generation.Value }));
            ledger.Watcher = new PosixMember(_view, ledger, self, members);
            Finish(ledger);
        }
    }

    /// <summary>Departed members keep their locks, and files that they master wait. All else goes on.</summary>
    public void Stop(uint space, Generation generation, IReadOnlyList<MemberId> departed)
    {
        RangesOf(space)?.Stop(generation, departed, _view.Now);
        Finish(LedgerOf(space));
    }

    /// <summary>The group membership has ended. Nothing is decided until it is adopted again.</summary>
    public void End(uint space) => LedgerOf(space)?.Watcher = null;

    /// <summary>Takes a record that the journal has already.</summary>
    public void Read(in PlockRecord record)
    {
        _view.Ledger.Apply(new JournalEntry(EntryKind.Read, record));
        Finish(LedgerOf(record.Space));
    }

    /// <summary>Drops a message of another generation. An early one comes again when its sender hears from here.</summary>
    public void Receive(uint space, MemberId from, in LockMessage message)
    {
        if (RangesOf(space) is { } ranges && message.Generation == ranges.Generation)
        {
            ranges.Receive(from, message, _view.Now);
            Finish(LedgerOf(space));
        }
    }

    /// <inheritdoc cref="LockSpaceCore.PeerReset"/>
    public void PeerReset(uint space, MemberId peer)
    {
        RangesOf(space)?.PeerReset(peer, _view.Now);
        Finish(LedgerOf(space));
    }

    /// <summary>Expected several times a second.</summary>
    public void Tick()
    {
        foreach (SpaceLedger space in _view.Ledger.Spaces)
        {
            MemberOf(space)?.Tick();
            Finish(space);
        }
    }

    private static PosixMember? MemberOf(SpaceLedger? space) => space?.Watcher as PosixMember;

    private void Finish(SpaceLedger? space)
    {
        MemberOf(space)?.Drain();
        while (space?.FindReadyLine() is >= 0 and int place)
        {
            _view.Commit(new JournalEntry(EntryKind.Answered, new PlockRecord { Space = space.Id }, place));
        }
    }
}
