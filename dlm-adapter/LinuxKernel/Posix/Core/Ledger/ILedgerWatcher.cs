namespace Cluster.Locks.LinuxKernel.Posix;

/// <summary>Follows a <see cref="SpaceLedger"/>. It must not change the ledger within these calls.</summary>
internal interface ILedgerWatcher
{
    /// <summary>A lock request or F_GETLK needs a decision.</summary>
    void Asked(PendingRecord pending);

    /// <summary>It needs none any more.</summary>
    void Withdrawn(PendingRecord pending);

    /// <summary>Locks have changed; <paramref name="cause"/> is null for a close.</summary>
    void Replaced(in RangeChange change, PendingRecord? cause);
}
