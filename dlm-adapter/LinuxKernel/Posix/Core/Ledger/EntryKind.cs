namespace Cluster.Locks.LinuxKernel.Posix;

/// <summary>
/// What a <see cref="JournalEntry"/> means. The next release reads this one's journal: to change a number, or what
/// <see cref="PosixLedger"/> makes of an entry, needs another <see cref="PosixJournal.Format"/>.
/// </summary>
internal enum EntryKind
{
    /// <summary>The end of the journal.</summary>
    None = 0,

    /// <summary>The first entry. Its number is the format.</summary>
    Header = 1,

    /// <summary>The record was read from the kernel.</summary>
    Read = 2,

    /// <summary>The record is the answer to the unanswered one at that number.</summary>
    Decided = 3,

    /// <summary>The line of the unanswered record at that number is about to be written.</summary>
    Answered = 4,

    /// <summary>The lock space is served, and has begun the generation in <see cref="PlockRecord.First"/>; 0: none.</summary>
    Begun = 5,

    /// <summary>The kernel has left the lock space.</summary>
    Closed = 6,

    /// <summary>In a snapshot: a lock.</summary>
    Held = 7,

    /// <summary>In a snapshot: an unanswered record. Its number is 1 if the record is its answer.</summary>
    Unanswered = 8,

    /// <summary>In a snapshot: one of <see cref="PosixLedger.LastAnswers"/>.</summary>
    LastAnswer = 9,

    /// <summary>In a snapshot: one of the <see cref="PendingRecord.Downgraded"/> locks of the record before it.</summary>
    Downgraded = 10,
}
