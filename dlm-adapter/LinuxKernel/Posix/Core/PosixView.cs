using Cluster.Consensus;
using Cluster.Locks.Mastering;

namespace Cluster.Locks.LinuxKernel.Posix;

/// <summary>What the parts of a <see cref="PosixCore"/> share: the ledger, the time, the lease and the effects.</summary>
internal sealed class PosixView(PosixLedger ledger, PosixMutation mutation, bool movesTrees)
{
    public PosixLedger Ledger => ledger;

    public PosixMutation Mutation => mutation;

    public MovingOptions Moving { get; } = movesTrees ? new MovingOptions() : MovingOptions.Off;

    public MonotonicTime Now { get; set; }

    public MonotonicTime LeaseDeadline { get; set; } = MonotonicTime.DistantPast;

    /// <summary>Applied to the ledger, and not stored yet.</summary>
    public List<JournalEntry> Entries { get; } = [];

    public List<(uint Space, OutgoingMessage Message)> Messages { get; } = [];

    public void Commit(JournalEntry entry)
    {
        Entries.Add(entry);
        ledger.Apply(entry);
    }
}
