namespace Cluster.Locks.LinuxKernel.Posix;

/// <summary>Memory that outlives the process, but not the boot.</summary>
internal interface IJournalMemory
{
    /// <summary>Empty before the first <see cref="TryReplace"/> of this boot.</summary>
    Span<JournalEntry> Slots { get; }

    /// <summary>Atomically replaces all slots by these and at least one zeroed slot. False if there is no room.</summary>
    bool TryReplace(ReadOnlySpan<JournalEntry> entries);
}
