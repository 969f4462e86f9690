namespace Cluster.Locks.LinuxKernel.Posix;

/// <summary>A record that was read and is not answered yet.</summary>
internal sealed class PendingRecord(PlockRecord request)
{
    /// <summary>The request; once it is decided, the answer.</summary>
    public PlockRecord Record { get; private set; } = request;

    public bool IsDecided { get; private set; }

    /// <summary>The exclusive locks that this shared one has replaced. The kernel still lists them.</summary>
    public IReadOnlyList<PlockRecord> Downgraded { get; set; } = [];

    /// <summary>The range lock that this generation has requested for it. Not stored.</summary>
    public LockId Lock { get; set; }

    /// <summary>The master has seen all that this record has changed. Not stored.</summary>
    public bool IsSettled { get; set; }

    public bool ChangesLocks =>
        IsDecided && Record is { Result: PlockResult.Success, Operation: PlockOperation.Lock or PlockOperation.Unlock };

    /// <summary>When fcntl(2) returns, the bytes that it has freed must be free for every node.</summary>
    public bool IsReady => IsDecided && (IsSettled || !ChangesLocks);

    public void Decide(PlockResult result) => Decide(Record with { Result = result });

    public void Decide(PlockRecord answer) => (Record, IsDecided) = (answer, true);
}
